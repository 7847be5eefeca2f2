import { isoTime } from "@todoke/core/base/time";
import { isConsumer } from "@todoke/local/lambda/functions";
import { sendMessages, toMessage } from "@todoke/local/system/producer";
import {
  buildFailure,
  buildSentRow,
  buildUndelivered,
  putFailures,
  putRows,
} from "@todoke/testing/fill";
import type { Locator, Page } from "playwright-core";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { act, order, recorded, send, system, useSystem } from "./system.ts";
import {
  confirm,
  exportCsv,
  open,
  pauseClock,
  says,
  textOf,
  updatesTo,
  useBrowser,
} from "./visit.ts";

// The tabs of Events: their counts, and the filters that they share.

useSystem();
useBrowser();
beforeEach(() => system.reset());

const HOUR = 3_600_000;
const ago = (hours: number) => system.clock.now() - hours * HOUR;
const put = (rows: Record<string, unknown>[]) =>
  putRows(system.clients.dynamodb, "ProcessedEvents", rows);
const many = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));

function dueRow(id: string, dueAt: number) {
  const { sent_at, sent_by, message_id, ttl, ...row } = buildSentRow(id, "C-42", ago(3));
  return { ...row, status: "pending", pending_shard: row.shard, due_at: isoTime(dueAt) };
}

const pipeline = (page: Page): Locator => page.getByRole("region", { name: "Pipeline" });
const tabs = (page: Page): Locator => page.getByRole("navigation", { name: "States" });
const tab = (page: Page, name: string): Locator => tabs(page).getByRole("link", { name });
const bar = (page: Page): Locator => page.getByRole("region", { name: "Filters" });

test("25 stuck events are Overdue 25 and Pending 0, and an alert's link to Pending leads on to them", async () => {
  await put(many(25, (index) => dueRow(`stuck-${index}`, ago(1))));
  const page = await open("/events?state=pending");
  await says(tabs(page), "Recorded 25 Pending 0 Overdue 25 Stopped 0 Sent 0");
  await says(bar(page), " 0 events");
  await page.getByRole("link", { name: "Show 25 overdue" }).click();
  await says(bar(page), " 25 events");
});

test("Sent has ten new events as soon as the list does", async () => {
  const page = await open("/events");
  await says(tabs(page), "Sent 0");
  await pauseClock(page);
  await send(many(10, (index) => order(`new-${index}`)));
  await recorded(10, "sent");
  await page.clock.fastForward(6_000);
  await says(bar(page), " 10 events");
  await says(tabs(page), "Recorded 10 Pending 0 Overdue 0 Stopped 0 Sent 10");
});

test("type and time are in view on every tab, and are kept", async () => {
  const paid = { event_type: "order.paid" };
  await put([
    buildSentRow("placed", "C-42", ago(0)),
    { ...buildSentRow("paid", "C-42", ago(0)), ...paid },
    { ...buildSentRow("paid earlier", "C-42", ago(2)), ...paid },
  ]);
  const letters = [buildFailure, buildUndelivered].flatMap((make) => [
    { ...make("placed"), at: ago(0) },
    { ...make("paid"), eventType: "order.paid", at: ago(0) },
    { ...make("paid earlier"), eventType: "order.paid", at: ago(2) },
  ]);
  await putFailures(system.clients.dynamodb, letters);
  const page = await open("/events");
  await bar(page).getByLabel("Type").fill("order.paid");
  await page.keyboard.press("Enter");
  await bar(page).getByLabel("Recorded").selectOption("Last hour");
  await says(bar(page), "Filtered: 1 event Clear filters");

  const totals = [
    "0 events",
    "1 dead letter",
    "1 event",
    "0 events",
    "0 events",
    "0 events",
    "1 event",
    "0 events",
    "1 notification",
  ];
  const links = await tabs(page).getByRole("link").all();
  expect(links).toHaveLength(totals.length);
  for (const [index, link] of links.entries()) {
    await link.click();
    await expect.poll(() => link.getAttribute("aria-current")).toBe("page");
    await says(bar(page), new RegExp(`Since 11:\\d\\d.* Filtered: ${totals[index]} Clear filters`));
    expect(await bar(page).getByLabel("Type").inputValue()).toBe("order.paid");
  }
});

