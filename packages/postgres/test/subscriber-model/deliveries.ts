// Delivers notifications to a real subscriber, and its follow-ups to the real consumer, until both queues
// are empty. Then a deploy fixes the handler, and all notifications are replayed. Last, a job tries to
// reopen their receipts.
import { randomUUID } from "node:crypto";
import type { SQSClient } from "@aws-sdk/client-sqs";
import { errorText, RetryAfter } from "@todoke/core/base/errors";
import { readLabel } from "@todoke/core/messages/attributes";
import { type QueueRecord, receiveCount } from "@todoke/core/messages/message";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { sendEvents } from "@todoke/core/sending/send";
import { createEndOfBatch, handleInGroups } from "@todoke/core/subscriber/batch";
import type { Handled } from "@todoke/core/subscriber/dispatch";
import { moveToUndelivered } from "@todoke/core/subscriber/give-up";
import { reopenReceipt } from "@todoke/core/subscriber/reopen";
import {
  handleNotification,
  readNotification,
  type Subscriber,
} from "@todoke/core/subscriber/subscriber";
import { wireConsumer } from "@todoke/core/wiring/consumer";
import { wirePublishing } from "@todoke/core/wiring/publishing";
import { now } from "@todoke/testing/domain";
import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import type pg from "pg";
import { expect } from "vitest";
import { clear, type Observed as OfConsumer, observe } from "../model/deliveries.ts";
import { type Faults, injectFaults, withSqlFault } from "../model/faults.ts";
import { purses } from "../model/purses.ts";
import type { SqlWorld } from "../world.ts";
import { handle, type Outside } from "./handler.ts";
import {
  type Call,
  callsStep,
  fixed,
  isSql,
  keyOf,
  type Notification,
  type State,
} from "./model.ts";
import { clientOf, createQueue } from "./queues.ts";
import { createRace } from "./race.ts";

/** What goes wrong in one delivery to the subscriber. */
/** So the delivery of the next turn is early. */
const DELAY_SECONDS = 300;

export interface Turn {
  readonly faults?: Faults;
  /** The handler's mail fails for these ids. */
  readonly noMail?: readonly string[];
}

export interface Run {
  readonly isFifo: boolean;
  /** The jars at the start. */
  readonly rows?: State["rows"];
  /** A notification that is here twice has a copy. On FIFO, all have one message group. */
  readonly notifications: readonly Notification[];
  /** By id, for a story whose handler the model does not describe. */
  readonly handlers?: Readonly<Record<string, typeof handle>>;
  readonly batchSize: number;
  /** The first turns, before and after the deploy. The later ones have no faults. */
  readonly turns: readonly [readonly Turn[], readonly Turn[]];
  /** The consumer gets a batch after so many turns. Until then, the copies of several attempts gather. */
  readonly consumerEvery: number;
  /** Of its first batches. */
  readonly consumerFaults: readonly Faults[];
  /** The order of a standard queue. It is repeated as often as needed. */
  readonly ranks: readonly number[];
}

export interface Observed {
  readonly beforeDeploy: State;
  /** `undelivered` has only the messages of the replay. */
  readonly afterReplay: State;
  readonly consumer: OfConsumer;
  /** What has happened in this run. */
  readonly features: ReadonlySet<string>;
}

/** Tries in turns without faults, before SQS moves a message to the undelivered queue. */
const TRIES = 2;

type System = ReturnType<typeof createSystem>;

function createSystem(world: SqlWorld, pool: pg.Pool, run: Run) {
  let draws = 0;
  return {
    ...world,
    pool,
    run,
    notifications: createQueue("notifications", run.isFifo),
    events: createQueue("events", run.isFifo),
    undelivered: createQueue("undelivered", run.isFifo),
    random: () => run.ranks[draws++ % run.ranks.length] ?? 0,
    time: { now },
    race: createRace(),
    consumerFaults: run.consumerFaults.values(),
    /** By event id. */
    labels: new Map<string, string>(),
    /** By event id: the end of each delay that was asked for in a turn without a fault of DynamoDB. */
    dueTimes: new Map<string, number>(),
    sent: new Set<string>(),
    /** The first refusal of each follow-up. */
    refusedIn: new Map<string, { readonly messageId: string; readonly at: number }>(),
    features: new Set<string>(),
  };
}

