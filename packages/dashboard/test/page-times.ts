import { cpus } from "node:os";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { toTimerItem } from "@todoke/core/inbox/timer";
import { messageOf } from "@todoke/local/base/usage-error";
import { startWhole } from "@todoke/testing/app/whole";
import {
  buildFailure,
  buildRetry,
  buildSentRow,
  putCounters,
  putFailures,
  putRetries,
  putRows,
} from "@todoke/testing/fill";
import { buildPage } from "@todoke/tools/build-page";
import { chromium } from "playwright-core";
import { findChromium, noBrowser } from "./chromium.ts";

// `npm run page-times`: fills a local system and prints how long each page takes to show its data.

const usage = `Fills a local system, and prints how long each page of the dashboard takes to show its data in Chromium.

  npm run page-times

  --events N      events, with as many dead letters and half as many retrying events: 2000, 3000 … 30000 (default 20000)
  --help          print this text
`;

/** Exits for `--help`, and for a flag that it does not accept. */
function readEventCount(): number {
  try {
    const { values } = parseArgs({
      options: { events: { type: "string", default: "20000" }, help: { type: "boolean" } },
    });
    if (values.help) {
      process.stdout.write(usage);
      process.exit(0);
    }
    // With fewer, the ids that the pages look up are missing. With more, the ids of dead letters
    // reach those of the retrying events.
    const count = Number(values.events);
    if (count % 1_000 === 0 && count >= 2_000 && count <= 30_000) return count;
    throw new Error(`--events takes whole thousands from 2000 to 30000, not "${values.events}"`);
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`);
    process.exit(2);
  }
}

const ROWS = readEventCount();
const RETRYING = ROWS / 2;
/** Each has a day of counters. */
const TYPES = 20;
const LOADS = 3;
const GOAL_MILLISECONDS = 1_000;

const print = (line: string) => process.stdout.write(`${line}\n`);

const executablePath = await findChromium();
if (executablePath === undefined) {
  process.stderr.write(`${noBrowser(process.env)}\n`);
  process.exit(2);
}

await using running = new AsyncDisposableStack();
const built = await buildPage(resolve(".todoke/dashboard-tested"));
const { system, web, stop } = await startWhole({
  page: Promise.resolve(built),
  sweepIntervalSeconds: 60,
});
running.defer(stop);

print(`Writing ${ROWS} events and ${ROWS} dead letters …`);
const numbers = Array.from({ length: ROWS }, (_, index) => index);
// These come before the sweeper's first run, which folds them. Later runs do not look so far back.
const types = numbers.slice(0, TYPES).map((index) => `type.${index}`);
for (let hoursAgo = 1; hoursAgo <= 24; hoursAgo++) {
  await putCounters(system.clients.dynamodb, Date.now() - hoursAgo * 3_600_000, types, 100);
}
await system.sweeper.run();
const customerOf = (index: number) => `K-${1_000 + (index % 500)}`;
const fields = ["currency", "freight", "lines", "customerId", "shipTo"];
const events = numbers.map((index) =>
  buildSentRow(String(10_000 + index), customerOf(index), Date.now() - (ROWS - index) * 1_000),
);
const failures = numbers.map((index) => ({
  ...buildFailure(String(50_000 + index), customerOf(index)),
  detail: `${fields[index % fields.length]}: Invalid input`,
}));
await putRows(system.clients.dynamodb, "ProcessedEvents", events);
await putFailures(system.clients.dynamodb, failures);
const job = await fetch(`${web.url}/api/v1/jobs`, {
  method: "POST",
  headers: { "content-type": "application/json" },
  body: JSON.stringify({
    action: "event.republish",
    events: { event_ids: ["10001"] },
    force: true,
    reason: "Page times",
  }),
});
const jobId = String(Object(await job.json()).id);

/** A page is useful when it shows `useful`. Some go on reading until they show `complete`. */
type Timed = readonly [name: string, path: string, useful: RegExp, complete?: RegExp];

const format = (count: number): string => count.toLocaleString("en");
const allDeadLetters = new RegExp(`Dead letters +${format(ROWS)}`);
const allEvents = new RegExp(`${format(ROWS)} events`);
const newestEvent = new RegExp(String(10_000 + ROWS - 1));
/** The size of a group, and then one of the newest thousand ids. */
const groupsAndList = new RegExp(`${format(ROWS / fields.length)}.*${49 + ROWS / 1_000}\\d{3}`);

const pages: readonly Timed[] = [
  ["Overview", "/", allDeadLetters],
  ["Events", "/events", newestEvent, allEvents],
  ["Events of one type", "/events?event_type=order.placed", newestEvent, allEvents],
  ["Event", "/events/10532", /Sent by consumer/],
  ["Dead letters: groups and list", "/dead-letters", groupsAndList],
  ["Dead letter", `/dead-letters/${failures[0]?.id}`, /K-1000/],
  ["Search: event id", "/search?text=10532", /Sent by consumer/],
  ["Search: order 10532", "/search?text=order+10532", /in total/, /their whole id/],
  ["Search: dead letter's id", "/search?text=50532", /in total/, /their whole id/],
  ["Search: customer's number", "/search?text=K-1234", /in total/, /their whole id/],
  ["Types", "/types", new RegExp(`${format(ROWS)}.*type\\.19`)],
  ["Subscribers", "/subscribers", /Waiting|no subscribers/],
  ["Sweeper", "/sweeper", /Started|No runs yet/],
  ["Activity", "/activity", /Page times/],
  ["Job", `/jobs/${jobId}`, /10001/],
  ["System", "/system", /No TTL on pending rows/],
  ["Sandbox", "/sandbox", allDeadLetters],
];

/** Their first load finds the cache empty. The later ones use the rows that it has read. */
const FILL_CACHE = ["With retries: Overview", "With retries: Retrying"];
const CACHE_SECONDS = 60;

const pagesWithRetries: readonly Timed[] = [
  ["With retries: Overview", "/", allDeadLetters],
  ["With retries: Retrying", "/retrying", new RegExp(`${format(RETRYING)} events.*80000`)],
  [
    "With retries: one reason",
    "/retrying?reason=not_yet",
    new RegExp(`${format(RETRYING / 2)} events.*80001`),
  ],
  ["With retries: Types", "/types", new RegExp(format(ROWS) + format(RETRYING))],
  ["With retries: Event", "/events/80532", /not recorded yet/],
  ["With retries: search for an id", "/search?text=80532", /in total.*80532/],
  ["With retries: search for a part of an id", "/search?text=8053", /in total.*80532/],
];

const lastTimer = `invoice/K-${ROWS - 1}`;

/** They count for an hour, although no attempt renews them. */
async function putRetrying(): Promise<void> {
  // The overview reads no rows while the queue is empty.
  const delayed = { QueueUrl: system.messaging.events.url, MessageBody: "{}", DelaySeconds: 900 };
  await system.clients.sqs.send(new SendMessageCommand(delayed));
  const expires_at = new Date(Date.now() + 3_600_000).toISOString();
  const waits = { reason: "not_yet", waits_for: "The invoice does not exist" } as const;
  const retries = Array.from({ length: RETRYING }, (_, index) =>
    buildRetry(
      String(80_000 + index),
      { expires_at, ...(index % 2 === 1 && waits) },
      { at: Date.now() - (RETRYING - index) * 10 },
    ),
  );
  return putRetries(system.clients.dynamodb, retries);
}

const pagesWithTimers: readonly Timed[] = [
  ["With timers: Sweeper", "/sweeper", /invoice\/K-0/],
  ["With timers: one type", "/sweeper?type=invoice.due", /invoice\/K-0/],
  ["With timers: a rare type", "/sweeper?type=trial.ended", /invoice\/K-999/],
  ["With timers: an id's beginning", `/sweeper?id_prefix=${lastTimer}`, /End of list/],
  ["With timers: the page of an id", `/events/${encodeURIComponent(lastTimer)}`, /Scheduled/],
  ["With timers: search", `/search?text=K-${ROWS - 1}`, /Scheduled/],
];

/** One in a thousand has the rare type. */
async function putTimers(): Promise<void> {
  const items = numbers.map((index) => {
    const eventId = `invoice/K-${index}`;
    const eventType = index % 1_000 === 999 ? "trial.ended" : "invoice.due";
    const dueAt = new Date(Date.now() + 86_400_000 + index * 60_000).toISOString();
    const body = JSON.stringify({ type: eventType, data: { customer: `K-${index}` } });
    const setBy = { event_id: `started/K-${index}`, event_type: "plan.started" };
    return toTimerItem({ eventId, eventType, dueAt, body, group: eventId }, setBy);
  });
  await putRows(system.clients.dynamodb, "ProcessedEvents", items);
}

const browser = await chromium.launch({ executablePath });
running.defer(() => browser.close());

/** Milliseconds from the start of navigation, with an empty cache, until each text is rendered. */
async function load(path: string, texts: readonly RegExp[]): Promise<number[]> {
  const page = await browser.newPage({ locale: "en", bypassCSP: true });
  await page.goto(web.url + path, { waitUntil: "commit" });
  const times: number[] = [];
  for (const text of texts) {
    const shown = `${text}.test(document.querySelector("main")?.textContent) && performance.now()`;
    const time = await page.waitForFunction(shown, undefined, { polling: 20, timeout: 120_000 });
    times.push(Number(await time.jsonValue()));
  }
  await page.close();
  return times;
}

print(`Median of ${LOADS} loads in milliseconds, on ${cpus().length} × ${cpus()[0]?.model}\n`);
print("| page | useful | complete |\n| --- | ---: | ---: |");
const slow: string[] = [];
async function measure([name, path, useful, complete]: Timed): Promise<void> {
  if (FILL_CACHE.includes(name)) {
    system.moveClock(CACHE_SECONDS);
    // The moved clock has skipped a run.
    await system.sweeper.run();
  }
  const loads: number[][] = [];
  while (loads.length < LOADS)
    loads.push(await load(path, complete ? [useful, complete] : [useful]));
  const median = (column: number) =>
    Math.round(
      loads.map((times) => times[column] ?? 0).toSorted((a, b) => a - b)[Math.floor(LOADS / 2)] ??
        0,
    );
  print(`| ${name} | ${median(0)} | ${complete ? median(1) : ""} |`);
  if (FILL_CACHE.includes(name))
    print(`| ${name}, first load | ${Math.round(loads[0]?.[0] ?? 0)} |  |`);
  if (median(0) > GOAL_MILLISECONDS) slow.push(name);
}
for (const page of pages) await measure(page);
await putRetrying();
for (const page of pagesWithRetries) await measure(page);
await putTimers();
for (const page of pagesWithTimers) await measure(page);
print(
  slow.length === 0
    ? "\nEvery median is within one second."
    : `\nSlower than one second: ${slow.join(", ")}`,
);
process.exitCode = slow.length === 0 ? 0 : 1;
