import type { InboxRow } from "@todoke/core/inbox/row";
import type * as c from "../contract.ts";
import { computeEventState } from "./events.ts";

/** @param now epoch milliseconds */
export const toEvent = (row: InboxRow, now: number): c.Event => ({
  event_id: row.event_id,
  state: computeEventState(row, now),
  event_type: row.event_type,
  recorded_at: row.recorded_at,
  due_at: row.due_at,
  sent_at: row.sent_at,
  parked_at: row.parked_at,
  erased_at: row.erased_at,
  attempts: row.attempts,
  last_error: row.last_error,
  sent_by: row.sent_by,
  // The message id of a pending row belongs to an earlier notification, so it is left out.
  message_id: row.status === "sent" ? row.message_id : undefined,
  keep: row.keep,
  ttl: row.ttl,
});