export async function deliverAll(world: SqlWorld, pool: pg.Pool, run: Run): Promise<Observed> {
  const { rows } = world.aws;
  await clear(world);
  await world.postgres.query("delete from jars");
  for (const { jar } of await rows.all("Jars")) await rows.delete("Jars", { jar });
  for (const { event_id } of await rows.all("Inbox")) await rows.delete("Inbox", { event_id });
  for (const [jar, coins] of Object.entries(run.rows ?? {})) {
    if (jar.startsWith("sql/"))
      await world.postgres.query("insert into jars values ($1, $2)", [
        jar.replace("sql/", ""),
        coins,
      ]);
    else await rows.put("Jars", { jar, coins });
  }

  const system = createSystem(world, pool, run);
  const beforeDeploy = await runUntilEmpty(system, run.notifications, run.turns[0]);
  const replayed = [...new Set(run.notifications)].map(fixed);
  const afterReplay = await runUntilEmpty(system, replayed, run.turns[1]);
  await expectNoRerun(system, replayed.filter(callsStep));
  return { beforeDeploy, afterReplay, consumer: await observe(world), features: system.features };
}

async function expectNoRerun({ aws, time, features }: System, some: readonly Notification[]) {
  const inbox = { ...aws.host, tableName: "Inbox" };
  const rerun = { jobId: "job", handledBy: time.now, at: time.now };
  const options = { abortSignal: AbortSignal.timeout(30_000) };
  const answers = await Promise.all(
    some.map(({ id }) => reopenReceipt(inbox, `jars/${id}`, rerun, options)),
  );
  expect(answers, "running again").not.toContain("waiting");
  for (const answer of answers) features.add(answer);
}

async function runUntilEmpty(
  system: System,
  published: readonly Notification[],
  turns: readonly Turn[],
): Promise<State> {
  const { notifications, events, undelivered, time } = system;
  for (const one of published) notifications.add(toMessage(one));
  /** By message id. */
  const tries = new Map<string, number>();
  const moved = new Map<string, string>();
  for (let index = 0; notifications.records().length + events.records().length > 0; index++) {
    expect(index, "turns").toBeLessThan(150);
    // Each claim has expired by then.
    time.now += 200_000;
    const turn = turns[index];
    for (const { record, notification, outcome } of await deliverToSubscriber(system, turn ?? {})) {
      if (turn || outcome.kind !== "given-back") continue;
      expect(outcome.why, `an outage without a fault: ${outcome.error}`).not.toBe("unavailable");
      if (["claimed", "behind_a_failure", "delayed"].includes(outcome.why)) continue;
      tries.set(record.messageId, (tries.get(record.messageId) ?? 0) + 1);
      if (tries.get(record.messageId) !== TRIES) continue;
      moved.set(record.messageId, `${notification?.eventId} ${outcome.why}`);
      notifications.delete(record.messageId);
    }
    if ((index + 1) % system.run.consumerEvery === 0) await deliverToConsumer(system);
  }
  // The sweeper makes one row of all copies that name the same message.
  const givenUp = new Map<unknown, string>();
  for (const { messageId, body, messageAttributes } of undelivered.records()) {
    const source = readLabel(messageAttributes)?.source_message_id;
    givenUp.set(source, `${readNotification(body, {})?.eventId} given_up`);
    undelivered.delete(messageId);
  }
  return {
    ...(await observeSubscriber(system)),
    undelivered: [...moved.values(), ...givenUp.values()],
  };
}