test("on a phone, the filters are folded, and show the values that are set", async () => {
  await put(many(5, (index) => buildSentRow(`sent-${index}`, "C-42", ago(0))));
  const page = await open("/events?state=sent", { width: 390 });
  await says(bar(page), /^Filters 5 events/);
  const bottom = await page
    .locator("tbody tr")
    .nth(2)
    .evaluate((row) => row.getBoundingClientRect().bottom);
  // The navigation covers the rest of the 844 pixels.
  expect(bottom).toBeLessThan(780);
  const fold = bar(page).getByRole("button", { name: "Filters" });
  await fold.click();
  await bar(page).getByLabel("Recorded").selectOption("Last hour");
  await fold.click();
  await says(bar(page), /^Filters Since 11:\S+ 5 events/);
  for (const [path, values] of [
    ["/events?state=sent&sent_by=sweeper&event_type=paid", "paid Sent by sweeper"],
    [
      "/retrying?reader=subscriber:Mail&reason=handler_failed&text=O-1",
      "Mail The handler failed O-1",
    ],
    ["/dead-letters?status=discarded&reason=not_json", "Discarded Not JSON"],
  ] as const) {
    await page.goto(path);
    await says(bar(page), `Filters ${values} 0 `);
  }
});

test("a cause counts and redrives only the dead letters of the chosen time", async () => {
  const letters = [0, 2].map((hours) => ({ ...buildFailure(`hours-${hours}`), at: ago(hours) }));
  // The only cause would have no button of its own.
  const other = { ...buildFailure("paid"), eventType: "order.paid", at: ago(0) };
  await putFailures(system.clients.dynamodb, [...letters, other]);
  const page = await open(`/dead-letters?from=${isoTime(ago(1))}`);
  const request = page.waitForRequest((one) => one.method() === "POST");
  const cause = page.getByRole("article", { name: "order.placed" });
  await cause.getByRole("button", { name: "Redrive 1" }).click();
  await confirm(page, "The schema is fixed", "Redrive 1");
  expect((await request).postDataJSON().letters).toHaveProperty("from");
});

