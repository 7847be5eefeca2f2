import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, appFile } from "@todoke/testing/app/app";
import {
  buildSentRow,
  putFailures,
  putRows,
  buildUndelivered as toMailer,
} from "@todoke/testing/fill";
import { createDirectRows } from "@todoke/testing/world";
import axe, { type Result } from "axe-core";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { act, send, system, useSystem } from "./system.ts";
import { confirm, open, says, textOf, updatesTo, useBrowser } from "./visit.ts";

const folder = mkdtempSync(join(tmpdir(), "todoke-send-again-"));
afterAll(() => rmSync(folder, { recursive: true }));

const picky = (name: string) => ({
  module: appFile("picky.ts"),
  export: name,
  environment: { FOLDER: folder },
});
const audit = { module: appFile("choosy.ts"), export: "audit", types: ["counted"] };
useSystem({
  app: {
    ...app,
    consumer: picky("consumer"),
    subscribers: { Mailer: picky("mailer"), Audit: audit },
  },
});
useBrowser();

const lost = (number: number) => `mailer gives up ${number}`;
const undelivered = async () => (await act("GET", "/dead-letters/list?kind=undelivered")).items;
/** How often Mailer's handler has written its row for this event. */
const mails = async (order_id: string) =>
  (await createDirectRows(system.clients.dynamodb).get("Orders", { order_id }))?.mails;
const actions = async (reason: string) =>
  (await act("GET", "/activity")).items.flatMap((one: { reason: string; action: string }) =>
    one.reason === reason ? one.action : [],
  );
const forecast = (page: Page) => page.getByRole("dialog").locator(".whom");
const recipient = (page: Page) => page.getByLabel("To whom");
const sendAgain = (page: Page) => page.getByRole("button", { name: "Send again …" });

// Mailer handles one event, and gives up on six. It is then fixed.
beforeAll(async () => {
  const ids = ["fine", ...[1, 2, 3, 4, 5, 6].map(lost)];
  await send(ids.map((id) => JSON.stringify({ id, name: "Yamada" })));
  const imported = () => system.sweeper.run().then(undelivered);
  await vi.waitFor(async () => expect(await imported()).toHaveLength(6), {
    timeout: 60_000,
    interval: 1_000,
  });
  writeFileSync(join(folder, "fixed"), "");
});

test.each([
  {
    language: "en",
    width: 1_440,
    button: "Send again …",
    head: /Sent Undelivered to Mailer Expires in 30d/,
  },
  { language: "ja", width: 390, button: "再送…", head: /送信済み Mailer.*未処理.*30.*期限切れ/ },
] as const)(
  "the heading and the dialog fit the screen and are accessible: $language",
  async (looks) => {
    const page = await open(`/events/${lost(1)}`, looks);
    const head = page.locator(".page-head-title");
    await says(head, looks.head);
    expect(await head.evaluate((one) => one.getBoundingClientRect().bottom)).toBeLessThan(400);
    await page.getByRole("button", { name: looks.button }).click();
    await says(forecast(page), /^Mailer: /);
    await page.getByRole("combobox").selectOption({ index: 0 });
    await says(forecast(page), /Audit: .*Mailer: /);
    await page.evaluate(axe.source);
    const found = await page.evaluate<Result[]>("axe.run().then((all) => all.violations)");
    expect(found.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);
    expect(
      await page.getByRole("dialog").evaluate((one) => one.scrollWidth - one.clientWidth),
    ).toBe(0);
  },
);

test("an undelivered event goes to the subscriber that did not get it", async () => {
  const page = await open(`/events/${lost(1)}`);
  await sendAgain(page).click();
  await says(forecast(page), /^Mailer: gets it$/);
  expect(await recipient(page).inputValue()).toBe("Mailer");
  await confirm(page, "One event", "Send again");
  await updatesTo(page.locator(".page-head-title"), /Sent Expires in/);
  await expect.poll(() => mails(lost(1))).toBe(1);
  // The job closes a row after it has sent the notification, so Mailer can be first.
  await expect.poll(undelivered).toHaveLength(5);
  expect(await actions("One event")).toEqual(["undelivered.resend"]);
});

