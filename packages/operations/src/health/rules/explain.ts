// What the retrying events of one function say about its state: which of them are the cause, and
// which only wait. The consumer and the subscribers follow the same rules.
//
// A failure is the retry row of an event whose attempt has failed. Failures that can explain a
// stall are critical. They are a warning if they are overdue (they have kept failing for
// `behindSeconds`), or can explain why the function is behind: the age of its oldest message, or
// the growth of its backlog.

import { hasAskedForPause, isConflictOrOutOfTime } from "@todoke/core/retrying/rows";
import type * as c from "../../contract.ts";
import type { RetryRow } from "../../retrying/rows.ts";
import type { JudgedQueue } from "./parts.ts";
import { type FailedRetry, isGrantedDelay, isOverdue, selectFailedRows } from "./retries.ts";

/**
 * The severity of these failures. They need no action while the function makes progress and the
 * retries succeed in time.
 */
export function judgeFailures(
  failures: readonly FailedRetry[],
  queue: JudgedQueue,
): c.Cause["severity"] {
  return canExplainStall(failures, queue)
    ? "critical"
    : judgeFailuresIgnoringStall(failures, queue);
}

export function judgeFailuresIgnoringStall(
  failures: readonly FailedRetry[],
  queue: JudgedQueue,
): c.Cause["severity"] {
  const late = failures.filter((row) => !isGrantedDelay(row));
  const areOverdue = late.some((row) => isOverdue(row, queue.behindSeconds, queue.readAt));
  return areOverdue || canExplainGrowth(late, queue) || canExplainAge(late, queue)
    ? "warning"
    : "info";
}

/**
 * Whether the function is stalled because of these failures. Pauses of `RetryAfter` do not count,
 * nor do failures that began before the last progress. The rest must be at least as many as the
 * messages that are in flight without a retry row (`inFlight - rows.length`).
 */
function canExplainStall(
  failures: readonly FailedRetry[],
  { progress, rows, inFlight }: JudgedQueue,
): boolean {
  const failuresSinceProgress = failures.filter(
    (row) => !hasAskedForPause(row) && row.failing_since > (progress.finished_at ?? ""),
  );
  return (
    progress.state === "stalled" &&
    failuresSinceProgress.length >= Math.max(1, inFlight - rows.length)
  );
}

/** CloudWatch measures the age in whole minutes. */
const AGE_MILLISECONDS = 60_000;

/**
 * Whether one of these failures is the oldest message of a function that is behind.
 *
 * On a FIFO queue, a failing message still counts for the age of the queue's oldest message. On any
 * queue, so does a message during a pause of `RetryAfter`. That age can make the function `behind`
 * up to one retry before the failure is overdue. The alert that is sent then must already name the
 * error.
 */
function canExplainAge(failures: readonly FailedRetry[], queue: JudgedQueue): boolean {
  const { progress, isFifo, retrySeconds } = queue;
  const oldest = Date.parse(progress.oldest_at ?? "");
  const isOldest = ({ failing_since }: FailedRetry) =>
    Date.parse(failing_since) - oldest <= AGE_MILLISECONDS;
  // A stored row can lack `paused_until`. Only the time until the next attempt then shows such a
  // pause.
  const hasLongPause = ({ last_at, next_at }: FailedRetry) =>
    Date.parse(next_at) - Date.parse(last_at) > retrySeconds * 1_000;
  const candidates = isFifo
    ? failures
    : failures.filter((row) => hasAskedForPause(row) || hasLongPause(row));
  return progress.state === "behind" && candidates.some(isOldest);
}

/**
 * Whether the failures are at least half of a growing backlog. On a FIFO queue, one failure from
 * before the growth is enough, because it can hold back any number of messages.
 */
function canExplainGrowth(
  failures: readonly FailedRetry[],
  { progress, isFifo }: JudgedQueue,
): boolean {
  const { growing_since, backlog = 0 } = progress;
  if (growing_since === undefined) return false;
  const holdsBack = isFifo && failures.some(({ failing_since }) => failing_since <= growing_since);
  return holdsBack || failures.length * 2 >= backlog;
}

/**
 * Whether the function is behind for another reason than these failures: there are none, or the
 * backlog grows and they cannot explain that.
 *
 * @param reported the failures that the overview already shows as an urgent problem
 */
export const isBehindBesides = (reported: readonly FailedRetry[], queue: JudgedQueue): boolean =>
  queue.progress.state === "behind" &&
  (reported.length === 0 ||
    (queue.progress.growing_since !== undefined && !canExplainGrowth(reported, queue)));

const listEventTypes = (rows: readonly RetryRow[]): string[] =>
  [...new Set(rows.flatMap(({ event_type }) => event_type ?? []))].toSorted().slice(0, 5);

/** The details of a function that is behind: since when, and the most common reason for a retry. */
export function describeBehind({ progress, rows }: JudgedQueue, reported: readonly FailedRetry[]) {
  const reportedRows = new Set(reported);
  const unreportedFailures = selectFailedRows(rows).filter((row) => !reportedRows.has(row));
  const byReason = Map.groupBy(unreportedFailures, ({ reason }) => reason);
  const [mostCommon = []] = [...byReason.values()].toSorted((a, b) => b.length - a.length);
  return {
    since: progress.growing_since ?? progress.oldest_at,
    ...(mostCommon[0] && {
      reason: mostCommon[0].reason,
      count: mostCommon.length,
      event_types: listEventTypes(mostCommon),
    }),
  };
}

/** The failures that are errors. A conflict, or a lack of time, is no error. */
export const selectErrorRows = (rows: readonly RetryRow[]): FailedRetry[] =>
  selectFailedRows(rows).filter(({ reason }) => !isConflictOrOutOfTime(reason));
