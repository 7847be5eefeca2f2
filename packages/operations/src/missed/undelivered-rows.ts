// Decides whether an undelivered row already tells an operator about a notification.

import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { MissedCheck as Check } from "@todoke/core/ops/missed-checks";
import type { EventName } from "@todoke/core/subscriber/key";
import { OLD_CODE_MILLISECONDS } from "./rule.ts";
import { type Attempted, findType } from "./wanted.ts";

/**
 * Whether this is the subscriber's undelivered row of the event. A closed row counts too: an
 * operator has decided about it.
 */
export const isUndeliveredRow = (
  row: DeadLetterRow,
  subscriber: string,
  { eventType }: EventName,
): boolean =>
  row.kind === "undelivered" &&
  row.subscriber === subscriber &&
  (row.event_type ?? eventType) === eventType;

/** Whether an undelivered row is about the repeated run of a handler, and not about an earlier run. */
export function isRowOfRerun({ closed_at, history }: DeadLetterRow, reopenedAt: number): boolean {
  if (closed_at === undefined) return true;
  const wasClosedAfterReopening = Date.parse(closed_at) >= reopenedAt;
  const wasClosedByEarlierReceipt = history.at(-1)?.action === "handled";
  return wasClosedAfterReopening && !wasClosedByEarlierReceipt;
}

/**
 * Whether a notification that an operator has sent again was missed too. Call this only when that
 * message has left the queue.
 *
 * @param rowsOfEvent the subscriber's undelivered rows of this event. A message that fails again
 * gets a new one.
 */
export function isMissedAgain(
  check: Check,
  { reason, event_type = "", closed_at = "" }: DeadLetterRow,
  item: Attempted | undefined,
  rowsOfEvent: readonly DeadLetterRow[],
): boolean {
  // If the function could not start, it has undelivered rows even of types without a handler. Those
  // never get a receipt, and are not missed.
  const { is_wanted = false, since = 0, back_at = since } = findType(check, event_type);
  const hadHandler = is_wanted && back_at + OLD_CODE_MILLISECONDS < Date.parse(closed_at);
  const wasMeantForIt = reason === "missed" || item !== undefined || hadHandler;
  const hasLaterRow = rowsOfEvent.some(
    (row) => row.closed_at === undefined || row.closed_at > closed_at,
  );
  const isReopenedSince = (item?.reopenedAt ?? 0) > Date.parse(closed_at);
  return wasMeantForIt && item?.doneAt === undefined && !hasLaterRow && !isReopenedSince;
}