test("the key r in the list says who skips a handled event, and all subscribers need the consent", async () => {
  const page = await open("/events");
  await page.getByRole("link", { name: "fine" }).focus();
  await page.keyboard.press("r");
  await says(
    forecast(page),
    "Audit: does not take this type Mailer: skips it because it has a receipt",
  );
  await recipient(page).selectOption("Mailer");
  await says(forecast(page), /^There is nothing to send. Mailer: skips it because/);
  await recipient(page).selectOption("All subscribers");
  await page.getByLabel("Reason").fill("A copy");
  expect(
    await page.getByRole("dialog").getByRole("button", { name: "Send again" }).isDisabled(),
  ).toBe(true);
  await page.getByLabel("Publish again what is already sent").check();
  const outcomes: unknown[] = [];
  system.onOutcome(({ outcome, event_id }) => event_id === "fine" && outcomes.push(outcome));
  await confirm(page, "A copy", "Send again");
  await expect.poll(() => outcomes).toContain("skipped");
  expect([await mails("fine"), await actions("A copy")]).toEqual([1, ["event.republish"]]);
});

test("two undelivered events go to the subscriber that did not get them, as one does", async () => {
  const page = await open("/events");
  for (const id of [lost(2), lost(3)]) await page.getByLabel(`Select ${id}`).check();
  await sendAgain(page).click();
  await says(forecast(page), /^Mailer: gets it \(2\)$/);
  expect(await recipient(page).inputValue()).toBe("Mailer");
});

test("a selection goes to one subscriber after the typed confirmation", async () => {
  const page = await open("/events");
  for (const id of ["fine", lost(2), lost(3)]) await page.getByLabel(`Select ${id}`).check();
  await sendAgain(page).click();
  await says(forecast(page), "Mailer: gets it (2)");
  await says(forecast(page), "Mailer: skips it because it has a receipt (1)");
  await page.getByLabel("Reason").fill("A selection");
  expect(await page.getByRole("button", { name: "Send 2 again" }).isDisabled()).toBe(true);
  await page.getByLabel("type exactly").fill("send 2");
  await confirm(page, "A selection", "Send 2 again");
  await updatesTo(
    page.getByRole("list", { name: "Jobs" }),
    /2 sent, 1 skipped \(already handled\) To Mailer/,
  );
  await expect.poll(() => Promise.all([2, 3, 4].map(lost).map(mails))).toEqual([1, 1, undefined]);
  expect(await actions("A selection")).toEqual(["subscriber.replay"]);
});

test("an undelivered notification has no other recipient", async () => {
  const { message_id } = (await undelivered()).find(
    (one: { event_id: string }) => one.event_id === lost(4),
  );
  const page = await open(`/dead-letters/${message_id}`);
  await sendAgain(page).click();
  await says(forecast(page), /^Mailer: gets it$/);
  expect(await textOf(recipient(page))).toBe("The subscriber that did not get it");
  await confirm(page, "One notification", "Send again");
  await expect.poll(() => mails(lost(4))).toBe(1);
});

test("a subscriber has one Send again, for its undelivered notifications and for a time range", async () => {
  const page = await open("/subscribers");
  const mailer = page.getByRole("listitem").filter({ hasText: "Mailer" });
  await mailer.getByRole("button", { name: "Send again …" }).click();
  // The sweeper has not yet closed the two that the selection has settled.
  await says(forecast(page), "Mailer: gets it (2)");
  await says(forecast(page), "Mailer: skips it because it has a receipt (2)");
  await page.getByLabel("Only the undelivered notifications").uncheck();
  await says(forecast(page), "Mailer: skips it because it has a receipt (5)");
  await recipient(page).selectOption("Audit");
  await says(forecast(page), /^There is nothing to send. Audit: does not take this type \(7\)$/);
  await page.getByLabel("Only the undelivered notifications").check();
  await confirm(page, "The rest", "Send 4 again");
  await expect.poll(() => Promise.all([2, 3, 5, 6].map(lost).map(mails))).toEqual([1, 1, 1, 1]);
  await expect.poll(undelivered).toEqual([]);
});

