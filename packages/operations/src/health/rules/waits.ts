// Events that wait on purpose. That is normal until several come near the end of their time.
import { isWait } from "@todoke/core/retrying/rows";
import type * as c from "../../contract.ts";
import type { RetryRow } from "../../retrying/rows.ts";
import { describeHeldGroups } from "./held-groups.ts";
import type { JudgedQueue } from "./parts.ts";
import { findEarlierAttempt, lastTried, withTexts } from "./retries.ts";

/** Of one function. A single event can wait for something that will never come. */
const SEVERAL = 3;
/** Locally a whole wait can take a few seconds. No one could act in that time. */
const LEAST_MILLISECONDS = 60_000;

/** Only an attempt shows that it still waits. What it waits for may have arrived since the last one. */
function isLate({ first_at, waiting_since = first_at, last_at, deadline }: RetryRow): boolean {
  const waited = Date.parse(last_at) - Date.parse(waiting_since);
  return waited >= Math.max(LEAST_MILLISECONDS, Date.parse(deadline) - Date.parse(last_at));
}

const firstBy = (time: "first_at" | "deadline", rows: readonly RetryRow[]): RetryRow =>
  rows.reduce((a, b) => (a[time] <= b[time] ? a : b));

/** One cause for each type that waits. */
export function describeWaits(queue: JudgedQueue): c.Cause[] {
  const { rows } = queue;
  const waits = rows.filter(({ reason }) => isWait(reason));
  const late = new Set(waits.filter(isLate));
  // On FIFO, the events behind a late one wait as long. In a subscriber they also use up their attempts.
  const groups = new Set([...late].flatMap(({ message_group_id }) => message_group_id ?? []));
  const held = rows.filter((row) => late.has(row) || groups.has(row.message_group_id ?? ""));
  // A missing row is part of normal work, unless it holds a group back.
  const shown = waits.filter(
    (row) => row.reason !== "row_missing" || row.message_group_id !== undefined || late.has(row),
  );
  return Array.from(
    Map.groupBy(shown, ({ event_type }) => event_type),
    ([type, same]) => {
      const first = firstBy("first_at", withTexts(same));
      const past_half = same.filter((row) => late.has(row)).length;
      return {
        code: "not_yet",
        severity: past_half > 0 && held.length >= SEVERAL ? "warning" : "info",
        since: firstBy("first_at", same).first_at,
        failed_at: lastTried(same).last_at,
        deadline: firstBy("deadline", same).deadline,
        error: first.waits_for,
        ...findEarlierAttempt(same),
        reason: first.reason,
        count: same.length,
        past_half,
        event_types: type === undefined ? [] : [type],
        event_id: first.event_id,
        message_group_id: first.message_group_id,
        ...describeHeldGroups(same, queue),
      };
    },
  );
}
