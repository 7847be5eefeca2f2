// The consumer of a trial. It prepares messages as the real one does, and records one event after
// another in the trial's tables. It publishes nothing, and stores no dead letter.
import { randomUUID } from "node:crypto";
import { errorName } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import { type Clock, sleep, type TimeLeft } from "@todoke/core/base/time";
import type { ReceivedEvent, Unloaded } from "@todoke/core/consumer/content";
import { toEntry } from "@todoke/core/consumer/entry";
import { type LoopContext, recordAll } from "@todoke/core/consumer/loop";
import { checkStartedWork } from "@todoke/core/consumer/outside-writes";
import { prepare } from "@todoke/core/consumer/prepare";
import { checkTopicLimit } from "@todoke/core/consumer/topic-limit";
import type { Registry } from "@todoke/core/definition/event";
import { messageAttributes } from "@todoke/core/definition/notification";
import type { Warnings } from "@todoke/core/diagnostics/warnings";
import { readTimer, type WaitingTimer } from "@todoke/core/inbox/timer";
import type { QueueRecord } from "@todoke/core/messages/message";
import type { RecordOutcome, Retry } from "@todoke/core/recording/outcome";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { createEventTimes } from "@todoke/core/recording/time-keys";
import { TIME_IS_TAKEN } from "@todoke/core/recording/verdict";
import { INBOX, type TestTables } from "./test-tables.ts";
import {
  type AcceptedEvent,
  type AnyTried,
  type TriedNotification,
  toRefusedEvent,
} from "./tried-event.ts";

export interface ConsumerSettings {
  readonly registry: Registry;
  readonly clock: Clock;
  readonly warn: Warnings;
  readonly maximumMessageSize: number | undefined;
}

interface Arrival {
  readonly record: QueueRecord;
  /** Epoch milliseconds. */
  readonly time: number;
}

/** SQS would deliver the event again. */
export interface Retried {
  readonly retry: Retry;
  readonly eventId: string;
}

interface Finished {
  readonly event: AnyTried;
  /** Those that this delivery has stored. */
  readonly timers?: readonly WaitingTimer[];
}

/** One event of a batch, ready for its turn. */
export interface PreparedDelivery {
  readonly time: number;
  readonly received: ReceivedEvent;
  record(): Promise<Finished | Retried>;
}

type Accepted = Map<string, AcceptedEvent<TriedNotification | null>>;

/** @returns a function that prepares the events of one batch, in their order */
export async function openTestConsumer(
  tables: TestTables,
  { registry, clock, warn, maximumMessageSize = limits.notificationBytes }: ConsumerSettings,
): Promise<(arrivals: readonly Arrival[]) => Promise<PreparedDelivery[]>> {
  const { dynamodb, tableKeys } = tables;
  const inbox = { dynamodb, tableName: INBOX, tableKeys, clock, sleep, random: Math.random };
  // Receipts in Postgres outlive this call. A new name keeps calls independent.
  const component = `tryEvent/${randomUUID()}`;
  const recorder = withSql(createRecorder(inbox), { ...inbox, component });
  const context = { ...inbox, recorder: await tables.prepareRecorder(recorder) };
  const sizeLimit = async () => ({ maxBytes: maximumMessageSize });
  /** The first result for each id. */
  const accepted: Accepted = new Map();

  return async (arrivals) => {
    const createEventTime = createEventTimes();
    const preparing = { registry, recorder, warn, sizeLimit, tableKeys, createEventTime };
    const prepareAt = async (record: QueueRecord, time: number) =>
      checkTopicLimit(await checkStartedWork(prepare(record, time, preparing)), sizeLimit);
    const prepareMessage = async ({ record, time }: Arrival) =>
      (await prepareAt(record, time)).map((received, index) => ({
        time,
        received,
        async record() {
          const tryToRecord = (event = received) =>
            recordEvent(event, { ...context, timeLeft: startInvocation() }, accepted);
          let result = await tryToRecord();
          // On Lambda, the redelivery would have a later time.
          for (let delay = 1; "retry" in result && result.retry === TIME_IS_TAKEN; delay++)
            result = await tryToRecord((await prepareAt(record, time + delay))[index]);
          return result;
        },
      }));
    return (await Promise.all(arrivals.map(prepareMessage))).flat();
  };
}

export const toRetryError = ({ retry, eventId }: Retried): Error =>
  new Error(
    `The consumer would retry event ${eventId}: ${retry.error ?? retry.why}`,
    retry.thrown && { cause: retry.thrown.error },
  );

/**
 * A table that nothing has written yet does not exist here. So a read from it finds no row, and
 * does not fail.
 */
const tolerateMissingTables = (content: Unloaded): Unloaded => ({
  ...content,
  load: (readRow, milliseconds) =>
    content.load(
      (table, key) =>
        readRow(table, key).catch((error: unknown) => {
          if (errorName(error) === "ResourceNotFoundException") return undefined;
          throw error;
        }),
      milliseconds,
    ),
});

/** Records one prepared event, and converts the consumer's outcome to the test's result. */
async function recordEvent(
  received: ReceivedEvent,
  context: LoopContext,
  accepted: Accepted,
): Promise<Finished | Retried> {
  const { content } = received;
  if (content.kind === "ignored") return { event: { outcome: "ignored" } };
  if (content.kind === "refused") {
    // A refused event is a duplicate after all, if an earlier one with its id and content is
    // recorded.
    const { identified } = content;
    const first = identified && accepted.get(identified.eventId);
    const lookup =
      first && (await context.recorder.findDuplicates([identified], context.timeLeft))[0];
    // It is no duplicate if its id is new, the lookup has failed, or the id has other content.
    if (!lookup || lookup.kind === "given-back" || lookup.kind === "refused")
      return { event: toRefusedEvent(content) };
    const outcome = lookup.kind === "superseded" ? "superseded" : "duplicate";
    return { event: { ...first, outcome } };
  }
  if (content.kind === "given-back") throw new Error(content.error);

  const { eventId, eventType } = content.event;
  const valid = content.kind === "unloaded" ? tolerateMissingTables(content) : content;
  const entry = toEntry({ ...received, content: valid });
  // Runs the consumer's loop on one group of one event, which sets `entry.outcome`.
  await recordAll([[entry]], context, async () => undefined);
  // Nothing stores a dead letter here, and a valid event is not ignored.
  const outcome = entry.outcome as RecordOutcome;
  if (outcome.kind === "given-back") return { retry: outcome, eventId };
  if (outcome.kind === "refused") return { event: toRefusedEvent(outcome) };
  // A duplicate is not loaded, and its SQL function does not run. So it builds no notification.
  const built = entry.prepared?.notification;
  const notification = built
    ? { ...built, attributes: messageAttributes(content.event, built) }
    : (accepted.get(eventId)?.notification ?? null);
  const event = {
    outcome: outcome.kind === "already-applied" ? "duplicate" : outcome.kind,
    eventId,
    eventType,
    notification,
  } as const;
  if (!accepted.has(eventId)) accepted.set(eventId, event);
  const written = outcome.kind === "recorded" ? (entry.prepared?.writes ?? []) : [];
  const timers = written.flatMap(({ table, item }) =>
    table === INBOX ? (readTimer(item.Put?.Item ?? {}) ?? []) : [],
  );
  return { event, timers };
}

/** @returns the milliseconds that a function which starts now has left */
export function startInvocation(): TimeLeft {
  const end = performance.now() + limits.consumerTimeoutSeconds * 1_000;
  return () => end - performance.now();
}