test("a stopped event can only go to all, also while the preview is unavailable", async () => {
  await putRows(system.clients.dynamodb, "ProcessedEvents", [
    {
      ...buildSentRow("stopped"),
      status: "pending",
      parked_at: new Date().toISOString(),
      sent_at: undefined,
      ttl: undefined,
    },
  ]);
  const page = await open("/events/stopped");
  await says(page.locator(".page-head-title"), "Stopped No TTL yet");
  await page.route("**/job-preview", (route) => route.abort());
  await sendAgain(page).click();
  const dialog = page.getByRole("dialog");
  await says(dialog, /can only go to all subscribers.*It is unknown who will get it.*Try again/);
  await page.unroute("**/job-preview");
  await dialog.getByRole("button", { name: "Try again" }).click();
  await says(forecast(page), "Mailer: gets it");
  expect(await textOf(recipient(page))).toBe("All subscribers");

  await page.keyboard.press("Escape");
  await page.route("**/job-preview", (route) => route.abort());
  await sendAgain(page).click();
  await says(forecast(page), "It is unknown");
  await confirm(page, "An outage", "Send again");
  await expect.poll(() => mails("stopped")).toBe(1);
});

test("a whole filter goes to one subscriber", async () => {
  const rows = Array.from({ length: 105 }, (_, index) => ({
    ...buildSentRow(`old-${index}`),
    event_type: "old",
  }));
  const { dynamodb } = system.clients;
  await putRows(dynamodb, "ProcessedEvents", [...rows, buildSentRow("other")]);
  await putRows(
    dynamodb,
    "MailerInbox",
    rows.slice(2).map(({ event_id }) => ({ event_id: `mailer/${event_id}`, done_at: 1 })),
  );
  const page = await open("/events?event_type=old");
  await expect.poll(() => page.locator("tbody tr").count()).toBe(100);
  await page.getByLabel("Select all loaded events").check();
  await page.getByRole("button", { name: "Select all 105 that match" }).click();
  await sendAgain(page).click();
  await recipient(page).selectOption("Mailer");
  await says(forecast(page), "Mailer: skips it because it has a receipt (103)");
  await page.getByLabel("type exactly").fill("send 2");
  await confirm(page, "A filter", "Send 2 again");
  await updatesTo(
    page.getByRole("list", { name: "Jobs" }),
    /Done 105 processed: 103 skipped \(already handled\), 2 sent/,
  );
  await expect
    .poll(() => Promise.all(["old-0", "old-1", "old-2", "other"].map(mails)))
    .toEqual([1, 1, undefined, undefined]);
});

/** The dialog closes after 1.5 seconds, even if the API has not stored its job yet. */
const lastJob = async () => (await act("GET", "/jobs")).items[0];
const putSent = (event_type: string, ids: readonly string[], at = Date.now() - 100_000) =>
  putRows(
    system.clients.dynamodb,
    "ProcessedEvents",
    ids.map((id, index) => ({ ...buildSentRow(id, "C-42", at + index), event_type })),
  );

async function openFor(eventId: string, subscriber: string): Promise<Page> {
  const page = await open(`/events/${eventId}`);
  await sendAgain(page).click();
  await says(forecast(page), "Mailer");
  await recipient(page).selectOption(subscriber);
  await says(forecast(page), new RegExp(`^${subscriber}: `));
  return page;
}

test("the job takes as many events as the button says, also if the list counted fewer", async () => {
  await putSent(
    "early",
    Array.from({ length: 101 }, (_, index) => `early-${index}`),
  );
  const page = await open("/events?event_type=early");
  await says(page.getByRole("main"), "101 events");
  const recount = page.waitForResponse("**/event-count?*");
  await page.getByLabel("Select all loaded events").check();
  await recount;
  await page.getByRole("button", { name: "Select all 101 that match" }).click();
  // A batch that is still running records its events with an earlier time.
  await putSent("early", ["late-1", "late-2"], Date.now() - 30_000);
  await sendAgain(page).click();
  await page.getByLabel("Publish again what is already sent").check();
  await confirm(page, "All of them", "Send 103 again");
  await expect.poll(lastJob).toMatchObject({ reason: "All of them" });
  // The sweeper continues a job that does not fit into its request.
  const continued = () => system.sweeper.run().then(lastJob);
  await expect
    .poll(continued, { timeout: 300_000, interval: 3_000 })
    .toMatchObject({ state: "done" });
  expect((await lastJob()).outcomes).toEqual([{ outcome: "sent", count: 103 }]);
});

