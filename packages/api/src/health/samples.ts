// What the rule in progress.ts needs to know about a queue and the function that reads it.
import { behindSeconds, limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { ProgressColumns } from "@todoke/core/ops/columns";
import type { QueueReader } from "@todoke/core/ops/kinds";
import type { Cache } from "../base/cache.ts";
import type { HealthContext } from "../base/context.ts";
import { countMessages } from "../base/queues.ts";
import { NO_RETRIES, type Retries, type Retry, readRetries } from "../retrying/rows.ts";
import { type Limits, limitOf, type Sample } from "./progress.ts";
import { countMessagesOf, failingOf, failuresOf, isOverdue, waitsOf } from "./retries.ts";

export type QueueState = Awaited<ReturnType<typeof readQueueState>>;

/**
 * An empty queue takes one call. Its age would describe the past, because CloudWatch is minutes
 * late, and so would any rows.
 *
 * @param reader undefined for the queue of another app
 */
export async function readQueueState(
  queueUrl: string,
  reader: QueueReader | undefined,
  cache: Cache,
  context: HealthContext,
) {
  const counts = await countMessages(queueUrl, context);
  const isEmpty = counts.waiting + counts.in_flight === 0;
  const [oldest, retries] = await Promise.all([
    isEmpty ? undefined : context.oldestMessage?.(queueUrl).catch(() => undefined),
    // Without them, the messages look like any others that are not finished.
    isEmpty || !reader ? NO_RETRIES : readRetries(reader, cache, context).catch(() => NO_RETRIES),
  ]);
  return { ...counts, oldest, oldest_at: oldest && isoTime(oldest.at), retries };
}

export const queueLimits = (timeoutSeconds: number, retrySeconds: number): Limits => ({
  timeoutSeconds,
  behindSeconds: behindSeconds(retrySeconds),
  batchSize: limits.batchSize,
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_GetQueueAttributes.html
  lateSeconds: 60,
});

/** A standard queue leaves a message out of its age from this receive. */
const AGELESS_RECEIVES = 3;
/** About as long as a first attempt takes. */
const ATTEMPT_MILLISECONDS = 10_000;

/** @param now epoch milliseconds */
export function queueSample(
  queue: QueueState,
  report: ProgressColumns,
  partLimits: Limits,
  now: number,
): Sample {
  const { behindSeconds, lateSeconds, timeoutSeconds } = partLimits;
  const { delayed, in_flight, retries } = queue;
  const visible = queue.waiting - delayed;
  const waits = waitsOf(retries.rows);
  const failures = failuresOf(retries.rows);
  // SQS does not say which visible messages are behind a wait in their group. All are taken to be,
  // unless the function has just been late for another group.
  const holdsGroup =
    waits.some((row) => row.message_group_id !== undefined) &&
    now - (report.late_at ?? 0) > lateSeconds * 1_000;
  const isInAge = waits.some(
    ({ attempts, first_at }) =>
      attempts < AGELESS_RECEIVES && now - Date.parse(first_at) > ATTEMPT_MILLISECONDS,
  );
  const overdue = failures.filter((row) => isOverdue(row, behindSeconds));
  const finishedAt = isoTime(report.finished_at ?? 0);
  const fresh = failures.filter(({ failing_since }) => failing_since > finishedAt);
  const { known, begun } = countWaits(retries, in_flight, timeoutSeconds, now);
  // A message that is known to fail is no new wait. A few failures would vanish in the guess.
  const withoutRow = visible + in_flight - known - countMessagesOf(failures);
  const guessed = failures.length > 0 ? Math.min(begun, Math.max(0, withoutRow)) : begun;
  return {
    // The producer has asked for the delay.
    waiting: visible + in_flight,
    onPurpose: known + guessed + (holdsGroup ? visible : 0),
    guessed,
    countFirstAttempts: (at) => {
      const [from, until] = [isoTime(at), isoTime(at + limitOf(partLimits))];
      const ended = waits.filter(({ first_at }) => first_at > from && first_at <= until);
      return countMessagesOf(ended.filter(({ sent_at = from }) => sent_at <= from));
    },
    taken: in_flight,
    retrying: retries.rows.length,
    finishedAt: report.finished_at,
    isFailing: failures.length > 0,
    failedEarlier: countMessagesOf(failures) - countMessagesOf(fresh),
    failingSince: countMessagesOf(fresh) > 1 ? Date.parse(failingOf(fresh).since) : undefined,
    overdueSince: overdue.length > 0 ? Date.parse(failingOf(overdue).since) : undefined,
    oldest: queue.oldest,
    isAgeOfWait: delayed > 0 || holdsGroup || isInAge,
  };
}

/** How many of the messages in flight wait on purpose. */
function countWaits(
  { rows, isCapped, readAt }: Retries,
  inFlight: number,
  timeoutSeconds: number,
  now: number,
): { known: number; begun: number } {
  const waits = waitsOf(rows);
  if (isCapped)
    return { known: Math.round((inFlight * waits.length) / Math.max(1, rows.length)), begun: 0 };
  const attemptMilliseconds = Math.min(timeoutSeconds * 1_000, firstAttemptMilliseconds(waits));
  // If waits keep arriving, some always have no row yet, or none in the cache. They would look like
  // a stall. About as many have begun in the same time before the read. Twice as long allows for chance.
  const from = isoTime(readAt - (now - readAt) - ATTEMPT_MILLISECONDS - 2 * attemptMilliseconds);
  const begun = waits.filter(({ first_at }) => first_at > from);
  return { known: countMessagesOf(waits), begun: countMessagesOf(begun) };
}

/** How long the newest wait took to get its row. */
function firstAttemptMilliseconds(waits: readonly Retry[]): number {
  if (waits.length === 0) return 0;
  const { first_at, sent_at = first_at } = waits.reduce((a, b) =>
    a.first_at > b.first_at ? a : b,
  );
  return Math.max(0, Date.parse(first_at) - Date.parse(sent_at));
}