/** SNS and a replay both send this envelope. The body tells the handler what to do. */
function toMessage(notification: Notification) {
  const attributes = {
    event_id: { Value: notification.id },
    event_type: { Value: "ordered" },
    traceparent: { Value: "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01" },
  };
  return {
    body: wrapInSnsEnvelope(JSON.stringify(notification), attributes),
    messageAttributes: {},
  };
}

export function createSubscriber(
  host: Pick<Subscriber, "dynamodb" | "clock">,
  events: { readonly sqs: SQSClient; readonly queueUrl: string },
): Subscriber {
  const inbox = { ...host, tableName: "Inbox", sleep: async () => {}, random: Math.random };
  return {
    ...inbox,
    name: "jars",
    recorder: withSql(createRecorder(inbox), { ...inbox, component: "subscribers", claimed: true }),
    sendEvents: (some, timeLeft) => sendEvents(some, timeLeft, { ...inbox, ...events }),
  };
}

async function deliverToSubscriber(
  system: System,
  turn: Turn,
): Promise<(Handled & { record: QueueRecord })[]> {
  const { aws, relay, pool, notifications, events, undelivered, time, features } = system;
  const records = notifications.receive(system.run.batchSize, system.random);
  const { faults = {}, noMail = [] } = turn;
  const calls = injectFaults(faults);
  const sqs = calls.through(clientOf(events, undelivered));
  const subscriber = createSubscriber(
    { dynamodb: calls.through(aws.host.dynamodb), clock: () => time.now },
    { sqs, queueUrl: events.url },
  );
  const timeLeft = () => 30_000 - 50 * calls.count();
  const deliveries = records.map((record) => ({
    record,
    notification: readNotification(record.body, {}),
  }));
  const mistakes: string[] = [];

  const handled = await withSqlFault(faults, relay, pool, () =>
    handleInGroups(deliveries, timeLeft, ({ record, notification }) =>
      system.race.run(() =>
        handleNotification(
          notification ?? expect.unreachable(),
          ({ eventId, body }, context) => {
            if (context.attempt !== receiveCount(record))
              mistakes.push(`${eventId} has a wrong attempt`);
            if (time.now < (system.dueTimes.get(eventId) ?? 0))
              mistakes.push(`${eventId} is handled before its delay has ended`);
            // toMessage() has made this body.
            return (system.run.handlers?.[eventId] ?? handle)(
              body as Notification,
              context,
              outsideOf(eventId, system, noMail, mistakes),
            );
          },
          timeLeft,
          subscriber,
          {
            messageId: record.messageId,
            attempt: receiveCount(record),
            delaying: { mode: "waits", check: async () => undefined },
            moveToUndelivered: (error) => moveToUndelivered(record, error, timeLeft, sqs),
          },
        ),
      ),
    ),
  );
  const failed = createEndOfBatch(handled, time.now).failed.map(({ messageId }) => messageId);
  for (const { messageId } of records)
    if (!calls.hasCrashed() && !failed.includes(messageId)) notifications.delete(messageId);
  for (const { body } of events.records()) system.sent.add(JSON.parse(body).data.id);

  expect(mistakes).toEqual([]);
  const hasFaults = calls.injected.size > 0 || Boolean(faults.down?.length);
  for (const { notification, outcome } of handled) {
    if (notification && outcome.thrown?.error instanceof RetryAfter && !hasFaults)
      system.dueTimes.set(notification.eventId, time.now + DELAY_SECONDS * 1_000);
    features.add("why" in outcome ? outcome.why : outcome.kind);
    const forOnError = outcome.thrown ? errorText(outcome.thrown.error) : "";
    expect(forOnError, "what onError gets").not.toContain("ReceiptNotWritten");
    if ("why" in outcome && outcome.why === "handler_failed")
      expect(forOnError, "an outage is blamed on the handler").not.toMatch(
        /call failed|answer was lost|connection/,
      );
  }
  for (const fault of calls.injected) features.add(fault);
  return handled;
}

