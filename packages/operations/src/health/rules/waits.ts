// Builds the overview's causes for events that wait on purpose. Waiting is normal until several
// events are late, which means past half of the time to their deadline.
import { isWait } from "@todoke/core/retrying/rows";
import type * as c from "../../contract.ts";
import type { RetryRow } from "../../retrying/rows.ts";
import { describeHeldGroups } from "./held-groups.ts";
import type { JudgedQueue } from "./parts.ts";
import { findEarlierAttempt, findLastTried, selectExampleRows } from "./retries.ts";

/**
 * So many late events of one function need action. The events behind a late one in its FIFO group
 * count too. A single event can wait for something that will never come.
 */
const MIN_LATE_FOR_WARNING = 3;
/**
 * No event is late before this time. Locally a whole wait can take a few seconds, and an operator
 * could not act that fast.
 */
const MIN_WAIT_MILLISECONDS = 60_000;

/**
 * Measures until the last attempt, not until now: what the event waits for may have arrived since
 * then.
 */
function isLate({ first_at, waiting_since = first_at, last_at, deadline }: RetryRow): boolean {
  const waited = Date.parse(last_at) - Date.parse(waiting_since);
  return waited >= Math.max(MIN_WAIT_MILLISECONDS, Date.parse(deadline) - Date.parse(last_at));
}

const findEarliest = (time: "first_at" | "deadline", rows: readonly RetryRow[]): RetryRow =>
  rows.reduce((a, b) => (a[time] <= b[time] ? a : b));

/** One cause for each type that waits. */
export function describeWaits(queue: JudgedQueue): c.Cause[] {
  const { rows } = queue;
  const waits = rows.filter(({ reason }) => isWait(reason));
  const late = new Set(waits.filter(isLate));
  // On FIFO, the events behind a late one wait as long. In a subscriber they also use up their attempts.
  const lateGroups = new Set([...late].flatMap(({ message_group_id }) => message_group_id ?? []));
  const lateOrHeld = rows.filter(
    (row) => late.has(row) || lateGroups.has(row.message_group_id ?? ""),
  );
  // A missing row is part of normal work, unless it holds a group back.
  const shownWaits = waits.filter(
    (row) => row.reason !== "row_missing" || row.message_group_id !== undefined || late.has(row),
  );
  return Array.from(
    Map.groupBy(shownWaits, ({ event_type }) => event_type),
    ([type, typeWaits]) => {
      const first = findEarliest("first_at", selectExampleRows(typeWaits));
      const past_half = typeWaits.filter((row) => late.has(row)).length;
      return {
        code: "not_yet",
        severity: past_half > 0 && lateOrHeld.length >= MIN_LATE_FOR_WARNING ? "warning" : "info",
        since: findEarliest("first_at", typeWaits).first_at,
        failed_at: findLastTried(typeWaits).last_at,
        deadline: findEarliest("deadline", typeWaits).deadline,
        error: first.waits_for,
        ...findEarlierAttempt(typeWaits),
        reason: first.reason,
        count: typeWaits.length,
        past_half,
        event_types: type === undefined ? [] : [type],
        event_id: first.event_id,
        message_group_id: first.message_group_id,
        ...describeHeldGroups(typeWaits, queue),
      };
    },
  );
}
