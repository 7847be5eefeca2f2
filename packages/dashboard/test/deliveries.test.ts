import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { appFile, choosyApp } from "@todoke/testing/app/app";
import { awsPauses } from "@todoke/testing/app/whole";
import { buildCountedBody } from "@todoke/testing/domain";
import { createDirectRows } from "@todoke/testing/world";
import axe from "axe-core";
import { afterAll, expect, test } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import { confirm, open, says, textOf, unfoldProblems, updatesTo, useBrowser } from "./visit.ts";

const folder = mkdtempSync(join(tmpdir(), "todoke-deliveries-"));
afterAll(() => rmSync(folder, { recursive: true }));
const ROLLED_BACK = join(folder, "rolled back");

const { Mail, Audit } = choosyApp.subscribers;
const audit = { ...Audit, module: appFile("rolled-back.ts"), environment: { ROLLED_BACK } };
useSystem({ app: { ...choosyApp, subscribers: { Mail, Audit: audit } }, ...awsPauses });
useBrowser();

test("the timeline leaves out subscribers that skip the event, and a line below names them", async () => {
  await send([order("O-1"), JSON.stringify(buildCountedBody("C-1", "visits", 1))]);
  await recorded(2, "sent");
  const page = await open("/events/C-1");
  const panel = page.getByRole("region", { name: "Timeline" });
  await updatesTo(
    panel,
    /Audit handled it 1 attempt.*Expires.*This type is skipped by Mail \(no handler\)\.$/,
  );
  expect(await textOf(panel.getByRole("list"))).not.toContain("Mail");

  await page.goto("/events/O-1");
  await updatesTo(panel, /Mail handled it.*This type is skipped by Audit \(not in types\)\.$/);
  expect(await textOf(panel.getByRole("list"))).not.toContain("Audit");

  await page.goto("/subscribers");
  await updatesTo(page.getByRole("main"), "It gets only these types: counted");
});

test("the timeline has a subscriber's error, its time and its attempts", async () => {
  await send([order("bounces-1")]);
  const attempts = async () => (await act("GET", "/events/bounces-1/retrying")).items[0]?.attempts;
  await expect.poll(attempts).toBeGreaterThan(1);
  const page = await open("/events/bounces-1", { width: 390 });
  const step = page.getByRole("listitem").filter({ hasText: "Mail is retrying it" });
  await updatesTo(step, /The handler failed · \d attempts.*mailbox of hanako is full/);
  await says(page.locator(".page-head-title"), /Sent Mail is (retrying|handling) it Expires in/);
  await page.getByRole("region", { name: "Retrying" }).waitFor();
  expect(await page.getByText("mailbox of hanako is full").count()).toBe(1);
  expect(await step.locator(".step-time time").count()).toBeGreaterThan(0);
  await page.evaluate(axe.source);
  expect(await page.evaluate("axe.run().then((all) => all.violations)")).toEqual([]);
});

test.for(["/search?text=bounces", "/events", "/events?state=sent", "/events/bounces-1"])(
  "Sent does not stand alone while a subscriber fails: %s",
  async (path) => {
    const main = (await open(path)).getByRole("main");
    const marked = main
      .locator(".event, .page-head-title")
      .filter({ hasText: "Mail is retrying it" });
    await updatesTo(marked.first().locator(".pill"), /^Sent Mail is retrying it$/);
  },
);

test("Send again does not rule out a handler that was missing in the last run", async () => {
  const page = await open("/events/C-1");
  await page.getByRole("button", { name: "Send again …" }).click();
  const forecast = page.getByRole("dialog").getByRole("status");
  await says(forecast, /^Check that the handler is deployed. Audit: skips it.* Mail: gets it, and/);
  await page.getByLabel("To whom").selectOption("Mail");
  await says(
    forecast,
    /^Check that the handler is deployed. Mail: gets it, and handles it only if/,
  );
});

test("a job without a start time says until when it sends", async () => {
  const events = { event_types: ["none"], to: new Date().toISOString() };
  await act("POST", "/jobs", {
    action: "subscriber.replay",
    subscriber: "Mail",
    events,
    reason: "All",
  });
  await says((await open("/activity")).getByRole("main"), /To Mail · none · Until 12:\d\d/);
});

async function sweepAfter(minutes: number): Promise<void> {
  system.moveClock(minutes * 60);
  await system.sweeper.run();
}

/** Sends events, and waits until Audit's queue has had them. */
async function sendToAudit(...ids: string[]): Promise<void> {
  const { count } = await act("GET", "/event-count?state=sent");
  await send(ids.map((id) => JSON.stringify(buildCountedBody(id, id, 1))));
  await recorded(count + ids.length, "sent");
  await expect
    .poll(async () => (await act("GET", "/subscribers")).items)
    .toContainEqual(expect.objectContaining({ name: "Audit", waiting: 0 }));
}

test("what a rollback has skipped is found, and one Send again writes each row once", async () => {
  const skipped = ["skipped-1", "skipped-2", "skipped-3"];
  const rows = createDirectRows(system.clients.dynamodb);
  const auditsOf = async (id: string) =>
    (await rows.get("Orders", { order_id: `audit ${id}` }))?.audits ?? 0;
  const audits = () => Promise.all(["before", ...skipped, "after"].map(auditsOf));

  await sendToAudit("before");
  await sweepAfter(1);
  writeFileSync(ROLLED_BACK, "");
  await system.deploy();
  await sendToAudit(...skipped);
  await sweepAfter(1);
  rmSync(ROLLED_BACK);
  await system.deploy();
  await sendToAudit("after");
  // Two looks at the queue must agree.
  await sweepAfter(21);
  await sweepAfter(2);
  expect(await audits()).toEqual([1, 0, 0, 0, 1]);

  const page = await open("/subscribers");
  const main = page.getByRole("main");
  const item = (hasText: string) => main.locator(".finding, .problem-card").filter({ hasText });
  await updatesTo(
    item("Audit"),
    /Undelivered 3.*Checked for missed notifications up to 12:\d\d:\d\d\.( Send|$)/,
  );
  await page.goto("/events/skipped-1");
  await says(main, "Undelivered to Audit It was missed earlier, and found at this time.");
  await page.getByRole("link", { name: "Open the undelivered notification" }).click();
  await says(main, /Missed while its handler was off.*History.*Found/);
  expect(await textOf(main)).not.toMatch(/fail|error|and is back/i);

  await page.goto("/");
  const card = item("Audit has not handled 3 counted notifications");
  await updatesTo(card, "Audit");
  await unfoldProblems(page);
  await updatesTo(card, /only guesses.*use Discard.*Found at/);
  await card.getByRole("link", { name: "Review and send again" }).click();
  await page.getByRole("button", { name: "Send again" }).first().click();
  await says(page.getByRole("dialog"), "Audit: gets it (3)");
  await confirm(page, "The rollback was a mistake", "Send 3 again");
  await expect.poll(audits).toEqual([1, 1, 1, 1, 1]);
});
