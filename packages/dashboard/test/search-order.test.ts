import { localTableNames } from "@todoke/core/dynamodb/tables";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { app } from "@todoke/testing/app/app";
import { processOrderStory, storyTables } from "@todoke/testing/order-story";
import axe from "axe-core";
import type { Page } from "playwright-core";
import { beforeAll, expect, test } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import { exportCsv, heading, open, says, textOf, useBrowser } from "./visit.ts";

useSystem({ app: { ...app, tables: storyTables } });
useBrowser();

beforeAll(async () => {
  const { clients, messaging, clock } = system;
  const host = wirePublishing({
    ...clients,
    topicArn: messaging.topicArn,
    queues: { deadLetters: messaging.deadLetters.url },
    tables: localTableNames,
    component: "shop/Orders",
    clock: clock.now,
    sleep: async () => {},
    random: Math.random,
  });
  await processOrderStory(host);
  // An event whose id is the one that a dead letter has guessed.
  await send([order("C-42")]);
  await recorded(8);
});

const ORDER = "/search?text=O-1001&all";
const region = (page: Page, name: string) => page.getByRole("region", { name, exact: true });
const pathOf = async (eventId: string) =>
  `/dead-letters/${(await act("GET", `/search?text=${eventId}`)).letters[0].message_id}`;

test("a search for an order lists what it found, and what it could not search", async () => {
  const page = await open(ORDER);
  const main = page.getByRole("main");
  await says(main, "Searched 8 events (ids, DynamoDB keys, notifications) and 2 dead letters.");
  expect(await region(page, "Not searched").getByRole("listitem").allInnerTexts()).toEqual([
    "The content of 2 events without a notification: it is not stored.",
    "The rows that 2 events wrote to Postgres or to an unknown table: their keys are not stored.",
    "The content of 1 retrying event: only ids, waits, errors and groups are searched.",
  ]);
  await says(main, "Open an event to see the events that it caused");
  await says(region(page, "Events"), "5 in total");
  await says(region(page, "Retrying"), "pay-O-1001");
  await says(main, /C-42 \(guessed id\).*Dead letter refund-O-1001/);

  await page.goto("/search?text=superseded-1");
  await says(main, /superseded-1 was superseded on .* It wrote and published nothing/);
  expect(await textOf(main)).not.toContain("No match");
});

test("a part that failed is named", async () => {
  const page = await open("/system");
  await page.route(/search\/dead-letters|retrying\?/, (route) => route.abort());
  await page.goto(ORDER);
  await says(page.getByRole("main"), "The search is not finished.");
  await says(region(page, "Not searched"), "The remaining dead letters. Retrying events.");
});

test("a guessed id is marked in the list, its export, its page and the event's page", async () => {
  const page = await open("/dead-letters");
  const main = page.getByRole("main");
  // It is not "Id taken": the event C-42 is another one.
  await says(main, /Dead letter C-42 \(guessed id\).*Dead letter refund-O-1001/);
  expect(await main.innerText()).not.toContain("An event with this id was recorded");
  const [header, guessed, stated] = await exportCsv(page);
  expect(header).toMatch(/"event_id_guessed","recorded_at","stored_rows",/);
  expect(guessed).toMatch(/"C-42".*true"?(,("")?){2},/);
  expect(stated).toMatch(/"refund-O-1001".*(,("")?){5}$/);
  await page.goto(await pathOf("C-42"));
  await says(main, /C-42 \(guessed id\).*The id above is a guess.*Event with the guessed id/);
  await page.goto("/events/C-42");
  await says(main, "C-42 (guessed id)");
});

test("a dead letter's page has the cause and the message first, and folds the rest", async () => {
  const page = await open(await pathOf("refund-O-1001"));
  const main = page.getByRole("main");
  await says(heading(page), "refund-O-1001");
  await says(main, /expected a number.*"orderId": "O-1001".*History.*Technical details$/);
  expect(await textOf(main)).not.toMatch(/guess|Message id|SHA-256/);
  await page.getByText("Technical details").click();
  await says(main, /Technical details Reason code schema_failed Message id message-\d+/);
});

test.for([
  { language: "en", width: 1_440, theme: "light" },
  { language: "ja", width: 390, theme: "dark" },
] as const)("axe finds nothing, and nothing is too wide: $language", async (looks) => {
  for (const path of [ORDER, await pathOf("C-42"), "/search?text=zzz"]) {
    const page = await open(path, looks);
    await expect.poll(() => page.locator(".skeleton, [aria-busy=true]").count()).toBe(0);
    await page.evaluate(axe.source);
    expect(await page.evaluate("axe.run().then((all) => all.violations)")).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(looks.width);
  }
});
