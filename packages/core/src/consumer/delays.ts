// The consumer's part of `RetryAfter`. See retrying/delays.ts.
//
// `not_before` is in the event's retry row, whose key has the message's id. So a redrive, which is a
// new message, ends the delay. And a first delivery, which can have no row, makes no call.
import { errorText, requestedPauseOf } from "../base/errors.ts";
import type { Clock, TimeLeft } from "../base/time.ts";
import { receiveCount } from "../messages/message.ts";
import type { OpsTable } from "../ops/table.ts";
import { isOpen } from "../recording/order.ts";
import { createRetry, toRefused } from "../recording/outcome.ts";
import type { Recorder } from "../recording/record.ts";
import type { LazySqs } from "../retrying/client.ts";
import { computeNotBefore, createDelayCheck } from "../retrying/delays.ts";
import type { RetryPolicy } from "../retrying/policy.ts";
import { type Entry, type Finding, withOutcome } from "./entry.ts";
import { readRetryColumn } from "./retry-column.ts";

interface Context {
  readonly ops: OpsTable;
  readonly sqs: LazySqs;
  readonly retryPolicy: RetryPolicy;
  readonly recorder: Pick<Recorder, "findDuplicates">;
  readonly clock: Clock;
  readonly timeLeft: TimeLeft;
}

/** Gives back the events whose delay has not ended, before `load()` or a SQL function can run. */
export async function checkDelays(
  entries: readonly Entry[],
  context: Context,
): Promise<Finding<"outcome">[]> {
  const redelivered = entries.filter(mayBeDelayed);
  if (redelivered.length === 0 || context.retryPolicy.skipsDelays) return [];
  let early: { entry: Entry; value: string }[];
  try {
    const delayed = await readRetryColumn("not_before", redelivered, context);
    early = delayed.filter(({ value }) => Date.parse(value) > context.clock());
  } catch (cause) {
    const error = `Its retry row could not be read: ${errorText(cause)}`;
    return withOutcome(redelivered, createRetry("unavailable", error));
  }
  if (early.length === 0) return [];

  // Another message may have recorded the event meanwhile. This one is then a duplicate, and must
  // neither hold back its group nor become a dead letter.
  const events = early.flatMap(({ entry: { content } }) =>
    "event" in content ? content.event : [],
  );
  const outcomes = await context.recorder.findDuplicates(events, context.timeLeft);
  return early.map(({ entry, value: not_before }, index) => {
    const outcome = outcomes[index];
    const isRecorded = outcome !== undefined && outcome.kind !== "given-back";
    // Another program's pending row has no notification. The event must be loaded to build one.
    const needsNotification =
      outcome?.kind === "duplicate" &&
      outcome.stored.status === "pending" &&
      !outcome.stored.notification;
    if (isRecorded && !needsNotification) return { entry, outcome };
    return { entry, outcome: { ...createRetry("load_failed"), not_before, isEarly: true } };
  });
}

/** Only `load()` and a SQL function can ask for a delay. */
const mayBeDelayed = (entry: Entry): boolean =>
  isOpen(entry) &&
  receiveCount(entry.record) > 1 &&
  (entry.content.kind === "unloaded" ||
    (entry.content.kind === "prepared" && entry.content.event.sql !== undefined));

/**
 * Gives each event that has just thrown `RetryAfter` its `not_before`. If SQS cannot keep its
 * message until then, the event is refused. An early event is checked again, because its message may
 * have used up receives, or the queue's settings may have changed.
 */
export async function decideDelays(entries: readonly Entry[], context: Context): Promise<void> {
  const checkDelay = createDelayCheck(context, context.timeLeft);
  for (const entry of entries) {
    if (entry.outcome?.kind !== "given-back") continue;
    const { record, decision } = entry;
    // A lookup after `load()` may have failed too, or the time has run out. The delay still counts.
    const loaded = decision?.result;
    const hasAsked = loaded?.kind === "given-back" && requestedPauseOf(loaded.thrown?.error);
    const outcome = hasAsked ? loaded : entry.outcome;
    const { error, facts, thrown } = outcome;
    const pause = outcome.why === "load_failed" ? requestedPauseOf(thrown?.error) : undefined;
    const not_before = pause ? computeNotBefore(pause, context.clock()) : outcome.not_before;
    if (not_before === undefined) continue;
    entry.notBefore = not_before;
    const refusal = await checkDelay(record, not_before);
    const detail = [refusal, error].filter(Boolean).join(". ");
    entry.outcome =
      refusal === undefined
        ? { ...outcome, not_before }
        : toRefused({ reason: "delay_too_long", detail, facts, thrown });
  }
}
