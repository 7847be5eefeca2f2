// Delivers messages to the real consumer until its queue is empty, with faults in the first deliveries.
import { randomUUID } from "node:crypto";
import { RetryAfter } from "@todoke/core";
import type { BatchResult } from "@todoke/core/consumer/result";
import { isTimerKey } from "@todoke/core/inbox/timer";
import { type Stamp, withStamp } from "@todoke/core/messages/stamp";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { now } from "@todoke/testing/domain";
import { createQueueRecord } from "@todoke/testing/queue-record";
import type { Row } from "@todoke/testing/world";
import type pg from "pg";
import { expect } from "vitest";
import { database } from "../../src/pg.ts";
import { createSenderTransaction } from "../../src/sender.ts";
import type { SqlWorld } from "../world.ts";
import { type Faults, injectFaults, type Transaction, withSqlFault } from "./faults.ts";
import type { Event, State } from "./model.ts";
import { DAY_MILLISECONDS, DAY_ZERO, purses } from "./purses.ts";

export interface Message {
  /** Several events are sent as an array. */
  readonly events: readonly Event[];
  /** Set on FIFO. */
  readonly group?: string;
  /** Set if it was sent with `tx`: how that transaction has ended, or that it committed in another table. */
  readonly sentIn?: "commit" | "rollback" | "other table" | undefined;
  /** Its place in its chain. */
  readonly depth?: number | undefined;
  /** Set if a timer has sent it. */
  readonly dueDay?: number | undefined;
}

export interface Run {
  readonly messages: readonly Message[];
  readonly batchSize: number;
  readonly faults: readonly Faults[];
}

export type Observed = Omit<State, "receipts" | "dueDays">;

// A refused event can be loaded five times. Its dead letter takes six calls.
const LOADS_PER_EVENT = 5;
const CALLS_PER_EVENT = 20;
/** So a wait of an hour ends with its third try. */
const PAUSE_SECONDS = 1_800;

export type OnTransaction = (transaction: Transaction) => void;

export async function deliverAll(
  world: SqlWorld,
  pool: pg.Pool,
  run: Run,
  onTransaction?: OnTransaction,
): Promise<Observed> {
  await clear(world);
  const stamps: (Stamp | undefined)[] = [];
  for (const { sentIn } of run.messages) stamps.push(sentIn && (await stampOf(sentIn, pool)));
  let queue = run.messages.map((message, index) => ({
    ...message,
    id: `m${index}`,
    stamp: stamps[index],
    receives: 0,
  }));
  let time = now;
  const hidden = new Set<string>();
  const dueTimes = new Map<string, number>();
  const inboxAfterEachBatch: (readonly Row[])[] = [];
  for (let delivery = 0; queue.length > 0; delivery++) {
    expect(delivery, "deliveries").toBeLessThan(60);
    const batch = queue
      .slice(0, run.batchSize)
      .map((one) => ({ ...one, receives: one.receives + 1 }));
    // A pause passes before a message returns. The milliseconds tell the deliveries apart.
    if (batch.some(({ id }) => hidden.has(id))) {
      time += PAUSE_SECONDS * 1_000;
      hidden.clear();
    }
    for (const { id } of batch) hidden.add(id);
    const failedIds = await deliver(
      world,
      pool,
      batch,
      time + delivery,
      run.faults[delivery] ?? {},
      dueTimes,
      onTransaction,
    );
    inboxAfterEachBatch.push(await world.aws.rows.all("ProcessedEvents"));
    const failed = batch.filter(({ id }) => failedIds.includes(id));
    const rest = queue.slice(batch.length);
    queue = batch[0]?.group ? [...failed, ...rest] : [...rest, ...failed];
  }
  const observed = await observe(world);
  for (const inbox of inboxAfterEachBatch) checkTimersSoFar(inbox, observed.timers);
  return observed;
}

/**
 * The property compares the final timers with the model. After each batch, whatever its faults, the
 * inbox must have exactly those of them whose events are recorded by then.
 */
function checkTimersSoFar(inbox: readonly Row[], finalTimers: State["timers"]): void {
  const isRecorded = (timer: string) =>
    inbox.some(({ event_id }) => timer.startsWith(`${event_id} `));
  expect(listTimers(inbox), "timers after a batch").toEqual(finalTimers.filter(isRecorded));
}

function listTimers(inbox: readonly Row[]): string[] {
  const timers = inbox.filter(({ event_id }) => isTimerKey(String(event_id)));
  const lines = timers.map(({ caused_by, body, due_at }) => {
    const day = (Date.parse(String(due_at)) - DAY_ZERO) / DAY_MILLISECONDS;
    return `${JSON.parse(String(caused_by)).event_id} ${JSON.parse(String(body)).data.id} ${day}`;
  });
  return lines.sort();
}