/** @param mistakes a failed `expect` would only be an error of the handler */
function outsideOf(
  id: string,
  { aws, pool, labels, features, race }: System,
  noMail: readonly string[],
  mistakes: string[],
): Outside {
  const databaseOf = (call: Call) => (isSql(call) ? "Postgres" : "DynamoDB");
  let first: Call | undefined;
  let hasRival = false;
  return {
    pool,
    async beforeFallback(fallback) {
      if (first) features.add(`a fallback from ${databaseOf(first)} to ${databaseOf(fallback)}`);
      hasRival = await race.waitForOthers(keyOf(fallback));
    },
    onRefusal(call) {
      features.add(`${call.onError} after a refused ${first ? "fallback" : "write"}`);
      // The row was missing for the first call, and exists for the second.
      if (
        hasRival &&
        first &&
        /topUp/i.test(first.write) &&
        /open/i.test(call.write) &&
        keyOf(first) === keyOf(call)
      )
        features.add(`a lost race in ${databaseOf(call)}`);
      first ??= call;
    },
    onReturnedOnce: () => void features.add("a handler that returns once"),
    buy() {
      if (labels.has(id)) mistakes.push(`${id} has paid again after its result was stored`);
      return randomUUID();
    },
    useLabel(label) {
      if (labels.has(id)) features.add("a remembered result");
      if ((labels.get(id) ?? label) !== label) mistakes.push(`${id} has got a second result`);
      labels.set(id, label);
    },
    hasJar: async (jar) => (await aws.rows.get("Jars", { jar })) !== undefined,
    mail() {
      if (!noMail.includes(id)) return;
      // `RetryAfter` changes only the time of the next attempt, so the model needs no rule for it.
      if (Number(id) % 2 === 0) throw new Error("The mail service answered 503");
      features.add("RetryAfter");
      throw new RetryAfter(DELAY_SECONDS);
    },
  };
}

async function deliverToConsumer(system: System): Promise<void> {
  const { aws, pool, events, time, features, refusedIn } = system;
  const records = events.receive(10, system.random);
  if (records.length === 0) return;
  const calls = injectFaults(system.consumerFaults.next().value ?? {});
  const consumer = wireConsumer(
    wirePublishing({
      ...aws.host,
      dynamodb: calls.through(aws.host.dynamodb),
      sns: calls.through(aws.host.sns),
      sqs: calls.through(aws.host.sqs),
      registry: purses(pool, () => {}),
      clock: () => time.now,
    }),
  );
  const result = await consumer.process(records, () => 30_000 - 50 * calls.count());
  for (const { messageId } of records)
    if (!calls.hasCrashed() && !result.failedMessageIds.includes(messageId))
      events.delete(messageId);

  if (calls.injected.size > 0) features.add("a fault in the consumer");
  for (const { eventId = "", messageId, outcome } of result.events)
    if (outcome.kind === "dead-lettered" && !refusedIn.has(eventId))
      refusedIn.set(eventId, { messageId, at: time.now });
  for (const { eventId = "", messageId } of result.events) {
    const first = refusedIn.get(eventId);
    if (first === undefined || first.messageId === messageId) continue;
    features.add(
      `a copy of a refused follow-up in ${first.at === time.now ? "its" : "a later"} batch`,
    );
  }
}

async function observeSubscriber({ aws, postgres, labels, sent }: System) {
  const items = await aws.rows.all("Jars");
  const sqlRows = await postgres.query("select 'sql/' || name as jar, coins from jars");
  const done = (await aws.rows.all("Inbox")).filter(({ done_at }) => done_at !== undefined);
  expect(
    done.filter((item) => "remembered" in item),
    "results beside a receipt",
  ).toEqual([]);
  return {
    rows: Object.fromEntries([...items, ...sqlRows].map(({ jar, coins }) => [jar, coins])),
    receipts: done.map(({ event_id }) => String(event_id).replace("jars/", "")),
    bought: [...labels.keys()],
    sent: [...sent],
  };
}