test("the sweeper's list and its export have what it sent in the last hour, and no job drops the filter", async () => {
  const earlier = { ...buildSentRow("earlier", "C-42", ago(2)), sent_by: "sweeper" };
  const stuck = many(101, (index) => dueRow(`stuck-${index}`, ago(1)));
  await put([earlier, buildSentRow("at once", "C-42", ago(0)), ...stuck]);
  await system.sweeper.run();
  expect((await act("GET", "/event-summary")).recovered_last_hour).toBe(101);

  await says(bar(await open("/events?state=sent&sent_by=sweeper")), "Filtered: 102 events");
  const page = await open(`/events?state=sent&sent_by=sweeper&from=${isoTime(ago(1))}`);
  await says(bar(page), "Filtered: 101 events");
  expect((await exportCsv(page)).slice(1)).toEqual(
    many(101, () => expect.stringMatching(/^"stuck/)),
  );
  await page.getByLabel("Select all loaded events").check();
  await says(page.getByRole("group", { name: "Selection" }), /^100 selected Clear/);
});

test("a finished job is shown where it was watched, and not on the next page", async () => {
  await put([dueRow("stuck-1", ago(1)), dueRow("stuck-2", ago(1))]);
  const page = await open("/events?state=stale");
  const jobs = page.getByRole("list", { name: "Jobs" });
  for (const id of ["stuck-1", "stuck-2"]) await page.getByLabel(`Select ${id}`).check();
  await page.getByRole("button", { name: "Send again …" }).click();
  await confirm(page, "SNS is back", "Send 2 again");
  await says(jobs, "Done 2 processed");
  const answered = page.waitForResponse("**/api/v1/jobs?*");
  await tab(page, "Sent").click();
  await answered;
  await says(page.getByRole("main"), "Sent by operator");
  expect(await textOf(jobs)).toBe("");
});

test("on FIFO, Retrying says that it may include recorded events", async () => {
  await put([dueRow("stuck", ago(1))]);
  const retrying_by = { consumer: { count: 1, capped: false } };
  const json = { ...(await act("GET", "/overview")), fifo: true, retrying_by };
  const page = await open("/system");
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await page.goto("/events");
  await says(tabs(page), "Retrying 1 may include recorded events");
});

test("a small Pending is an estimate if it is the rest of a large, cached backlog", async () => {
  const known = await act("GET", "/overview");
  const [pending, stale] = [5_000, 4_990].map((count) => ({ count, capped: false }));
  const backlog = { ...known.backlog, pending, stale };
  const json = { ...known, backlog, counted_at: isoTime(ago(0)) };
  const page = await open("/system");
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  const inbox = { exact: false, recorded: pending };
  await page.route("**/api/v1/event-summary", (route) => route.fulfill({ json: { inbox } }));
  await page.goto("/events");
  await says(tabs(page), "Overdue about 4,990");
  expect(await textOf(tabs(page))).toContain("Pending about 10 ");
});

test("Recorded is the sum of its parts, also while the overview is older than the summary", async () => {
  const json = await act("GET", "/overview");
  await put([dueRow("stuck", ago(1)), dueRow("waits", ago(-1)), buildSentRow("sent")]);
  const page = await open("/system");
  await page.route("**/api/v1/overview?*", (route) => route.fulfill({ json }));
  await page.goto("/events");
  await says(tabs(page), "Recorded 3 Pending 1 Overdue 1 Stopped 0 Sent 1");
});

test("the TTL figure falls with Sent, and does not wait for its own poll", async () => {
  await put([buildSentRow("soon", "C-42", ago(30 * 24 - 1))]);
  const page = await open("/");
  const ttl = page.getByRole("region", { name: "TTL" });
  await says(ttl, "Expire within 24 hours 1 ");
  await says(pipeline(page), " 1 sent at least once");
  await pauseClock(page);
  await system.reset();
  await page.clock.fastForward(20_000);
  await says(pipeline(page), " 0 sent at least once");
  await says(ttl, "Expire within 24 hours 0 ");
});

test("the TTL figure leads to the events that expire, oldest first, and so does the export", async () => {
  const sentAgo = (id: string, hours: number) => buildSentRow(id, "C-42", ago(hours));
  const { notification, sent_at, sent_by, ...silent } = sentAgo("no-notification", 30 * 24 - 5);
  await put([
    sentAgo("in-a-week", 25 * 24),
    sentAgo("tonight", 30 * 24 - 10),
    { ...silent, no_notification: true },
    sentAgo("soon", 30 * 24 - 0.5),
    { ...sentAgo("kept", 30 * 24 - 2), keep: true, ttl: undefined },
    { ...dueRow("stuck", ago(1)), recorded_at: isoTime(ago(30 * 24 - 3)) },
  ]);
  const page = await open("/");
  const ttl = page.getByRole("region", { name: "TTL" });
  await says(ttl, "Expire within 24 hours 3 ");
  await ttl.getByRole("link").click();
  const ids = page.locator("tbody .cell-event_id");
  await says(ids, /^soon no-notification tonight$/);
  await says(bar(page), "Filtered: 3 events");
  expect((await exportCsv(page)).slice(1).map((line) => line.split(",")[0])).toEqual([
    '"soon"',
    '"no-notification"',
    '"tonight"',
  ]);
  await bar(page).getByLabel("Expires").selectOption("Within an hour");
  await says(ids, /^soon$/);
  await bar(page).getByLabel("Expires").selectOption("Within 7 days");
  await says(ids, /^soon no-notification tonight in-a-week$/);
});

test("a redriven dead letter that is retried is named under Retrying", async () => {
  await send([order("wrong", { currency: "yen" })]);
  await expect.poll(async () => (await act("GET", "/dead-letters")).count).toBe(1);
  const outage = system.faults.add({
    operation: "TransactWriteItems",
    caller: isConsumer,
    fault: { kind: "throttle" },
  });
  onTestFinished(outage.remove);
  await send([order("new")]);
  await act("POST", "/jobs", { action: "dead_letters.redrive", letters: {}, reason: "A test" });
  await updatesTo(
    pipeline(await open("/")),
    /Retrying 2 SQS redelivers includes 1 redriven from Dead letters .* Dead letters 1 /,
  );
  await says(
    tabs(await open("/events")),
    "Retrying 2 includes 1 redriven from Dead letters Dead letters 1",
  );
});

test.for([
  ["dead_letter", "deadLetters"],
  ["undelivered", "undelivered"],
] as const)("a list says what is only in the queue: %s", async ([kind, queue]) => {
  await sendMessages(system.clients.sqs, system.messaging[queue].url, [toMessage(order("moved"))]);
  const main = (await open(`/dead-letters?kind=${kind}`)).getByRole("main");
  await says(main, /Not listed yet: 1\. .* Nothing is listed yet/);
  await system.sweeper.run();
  await updatesTo(main, /^(?!.*listed yet).* 1 (dead letter|notification) /);
});

test("the card and the pipeline lead to the overdue events", async () => {
  await put(many(25, (index) => dueRow(`stuck-${index}`, ago(1))));
  await act("PUT", "/sandbox", { sns_refuses: true });
  onTestFinished(() => act("PUT", "/sandbox", { sns_refuses: false }));
  await system.sweeper.run();
  const page = await open("/");
  for (const name of ["Show the events", /^Notification$/, /^Overdue 25/]) {
    await page.getByRole("link", { name }).click();
    await says(bar(page), " 25 events");
    await page.goBack();
  }
});

test("the counts are one row on a laptop", async () => {
  const page = await open("/events?state=no_notification", { width: 1_280 });
  await says(tabs(page), "No notification 0");
  expect((await tabs(page).boundingBox())?.height).toBeLessThan(110);
});
