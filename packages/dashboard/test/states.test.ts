import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, appFile } from "@todoke/testing/app/app";
import { buildSentRow, putRows } from "@todoke/testing/fill";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { act, recorded, send, system, useSystem } from "./system.ts";
import { exportCsv, heading, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

// The states, the TTL and the sweeper: what a user finds within two clicks from the overview.

const folder = mkdtempSync(join(tmpdir(), "todoke-states-"));
afterAll(() => rmSync(folder, { recursive: true }));

const picky = (name: string) => ({
  module: appFile("picky.ts"),
  export: name,
  environment: { FOLDER: folder },
});
useSystem({
  app: { ...app, consumer: picky("consumer"), subscribers: { Mailer: picky("mailer") } },
});
useBrowser();

const until = (isDone: () => unknown) => vi.waitUntil(isDone, 60_000);
const DAY = 86_400_000;
const sendIds = (...ids: string[]) => send(ids.map((id) => JSON.stringify({ id, name: "Yamada" })));

/** Records events whose notifications SNS refuses. */
async function sendStuck(...ids: string[]): Promise<void> {
  const { count } = await act("GET", "/event-count?state=pending");
  await act("PUT", "/sandbox", { sns_refuses: true });
  await sendIds(...ids);
  await recorded(count + ids.length, "pending");
  await until(() => system.consumer.underWay === 0);
  await act("PUT", "/sandbox", { sns_refuses: false });
}

beforeAll(async () => {
  // The sweeper recovers one notification two hours ago, and two just now.
  await sendStuck("recovered-earlier");
  await act("POST", "/sandbox/clock", { seconds: 120 });
  await recorded(1, "sent");
  system.moveClock(7_200);
  await sendIds("paid-1", "mailer gives up 1");
  await recorded(3, "sent");
  await until(() => system.messaging.inspect(system.messaging.undelivered).ready === 1);
  await sendStuck("recovered-1", "recovered-2");
  await act("POST", "/sandbox/clock", { seconds: 120 });
  await recorded(5, "sent");
  await until(async () => (await act("GET", "/dead-letters/list?kind=undelivered")).total === 1);

  await sendStuck("overdue-1", "overdue-2");
  system.moveClock(90);
  await sendStuck("pending-1");
  const old = (id: string, days: number) =>
    buildSentRow(id, "C-42", system.clock.now() - days * DAY);
  await putRows(system.clients.dynamodb, "ProcessedEvents", [
    old("old-1", 29.5),
    old("old-2", 28.5),
  ]);
});

const states = (page: Page): Locator => page.getByRole("navigation", { name: "States" });
/** A count on the overview. */
const state = (page: Page, name: string): Locator =>
  region(page, "Pipeline").getByRole("link", { name: new RegExp(name) });
const region = (page: Page, name: string): Locator =>
  page.getByRole("region", { name, exact: true });
const row = (page: Page, id: string): Locator => page.locator(`[data-row="${id}"]`);

test("How many notifications are stuck? No click, and one for their list.", async () => {
  const page = await open("/");
  await says(
    region(page, "Pipeline"),
    /Retrying 0 .* 10 recorded .* Dead letters 0 .* 7 sent .* Pending 1 .* Overdue 2 .* Stopped 0 .* Retrying 0 .* Undelivered 1 /,
  );
  await state(page, "Overdue").click();
  await says(page.getByRole("main"), "2 events");
  await says(row(page, "overdue-1"), /Overdue overdue-1 .* no TTL yet 1 .* ago/);
});

test("When does this event expire? One click, and a second for the exact time.", async () => {
  const page = await open("/");
  await says(region(page, "TTL"), /kept 30 days .* Expire within 24 hours 1 /);
  await state(page, "sent at least once").click();
  await says(row(page, "paid-1"), /in 30d/);
  await says(row(page, "old-1"), /in 12h/);
  await row(page, "paid-1").getByRole("link").click();
  await says(page.locator(".page-head"), "Expires in 30d");
  await says(region(page, "TTL"), /Expires Jun 19, \d\d:\d\d DynamoDB/);
});

test("What did the sweeper recover in the last hour? No click, and one for their list.", async () => {
  const page = await open("/");
  const sweeper = region(page, "Sweeper");
  await says(sweeper, /Last run .* ago .* Recovered in the last hour 2 recovered-\d$/);
  await sweeper.getByRole("link", { name: "Recovered in the last hour" }).click();
  await says(page.getByRole("main"), /Filtered: 2 events .*recovered-\d .*recovered-\d /);

  await page.goto("/sweeper");
  await says(region(page, "Runs"), /Sent recovered-\d recovered-\d .*Sent recovered-earlier/);
  await page.getByRole("link", { name: "Recovered events" }).click();
  await says(page.getByRole("main"), /Filtered: 3 events .*recovered-earlier/);
});

test("Who did not get this event? One click.", async () => {
  const page = await open("/");
  await state(page, "sent at least once").click();
  await says(row(page, "mailer gives up 1"), "Undelivered to Mailer");
  await says(row(page, "mailer gives up 1").locator(".pill.tone-warn"), "Undelivered to Mailer");
  expect(await page.getByText("Undelivered to").count()).toBe(1);
  await says(row(page, "recovered-1"), "Sent by sweeper");
  expect((await exportCsv(page)).filter((line) => line.includes(',"Mailer",,'))).toEqual([
    expect.stringMatching(/^"mailer gives up 1","sent",/),
  ]);
  await row(page, "mailer gives up 1").getByRole("link").click();
  await says(page.locator(".page-head .pill.tone-warn"), "Undelivered to Mailer");
  await page.goto("/search?text=gives");
  await says(row(page, "mailer gives up 1"), "Undelivered to Mailer");
});

test.for([
  ["/events", "Recorded 10"],
  ["/events?state=no_notification", "No notification 0"],
  ["/retrying?reader=consumer", /^Retrying 0$/],
  ["/retrying?reader=subscriber:Mailer", /^Retrying 0$/],
  ["/retrying", "Retrying 0 Retrying 0"],
  ["/dead-letters", "Dead letters 0"],
  ["/dead-letters?kind=undelivered", "Undelivered 1"],
  ["/events?state=pending", /^Pending [01]/],
  ["/events?state=stale", /^Overdue [23]/],
  ["/events?state=parked", "Stopped 0"],
  ["/events?state=sent", /^Sent 7$/],
] as const)("%s is a tab of Events", async ([path, tab]) => {
  const page = await open(path);
  await says(heading(page), /^Events$/);
  await says(states(page).locator("[aria-current=page]"), tab);
  await says(page.getByRole("banner").locator("[aria-current=page]"), /^Events/);
});

test("Undelivered leads to its notifications", async () => {
  const page = await open("/");
  await state(page, "Undelivered").click();
  await says(region(page, "List"), "mailer gives up 1");
});

test("the sweeper is not on schedule while the overview fails", async () => {
  const page = await open("/");
  await says(region(page, "Sweeper"), "On schedule");
  await page.route("**/api/v1/overview?*", (route) => route.abort());
  await updatesTo(region(page, "Sweeper"), /^Sweeper Last run –/);
});

test("a count that cannot be read is not shown as 0", async () => {
  const json = { ...(await act("GET", "/overview")), retrying_by: {} };
  const page = await open("/system");
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await page.route("**/api/v1/event-summary", (route) => route.fulfill({ status: 502 }));
  await page.goto("/events");
  await says(states(page), /Retrying – .*Pending \d .*Sent –/);
});

test("an open list marks an event that becomes undelivered, and its tabs follow", async () => {
  await sendIds("mailer gives up 2");
  await expect.poll(() => system.messaging.inspect(system.messaging.undelivered).ready).toBe(2);
  const page = await open("/events");
  await says(row(page, "mailer gives up 2"), "Sent");
  expect(await textOf(row(page, "mailer gives up 2"))).not.toContain("Undelivered");
  await act("POST", "/sandbox/clock", { seconds: 120 });
  await updatesTo(row(page, "mailer gives up 2"), "Undelivered to Mailer");
  await updatesTo(states(page), /Pending 0 Overdue 0 Stopped 0 Sent 11 .*Undelivered 2/);
});
