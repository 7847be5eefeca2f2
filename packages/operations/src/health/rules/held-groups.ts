// On a FIFO queue, an event that fails or waits holds back the later messages of its group.
import type * as c from "../../contract.ts";
import type { RetryRow } from "../../retrying/rows.ts";
import type { JudgedQueue } from "./parts.ts";
import { countRetryMessages, selectExampleRows } from "./retries.ts";

type HeldGroups = Pick<c.Cause, "held_groups" | "held_messages" | "event_id" | "message_group_id">;

/**
 * Counts the groups and messages that these events hold back. SQS delivers only the first batch of
 * a held group, and does not say to which group the other messages belong. So all messages count as
 * held back, except those with a retry row in another group.
 *
 * @param holders the events that a cause is about
 * @returns nothing on a standard queue
 */
export function describeHeldGroups(
  holders: readonly RetryRow[],
  { isFifo, rows, progress }: JudgedQueue,
): HeldGroups {
  const groups = new Set(holders.flatMap(({ message_group_id }) => message_group_id ?? []));
  if (!isFifo || groups.size === 0) return {};
  const otherGroupRows = rows.filter(({ message_group_id = "" }) => !groups.has(message_group_id));
  // SQS's count can be late, and the rows are not.
  const waiting = Math.max(progress.waiting ?? 0, countRetryMessages(rows));
  const first = selectExampleRows(holders).reduce((a, b) => (a.first_at <= b.first_at ? a : b));
  return {
    held_groups: groups.size,
    held_messages: waiting - countRetryMessages([...holders, ...otherGroupRows]),
    event_id: first.event_id,
    // The sweeper's snapshot of the retry rows replaces each group's name with the id of a row, so
    // that name is not shown.
    message_group_id: first.isFromSnapshot ? undefined : first.message_group_id,
  };
}
