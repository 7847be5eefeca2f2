// Compares undelivered notifications with the receipts of their subscribers.
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { readSubscriberReport } from "@todoke/core/ops/subscribers";
import type { OperationsContext } from "../base/context.ts";
import { withDeadline } from "../base/deadline.ts";
import { createReceiptReader, type ReadReceipts } from "../base/subscriber-receipts.ts";
import { listSubscriptions } from "../base/subscriptions.ts";

const READ_MILLISECONDS = 3_000;

/**
 * Whether an undelivered notification was sent again. Its row is then resolved, but that does not
 * show that the subscriber has handled it.
 */
export const wasSentAgain = ({ history }: DeadLetterRow): boolean =>
  history.at(-1)?.action === "sent";

/**
 * @returns a reader of receipts for each subscriber, by name. A subscriber without receipts is left
 * out.
 */
export async function openInboxes(
  undelivered: readonly Pick<DeadLetterRow, "subscriber">[],
  context: OperationsContext,
): Promise<ReadonlyMap<string, ReadReceipts>> {
  const readers = new Map<string, ReadReceipts>();
  const names = new Set(undelivered.flatMap(({ subscriber }) => subscriber ?? []));
  if (names.size === 0) return readers;
  const subscriptions = await withDeadline(READ_MILLISECONDS, "SNS", listSubscriptions(context));
  for (const { name, endpoint, inbox } of subscriptions) {
    if (inbox === undefined || !names.has(name)) continue;
    const report = await readSubscriberReport(endpoint, context);
    const reader = report && createReceiptReader(report, inbox, context);
    if (reader) readers.set(name, reader);
  }
  return readers;
}

/** @returns the rows whose event the subscriber has handled */
export async function pickHandled(
  rows: readonly DeadLetterRow[],
  readReceipts: ReadReceipts,
): Promise<DeadLetterRow[]> {
  const events = rows.flatMap((row) => {
    const { event_id: eventId, event_type: eventType, event_id_guessed } = row;
    return eventId && eventType && !event_id_guessed ? { row, eventId, eventType } : [];
  });
  return (await withDeadline(READ_MILLISECONDS, "DynamoDB", readReceipts(events))).flatMap(
    ({ event: { row }, receipts }) =>
      receipts.some((receipt) => provesHandled(receipt, row)) ? row : [],
  );
}

/**
 * Whether a receipt shows that the work of an undelivered notification is done. A receipt from the
 * time of the failure or later does.
 *
 * An earlier receipt is rarely enough. A message that fails although its receipt exists has failed
 * outside the handler, for example in the app's code around it. That work may still be undone.
 */
function provesHandled({ done_at, event_type }: Item, row: DeadLetterRow): boolean {
  if (Number(done_at?.N) >= Date.parse(row.failed_at)) return true;
  // With these two reasons, this copy has never reached the function, so an earlier receipt is
  // enough. The exception is a stored receipt that has no type: it may be for another component's
  // event with this id.
  return ["delivery_failed", "missed"].includes(row.reason) && event_type !== undefined;
}