async function stampOf(sentIn: Message["sentIn"], pool: pg.Pool): Promise<Stamp> {
  const key = randomUUID();
  const client = await pool.connect();
  await client.query("begin");
  if (sentIn === "other table")
    await client.query(
      "create temporary table todoke_receipts (like todoke_receipts including all) on commit drop",
    );
  const origin = await createSenderTransaction(client).insertStamp(key, "");
  await client.query(sentIn === "rollback" ? "rollback" : "commit");
  client.release();
  return { key, origin };
}

/** @returns the ids of the messages that stay in the queue */
async function deliver(
  { aws, relay }: SqlWorld,
  pool: pg.Pool,
  batch: readonly (Message & {
    readonly id: string;
    readonly stamp: Stamp | undefined;
    readonly receives: number;
  })[],
  time: number,
  faults: Faults,
  /** By message and event: the end of each delay whose retry row could be written. */
  dueTimes: Map<string, number>,
  onTransaction: OnTransaction | undefined,
): Promise<readonly string[]> {
  const used = { loads: 0, sleep: 0 };
  const recordedIds = new Set<unknown>();
  const loadedDuplicates: string[] = [];
  const wrongAttempts: string[] = [];
  const earlyLoads: string[] = [];
  const onLoad = (eventId: string, attempt?: number) => {
    used.loads += 1;
    if (recordedIds.has(eventId)) loadedDuplicates.push(eventId);
    const carriers = batch.filter(({ events }) => events.some(({ id }) => id === eventId));
    if (!carriers.some(({ receives }) => receives === attempt)) wrongAttempts.push(eventId);
    if (carriers.every(({ id }) => time < (dueTimes.get(`${id} ${eventId}`) ?? 0)))
      earlyLoads.push(eventId);
    const seconds = faults.retryAfter?.[eventId];
    if (seconds !== undefined) throw new RetryAfter(seconds);
  };
  const calls = injectFaults(faults, (items) => {
    for (const { Put } of items)
      if (Put?.TableName === "ProcessedEvents") recordedIds.add(Put.Item?.event_id?.S);
  });
  const consumer = wireConsumer(
    wirePublishing({
      ...aws.host,
      dynamodb: calls.through(aws.host.dynamodb),
      sns: calls.through(aws.host.sns),
      sqs: calls.through(aws.host.sqs),
      registry: purses(pool, onLoad),
      database: database(pool),
      retryPolicy: { isQuick: true, pauseSeconds: PAUSE_SECONDS, maxAttempts: 1_000 },
      clock: () => time,
      async sleep(milliseconds: number) {
        used.sleep += milliseconds;
      },
    }),
  );
  const records = batch.map(({ events, id, receives, group, stamp, depth, dueDay }) => {
    const bodies = events.map(({ type, ...data }) => ({ type, data }));
    // Each copy and each delivery has another trace and another cause. Neither may change a result.
    const cause = { event_id: randomUUID(), event_type: "cause" };
    const due_at = dueDay && new Date(DAY_ZERO + dueDay * DAY_MILLISECONDS);
    const attributes = {
      traceparent: `00-${randomUUID().replaceAll("-", "")}-b7ad6b7169203331-01`,
      todoke_caused_by: JSON.stringify({ ...cause, depth, due_at }),
    };
    const options = {
      messageId: id,
      receiveCount: receives,
      attributes,
      ...(group && { groupId: group }),
    };
    const body = JSON.stringify(bodies.length === 1 ? bodies[0] : bodies);
    return createQueueRecord(stamp ? withStamp(body, stamp) : body, options);
  });

  // Each call takes some of the time, so that a loop without an end fails the bounds below.
  const timeLeft = () => 30_000 - used.sleep - 50 * calls.count();
  const result = await withSqlFault(faults, relay, pool, () => consumer.process(records, timeLeft));
  for (const transaction of calls.transactions) onTransaction?.(transaction);

  const eventCount = batch.flatMap(({ events }) => events).length;
  expect(loadedDuplicates, "events that were loaded after a copy was recorded").toEqual([]);
  expect(wrongAttempts, "events whose attempt is not their receive count").toEqual([]);
  expect(earlyLoads, "events that were loaded before their delay had ended").toEqual([]);
  expect(used.loads, "loads").toBeLessThanOrEqual(LOADS_PER_EVENT * eventCount);
  expect(calls.count(), "calls").toBeLessThanOrEqual(CALLS_PER_EVENT * eventCount);
  const hasFaults =
    Object.keys(faults.calls ?? {}).length > 0 ||
    faults.down?.length ||
    faults.transactions?.some(Boolean);
  if (!hasFaults) await checkRetryRows(aws, batch, result, time);
  const savedRows = (await aws.rows.all("Ops")).filter(
    ({ last_at }) => Date.parse(`${last_at}`) === time,
  );
  for (const { messageId, eventId = "", thrown } of result.events) {
    if (!(thrown?.error instanceof RetryAfter)) continue;
    // Each copy of an event in one message has its own delay.
    const copies = result.events.filter(
      (one) => one.messageId === messageId && one.eventId === eventId,
    );
    const isSaved = savedRows.some(
      (row) => row.message_id === messageId && row.event_id === eventId,
    );
    if (isSaved && copies.length === 1)
      dueTimes.set(`${messageId} ${eventId}`, time + (faults.retryAfter?.[eventId] ?? 0) * 1_000);
  }
  return calls.hasCrashed() ? batch.map(({ id }) => id) : result.failedMessageIds;
}