test("a range has no result for the types that the subscriber does not take", async () => {
  await putSent("counted", ["count-me"]);
  const page = await open("/subscribers");
  await page
    .getByRole("listitem")
    .filter({ hasText: "Audit" })
    .getByRole("button", { name: "Send again" })
    .click();
  await says(forecast(page), /Audit: does not take this type \(\d{3}\)/);
  await page.getByLabel("type exactly").fill("send 1");
  await confirm(page, "Audit is new", "Send 1 again");
  await expect.poll(lastJob).toMatchObject({ state: "done", total: 1 });
  expect((await lastJob()).outcomes).toMatchObject([{ outcome: "sent", count: 1 }]);
});

test("a range does not go to all without a count", async () => {
  const page = await open("/subscribers");
  await page
    .getByRole("listitem")
    .filter({ hasText: "Audit" })
    .getByRole("button", { name: "Send again" })
    .click();
  await says(forecast(page), "Audit");
  await page.route("**/job-preview", (route) => route.fulfill({ status: 502 }));
  await recipient(page).selectOption("All subscribers");
  await page.getByLabel("Publish again what is already sent").check();
  await page.getByLabel("Reason").fill("Without a count");
  await says(forecast(page), "It is unknown who will get it");
  const submit = page.getByRole("dialog").getByRole("button", { name: "Send again" });
  expect(await submit.isDisabled()).toBe(true);
});

test("an event's page says that the subscriber's queue has refused it", async () => {
  await putSent("asked", ["refused"]);
  const rule = system.faults.add({
    caller: "api",
    operation: "SendMessageBatch",
    fault: { kind: "fail-entries", entries: () => true, code: "InvalidParameterValue" },
  });
  onTestFinished(rule.remove);
  const page = await openFor("refused", "Mailer");
  await confirm(page, "Lost", "Send again");
  await updatesTo(page.getByRole("main"), "SQS refused it");
});

test("an unreadable inbox hides neither the mark nor the other recipients", async () => {
  await putSent("asked", ["missed"]);
  await putFailures(system.clients.dynamodb, [{ ...toMailer("missed"), eventType: "asked" }]);
  const rule = system.faults.add({
    caller: "api",
    operation: "BatchGetItem",
    match: ({ body }) => body.includes("MailerInbox"),
    fault: { kind: "throttle" },
  });
  onTestFinished(rule.remove);
  const page = await open("/events/missed");
  await says(page.locator(".page-head-title"), "Undelivered to Mailer");
  await sendAgain(page).click();
  await says(forecast(page), /^Mailer: gets a copy; its receipts cannot be checked/);
  await says(recipient(page), "All subscribers Audit Mailer");

  // For an event that is not known to be undelivered, "Sent" does not stand alone either.
  await page.goto("/events/fine");
  await says(page.locator(".page-head-title"), "Sent Subscribers unknown");
});

test("one selected row is named, and needs the consent only after it has been sent", async () => {
  const stopped = (id: string) => ({
    ...buildSentRow(id),
    status: "pending",
    parked_at: new Date().toISOString(),
    sent_at: undefined,
    ttl: undefined,
  });
  await putRows(system.clients.dynamodb, "ProcessedEvents", ["alone", "raced"].map(stopped));
  const page = await open("/events");
  const dialog = page.getByRole("dialog");
  const consent = page.getByLabel("Publish again what is already sent");
  await page.getByLabel("Select alone").check();
  await sendAgain(page).click();
  await says(dialog, /^Send again alone .*can only go to all subscribers/);
  expect(await consent.count()).toBe(0);
  await confirm(page, "One row", "Send again");
  expect(await actions("One row")).toEqual(["event.republish"]);
  expect(await page.getByRole("group", { name: "Selection" }).count()).toBe(0);

  await page.getByLabel("Select raced").check();
  await sendAgain(page).click();
  await says(forecast(page), "Mailer");
  await act("POST", "/events/raced/republish", { reason: "A colleague" });
  await dialog.getByLabel("Reason").fill("Too late");
  await dialog.getByRole("button", { name: "Send again" }).click();
  await says(dialog, "The event has already been sent. Nothing was changed.");
  expect([await consent.isChecked(), await actions("Too late")]).toEqual([false, []]);
});

test("one selected row that is undelivered is named too", async () => {
  await putFailures(system.clients.dynamodb, [toMailer("by-name")]);
  const page = await open("/dead-letters?kind=undelivered");
  await page.getByLabel("Select by-name").check();
  await page.getByRole("group", { name: "Selection" }).getByText("Send again …").click();
  await says(page.getByRole("dialog"), /^Send again by-name To whom/);
});
