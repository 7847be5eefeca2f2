// Builds the sample that the rule in progress.ts needs about a queue and the function that reads
// it. Messages are "held" if they wait on purpose, are in a pause of `RetryAfter`, or are behind
// such a message in their FIFO group.
//
// SQS gives only counts. The retry rows (`rows`) say why messages wait, but a message gets its row
// only after its first attempt. So the number of the newest waits is guessed.
//
// `buildQueueSample` sorts the rows into waits, current pauses and failures. `countHeld` then turns
// the held rows into a number of messages, with that guess. `Sample` in progress.ts explains each
// field of the result.
import { behindSeconds, limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { hasAskedForPause } from "@todoke/core/retrying/rows";
import type { QueueContent } from "../../retrying/queue-facts.ts";
import type { Retries, RetryRow } from "../../retrying/rows.ts";
import { computeAttemptLimit, type Limits, type Sample } from "./progress.ts";
import {
  countRetryMessages,
  isGrantedDelay,
  isOverdue,
  selectFailedRows,
  selectWaitingRows,
  summarizeFailures,
  withTheirGroups,
} from "./retries.ts";

export const buildQueueLimits = (timeoutSeconds: number, retrySeconds: number): Limits => ({
  timeoutSeconds,
  behindSeconds: behindSeconds(retrySeconds),
  batchSize: limits.batchSize,
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_GetQueueAttributes.html
  lateSeconds: 60,
});

/**
 * From this receive on, a standard queue no longer counts a message for the age of its oldest
 * message.
 */
const AGELESS_RECEIVES = 3;
/** About as long as a first attempt takes. */
const ATTEMPT_MILLISECONDS = 10_000;
/** Waits are guessed for this long after a read at most, because a guess can hide a stall. */
const GUESS_MILLISECONDS = 24_000;

export function buildQueueSample(
  queue: QueueContent,
  report: ProgressColumns,
  partLimits: Limits,
): Sample {
  const { delayed, in_flight, retries, readAt: now } = queue;
  const { rows } = retries;
  const visible = queue.waiting - delayed;
  // The function "is answering" if it has reported a wait or a pause within the longest time that
  // an attempt takes. The rows can come from a cache, and then lack the attempts since their read.
  // So that time is counted back from the read.
  const knownUntil = Math.max(retries.readAt, now - GUESS_MILLISECONDS);
  const recentSince = isoTime(knownUntil - computeAttemptLimit(partLimits));
  const waits = selectWaitingRows(rows);
  const pauseRequests = rows.filter(hasAskedForPause);
  const isAnswering = [...waits, ...pauseRequests].some(({ last_at }) => last_at > recentSince);
  // A pause is current until its next attempt must have ended. While the function works through its
  // queue, that attempt can also start late, so then every pause counts.
  const currentPauses = pauseRequests.filter(
    ({ next_at }) => next_at > recentSince || (isAnswering && visible > 0),
  );
  const held = new Set([...waits, ...withTheirGroups(currentPauses, rows)]);
  // A pause that has ended without another attempt does not show that the function runs.
  const failures = selectFailedRows(rows).filter((row) => !held.has(row) && !hasAskedForPause(row));
  // A granted delay counts as a wait, so it is no backlog.
  const onPurpose = new Set([...waits, ...currentPauses.filter(isGrantedDelay)]);
  const otherFailures = selectFailedRows(rows).filter((row) => !onPurpose.has(row));
  const heldByWaits = countHeld([...onPurpose], otherFailures, queue, report, partLimits);
  const heldInTotal = countHeld([...held], failures, queue, report, partLimits);
  // CloudWatch's age of the oldest message may be that of a wait, unless SQS leaves the wait out.
  const isWaitInQueueAge = [...onPurpose].some(
    ({ attempts, first_at }) =>
      attempts < AGELESS_RECEIVES && now - Date.parse(first_at) > ATTEMPT_MILLISECONDS,
  );
  const overdue = selectFailedRows(rows).filter((row) =>
    isOverdue(row, partLimits.behindSeconds, now),
  );
  const finishedAt = isoTime(report.finished_at ?? 0);
  const failuresSinceProgress = failures.filter(({ failing_since }) => failing_since > finishedAt);
  return {
    // Delayed messages do not count, because the producer has asked for the delay.
    waiting: visible + in_flight,
    onPurpose: heldByWaits.messages,
    paused:
      pauseRequests.length > 0
        ? Math.max(0, heldInTotal.messages - heldByWaits.messages)
        : undefined,
    guessed: heldInTotal.guessed,
    countFirstAttempts: (at) => {
      const [from, until] = [isoTime(at), isoTime(at + computeAttemptLimit(partLimits))];
      const gotRowInTime = [...held].filter(({ first_at }) => first_at > from && first_at <= until);
      return countRetryMessages(gotRowInTime.filter(({ sent_at = from }) => sent_at <= from));
    },
    // If waits or pauses hold FIFO groups back, the visible messages are already counted as held.
    // Leaving them out a second time would hide those in flight.
    isAnswering: isAnswering && !heldInTotal.holdsGroup,
    taken: in_flight,
    retrying: queue.retries.isUnread ? undefined : rows.length,
    finishedAt: report.finished_at,
    isFailing: failures.length > 0,
    failedEarlier: countRetryMessages(failures) - countRetryMessages(failuresSinceProgress),
    failingSince:
      countRetryMessages(failuresSinceProgress) > 1
        ? Date.parse(summarizeFailures(failuresSinceProgress).since)
        : undefined,
    overdueSince: overdue.length > 0 ? Date.parse(summarizeFailures(overdue).since) : undefined,
    oldest: queue.oldest,
    isAgeOfWait: delayed > 0 || heldByWaits.holdsGroup || isWaitInQueueAge,
  };
}

/**
 * How many messages these rows stand for, with those that have no row.
 *
 * @param held the rows of waits, or of waits and pauses
 * @param failures rows that are known to be neither
 */
export function countHeld(
  held: readonly RetryRow[],
  failures: readonly RetryRow[],
  { waiting, delayed, in_flight, retries, readAt: now }: QueueContent,
  report: ProgressColumns,
  { lateSeconds, timeoutSeconds }: Limits,
): { messages: number; guessed: number; holdsGroup: boolean } {
  const visible = waiting - delayed;
  // SQS does not say which visible messages are behind a wait in their group. All are taken to be,
  // unless the function has just been late for another group.
  const holdsGroup =
    held.some((row) => row.message_group_id !== undefined) &&
    now - (report.late_at ?? 0) > lateSeconds * 1_000;
  const { known, begun } = countWaits(held, retries, in_flight, timeoutSeconds, now);
  // A message that is known to fail is no new wait, and a large guess would hide a few failures. So
  // with failures, the guess is limited to the messages without a row.
  const withoutRow = visible + in_flight - known - countRetryMessages(failures);
  const guessed = failures.length > 0 ? Math.min(begun, Math.max(0, withoutRow)) : begun;
  return { messages: known + guessed + (holdsGroup ? visible : 0), guessed, holdsGroup };
}

/**
 * How many of the messages in flight wait like these rows. If `isCapped`, the rows are only a
 * random sample, and their share of waits is applied to all messages in flight.
 *
 * @returns `known` for the messages that have a row, and `begun` as a guess for those that have
 * none yet
 */
function countWaits(
  waits: readonly RetryRow[],
  { rows, isCapped, readAt }: Retries,
  inFlight: number,
  timeoutSeconds: number,
  now: number,
): { known: number; begun: number } {
  if (isCapped)
    return { known: Math.round((inFlight * waits.length) / Math.max(1, rows.length)), begun: 0 };
  const attemptMilliseconds = Math.min(timeoutSeconds * 1_000, measureFirstAttempt(waits));
  // If waits keep arriving, some have no row in `rows`, and would look like a stall: those that
  // began after the read, and those in their first attempt. We take their number from an equally
  // long time before the read. The attempt counts twice, because waits do not arrive evenly.
  const sinceRead = Math.min(now - readAt, GUESS_MILLISECONDS);
  const from = isoTime(readAt - sinceRead - ATTEMPT_MILLISECONDS - 2 * attemptMilliseconds);
  const begun = waits.filter(({ first_at }) => first_at > from);
  return { known: countRetryMessages(waits), begun: countRetryMessages(begun) };
}

/** How many milliseconds the newest wait took to get its row. */
function measureFirstAttempt(waits: readonly RetryRow[]): number {
  if (waits.length === 0) return 0;
  const { first_at, sent_at = first_at } = waits.reduce((a, b) =>
    a.first_at > b.first_at ? a : b,
  );
  return Math.max(0, Date.parse(first_at) - Date.parse(sent_at));
}