/** Each event that has failed or waits has a row from this delivery, and a finished message has none. */
async function checkRetryRows(
  { rows }: SqlWorld["aws"],
  batch: readonly (Message & { readonly id: string })[],
  { events, failedMessageIds }: BatchResult,
  time: number,
): Promise<void> {
  const all = (await rows.all("Ops")).filter(({ kind }) => /^retry/.test(`${kind}`));
  const written = all
    .filter(({ last_at }) => Date.parse(`${last_at}`) === time)
    .filter(({ reason }) => reason !== "behind_a_failure")
    .map(({ message_id, event_id, reason }) => `${message_id} ${event_id} ${reason}`);
  const retrying = events.flatMap(({ messageId, eventId, outcome }) =>
    outcome.kind === "given-back" && outcome.why !== "behind_a_failure"
      ? `${messageId} ${eventId} ${outcome.why === "delayed" ? "load_failed" : outcome.why}`
      : [],
  );
  expect(written.sort(), "retry rows").toEqual(retrying.sort());
  // The row of an array's event stays until it expires if a copy has finished that event.
  const finished = batch.filter(
    ({ id, events }) => events.length === 1 && !failedMessageIds.includes(id),
  );
  const left = all.filter(({ message_id }) => finished.some(({ id }) => id === message_id));
  expect(left, "retry rows of finished messages").toEqual([]);
}

export async function clear({ aws, postgres }: SqlWorld): Promise<void> {
  await aws.reset();
  await aws.rows.clear("ProcessedEvents", "Ops", "TodokeDeadLetters");
  for (const { order_id } of await aws.rows.all("Orders"))
    await aws.rows.delete("Orders", { order_id });
  await postgres.query(
    "delete from purses; delete from times; delete from todoke_receipts; delete from todoke_notifications",
  );
}

export async function observe({ aws, postgres }: SqlWorld): Promise<Observed> {
  const items = await aws.rows.all("Orders");
  const sqlRows = await postgres.query("select 'sql/' || name as order_id, coins from purses");
  const asked = aws.asked.map(({ message }) => JSON.parse(message));
  const inbox = await aws.rows.all("ProcessedEvents");
  for (const { attributes } of aws.asked) {
    const { notification } = Object(inbox.find(({ event_id }) => event_id === attributes.event_id));
    expect(attributes.traceparent, "the trace of a copy").toBe(notification.attributes.traceparent);
    expect(attributes.todoke_depth, "the depth").toMatch(/^(2|16)$/);
    expect(attributes.todoke_depth, "the depth of a copy").toBe(
      notification.attributes.todoke_depth,
    );
  }
  // On a standard queue, the sweeper would publish these.
  const pending = inbox
    .filter(({ status }) => status === "pending")
    .map(({ notification }) => JSON.parse(Object(notification).body));
  const timers = inbox.filter(({ event_id }) => isTimerKey(String(event_id)));
  const withTimes = [
    ...asked,
    ...pending,
    ...timers.map(({ caused_by, body }) => ({
      ...JSON.parse(String(caused_by)),
      ...JSON.parse(String(body)).data,
    })),
  ].filter(({ at }) => at !== undefined);
  const times = await postgres.query("select id, at from times");
  for (const { event_id: id, at } of withTimes)
    expect(times, "the time of a row, its timer and its notification").toContainEqual({ id, at });
  const published = [...asked, ...pending].map(({ event_id, result }) => `${event_id} ${result}`);
  return {
    rows: Object.fromEntries([...items, ...sqlRows].map((row) => [row.order_id, row.coins])),
    notifications: [...new Set(published)],
    deadLetters: (await aws.rows.all("TodokeDeadLetters"))
      .filter(({ sk, status }) => sk === "row" && status !== "discarded")
      .map(({ event_id, reason }) => `${event_id} ${reason}`),
    timers: listTimers(inbox),
  };
}
