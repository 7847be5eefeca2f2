// Decides when the messages of a paused consumer must become dead letters. It needs no receive,
// because each receive uses up one of a message's retries. Times are epoch milliseconds.
// docs/adr/0035-long-pauses.md has the reasons.
import { HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { isoTime } from "@todoke/core/base/time";
import type { PausedQueue } from "@todoke/core/ops/paused-queue";

/** The rest of the retention is for a large backlog, and for fixing a sweeper that fails. */
const USABLE_RETENTION = 3 / 4;
/**
 * An event can be old for a good reason, such as a long `RetryAfter`. It must not turn the short
 * pause of a deploy into dead letters for all other events.
 */
const SHORT_PAUSE_MILLISECONDS = HOUR_MILLISECONDS;
/** If the oldest message has less time left, even a short pause is too long. */
const LAST_MILLISECONDS = 2 * HOUR_MILLISECONDS;

/** What one run of the sweeper knows while the event source mapping is disabled. */
export interface PauseFacts {
  readonly now: number;
  /** When the mapping last changed. A deploy changes it too, so the pause can be older. */
  readonly changedAt: number;
  readonly retentionSeconds: number;
  readonly isEmpty: boolean;
  /** Times at which a message that is still in the queue had been sent. Each can be the earliest. */
  readonly sentTimes: readonly number[];
}

/** @param before the result of the last run, or undefined if this run is the first of the pause */
export function judgePause(before: PausedQueue | undefined, facts: PauseFacts): PausedQueue {
  // Later events follow the moved ones. If they stayed in the queue, they would overtake those at
  // the resume.
  if (before?.is_moving) return before;
  const { now, changedAt, retentionSeconds, isEmpty, sentTimes } = facts;
  const since = before?.since ?? isoTime(Math.min(changedAt, now));
  if (isEmpty) return { since, oldest_at: isoTime(now) };

  // The time is remembered, because its evidence does not last: retry rows expire during a pause.
  const known = Date.parse(before?.oldest_at ?? since);
  const oldest = sentTimes.reduce((first, time) => Math.min(first, time), known);
  const retention = retentionSeconds * 1_000;
  const moveAt = Math.max(
    oldest + retention * USABLE_RETENTION,
    Math.min(Date.parse(since) + SHORT_PAUSE_MILLISECONDS, oldest + retention - LAST_MILLISECONDS),
  );
  return { since, oldest_at: isoTime(oldest), ...(now >= moveAt && { is_moving: true }) };
}
