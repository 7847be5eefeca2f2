import { storyApp } from "@todoke/testing/app/app";
import { awsPauses } from "@todoke/testing/app/whole";
import { buildSentRow, putRows } from "@todoke/testing/fill";
import { createDirectRows } from "@todoke/testing/world";
import axe, { type Result } from "axe-core";
import type { Page } from "playwright-core";
import { beforeAll, expect, test, vi } from "vitest";
import { act, send, system, useSystem } from "./system.ts";
import { confirm, heading, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

// The everyday questions of support. Each test starts on the overview, and uses only the page.

useSystem({ app: storyApp, ...awsPauses, onProblem() {} });
useBrowser();

const placed = (data: object) => JSON.stringify({ type: "order.placed", data });

beforeAll(async () => {
  await send([placed({ customerId: "C-bounces", orderId: "O-1001" })]);
  const states = async () =>
    (await act("GET", "/events/placed-O-1001/chain")).items.map(
      ({ state }: { state: string }) => state,
    );
  const ended = ["sent", "no_notification", "sent", "retrying", "dead_letter", "dead_letter"];
  await vi.waitFor(async () => expect(await states()).toEqual(ended), {
    timeout: 60_000,
    interval: 300,
  });
});

const region = (page: Page, name: string) => page.getByRole("region", { name, exact: true });

async function search(text: string): Promise<Page> {
  const page = await open("/");
  await page.getByRole("searchbox").first().fill(text);
  await page.keyboard.press("Enter");
  return page;
}

const goTo = (page: Page, name: string) =>
  page.getByRole("navigation").getByRole("link", { name }).first().click();

test("What happened to order O-1001?", async () => {
  const page = await search("O-1001");
  await says(page.getByRole("main"), "their whole id");
  // R1001-1 has no notification, and is found by the key of its row.
  for (const id of ["placed-O-1001", "payment-O-1001", "R1001-1"])
    await says(region(page, "Events"), id);
  await says(region(page, "Not searched"), "1 message in the event queue");

  await page.getByRole("link", { name: "R1001-1" }).click();
  const chain = region(page, "Chain of events");
  const lines = [
    "Sent placed-O-1001 order.placed.*Mail has not finished",
    "No notification R1001-1 stock.reserved This event from Fulfilment",
    "Sent payment-O-1001 payment.requested",
    "Retrying invoice-O-1001 invoice.issued",
    "Dead letter points-O-1001 points.granted",
    "Dead letter coupon-O-1001 coupon.issued",
  ];
  await says(chain, new RegExp(lines.join(".*")));
  const ofPayment = chain.locator("li li", { hasText: "payment-O-1001" }).getByRole("link");
  expect(await textOf(ofPayment)).toBe("payment-O-1001 invoice-O-1001 points-O-1001 coupon-O-1001");

  await chain.getByRole("link", { name: "invoice-O-1001" }).click();
  await says(page.getByRole("main"), /The tax rate is not set.*invoice.issued This event/);
  await chain.getByRole("link", { name: "points-O-1001" }).click();
  await says(page.getByRole("main"), /The points table is missing.*points.granted This event/);
});

test("dead letters do not repeat the error of their group, also if advice follows it", async () => {
  const page = await open("/dead-letters");
  await says(region(page, "Causes"), "is not registered");
  await says(region(page, "List"), "Unknown event type");
  expect(await textOf(region(page, "List"))).not.toMatch(/is not registered|table is missing/);
});

test("the local system's own subscription is not counted", async () => {
  await says((await open("/system")).getByRole("main"), "Confirmed 3");
});

test("Did Mail get it?", async () => {
  const page = await search("payment-O-1001");
  const timeline = region(page, "Timeline");
  await updatesTo(
    timeline,
    /Fulfilment handled it.*This type is skipped by Mail \(not in types\)\.$/,
  );
  expect(await textOf(timeline.getByRole("list"))).not.toContain("Mail");

  await region(page, "Chain of events").getByRole("link", { name: "placed-O-1001" }).click();
  await updatesTo(timeline, /Mail is retrying it.*\d attempts?.*The mail server answered 451/);
});

test("Which type fails, or has gone quiet?", async () => {
  const page = await open("/");
  await goTo(page, "Types");
  const row = (type: string) => page.getByRole("row", { name: new RegExp(`^${type}`) });
  // Recorded, duplicates, dead letters, retrying, undelivered and ignored, after the time of the last one.
  await updatesTo(row("payment.requested"), /:\d\d.* 1 0 0 0 0 0$/);
  await says(row("invoice.issued"), / 0 0 0 1 0 0$/);
  await says(row("points.granted"), / 0 0 1 0 0 0$/);
  await row("points.granted").getByRole("link", { name: "1", exact: true }).click();
  await says(page.getByRole("main"), /1 in total.*points-O-1001/);
});

test("Replay Tuesday's events to a new subscriber.", async () => {
  const { dynamodb } = system.clients;
  const on = (day: number) => ({
    ...buildSentRow(`old-${day}`, "C-42", Date.parse(`2026-05-${day}T12:00:00+09:00`)),
    ttl: undefined,
  });
  await putRows(dynamodb, "ProcessedEvents", [on(18), on(19), on(20)]);
  const page = await open("/");
  await goTo(page, "Subscribers");
  await page
    .getByRole("listitem")
    .filter({ hasText: "Audit" })
    .getByRole("button", { name: "Send again" })
    .click();
  const dialog = page.getByRole("dialog");
  await says(dialog, /To whom.*Audit/);
  await dialog.locator("input[type=datetime-local]").first().fill("2026-05-19T00:00");
  await dialog.locator("input[type=datetime-local]").last().fill("2026-05-19T23:59");
  await says(dialog.getByRole("status"), /^Audit: gets .*\(1\)$/);
  await dialog.getByLabel("type exactly").fill("send 1");
  await confirm(page, "Audit is new", "Send 1 again");
  await updatesTo(page.getByRole("main"), /1 sent.*To Audit/);

  const replayed = async () => {
    const inboxes = ["Audit", "Fulfilment", "Mail"].map((name) =>
      createDirectRows(dynamodb).all(`${name}Inbox`),
    );
    const keys = (await Promise.all(inboxes)).flat().map(({ event_id }) => String(event_id));
    return keys.filter((key) => key.includes("old-"));
  };
  await expect.poll(replayed).toEqual(["audit/old-19"]);
  await goTo(page, "Activity");
  await says(page.getByRole("main"), "Audit is new");
});

test("Which order is this dead letter?", async () => {
  await send([placed({ customerId: "C-7", orderId: "O-1002", lines: "two" })]);
  const page = await open("/");
  await region(page, "Pipeline").getByRole("link", { name: "Dead letters" }).click();
  await expect.poll(async () => (await act("GET", "/dead-letters")).count).toBe(3);
  await page.reload();
  await page.getByRole("link", { name: "placed-O-1002" }).click();
  await says(heading(page), /^placed-O-1002$/);

  // The consumer lacks this one's type, so its id is a guess. Its chain names the order.
  await page.goBack();
  await page.getByRole("row").filter({ hasText: "guessed id" }).getByRole("link").first().click();
  await says(page.getByRole("main"), "C-bounces (guessed id)");
  await says(
    region(page, "Chain of events"),
    /placed-O-1001.*coupon-O-1001 coupon.issued This event/,
  );
});

test.each([
  { language: "en", width: 1_440, theme: "light" },
  { language: "ja", width: 390, theme: "dark" },
] as const)("the chain is accessible and not cut off: $language", async (looks) => {
  const page = await open("/events/payment-O-1001", looks);
  await says(page.locator(".chain"), "coupon-O-1001");
  await page.evaluate(axe.source);
  const found = await page.evaluate<Result[]>("axe.run().then((all) => all.violations)");
  expect(found.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
  expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(looks.width);
});
