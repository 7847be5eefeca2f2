// Decides whether a subscriber has missed a notification, such as after a purge of its queue. All of
// these must hold:
//
// 1. The event is sent, has a notification, and is not erased: this file.
// 2. The subscriber was meant to get it: wanted.ts.
// 3. It cannot still be in the subscriber's queue: left-queue.ts.
// 4. It has no receipt, and no undelivered row: undelivered-rows.ts.
//
// check.ts reads and stores the `Check`. None of the four files above makes a call, reads a clock
// or changes an argument. Times are epoch milliseconds.
import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { MissedCheck as Check } from "@todoke/core/ops/missed-checks";
import type { EventName } from "@todoke/core/subscriber/key";
import { findReplayObstacle } from "../jobs/replay-verdicts.ts";

/** A notification can count as missed this long after it was sent: 20 minutes. */
export const MISSED_AFTER_MILLISECONDS = limits.missedAfterSeconds * 1_000;
/** A guess: a handler that returns within these seven days was removed by mistake. */
export const RETURNING_HANDLER_MILLISECONDS = daysToSeconds(limits.returningHandlerDays) * 1_000;
/** After a deploy, Lambda can run the old code for this long. */
export const OLD_CODE_MILLISECONDS = MINUTE_MILLISECONDS;
/** After a deploy, SNS can apply the old filter for this long. */
export const OLD_FILTER_MILLISECONDS = 15 * MINUTE_MILLISECONDS;
/** Without new events, the inbox is still read this often. A crash can lose the counters that show them. */
export const IDLE_READ_MILLISECONDS = 30 * MINUTE_MILLISECONDS;

/**
 * @param lastSweepAt the check begins there, because a new subscriber may have got notifications
 * since then
 */
export const createMissedCheck = (inbox: string, now: number, lastSweepAt = now): Check => ({
  inbox,
  started_at: now,
  checked_to: Math.max(lastSweepAt, now - RETURNING_HANDLER_MILLISECONDS),
  types: [],
  // resent.ts checks from this time what operators have sent again.
  resent_to: now,
});

/** Whether this run must read events. */
export function isCheckDue({ checked_to, hold }: Check, lastEventAt: number, now: number): boolean {
  const uncheckedMilliseconds = now - MISSED_AFTER_MILLISECONDS - checked_to;
  const mayHaveEvents = hold !== undefined || checked_to <= lastEventAt + MINUTE_MILLISECONDS;
  return uncheckedMilliseconds >= (mayHaveEvents ? 0 : IDLE_READ_MILLISECONDS);
}

/**
 * Whether the check has passed every event that a fault could lose, if that fault was fixed by
 * `fixedAt`.
 */
export const hasCheckPassed = ({ checked_to, has_filter }: Check, fixedAt: number): boolean =>
  checked_to > fixedAt + (has_filter ? OLD_FILTER_MILLISECONDS : OLD_CODE_MILLISECONDS);

export interface CheckedEvent extends EventName {
  readonly recordedAt: number;
  /** Undefined while it is pending. */
  readonly sentAt: number | undefined;
}

/**
 * @returns `[]`, for `flatMap`, if the event does not count. A stopped event does not: it has its own
 * alarm, and could block the check permanently.
 */
export function toCheckedEvent(row: InboxRow): CheckedEvent | [] {
  const obstacle = findReplayObstacle(row);
  if (obstacle && (obstacle !== "pending" || row.parked_at !== undefined)) return [];
  const recordedAt = Date.parse(row.recorded_at ?? "");
  const sentAt = obstacle ? undefined : Date.parse(row.sent_at ?? "") || recordedAt;
  return { eventId: row.event_id, eventType: row.event_type ?? "", recordedAt, sentAt };
}
