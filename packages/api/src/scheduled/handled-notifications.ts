// A subscriber can handle an event while its undelivered notification is open: after a replay, a
// republish or a late copy. It knows nothing of that row, and looking for one would cost a call for
// each notification. So the sweeper compares the open rows with the subscriber's receipts.
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import { closed, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { type Decide, updateDeadLetters } from "@todoke/core/dead-letters/table";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { flags, kinds } from "@todoke/core/ops/kinds";
import { getOpsRow, opsItem, putOpsItem } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import { within } from "../base/deadline.ts";
import { type ReadReceipts, receiptReader } from "../base/subscriber-receipts.ts";
import { listSubscriptions } from "../base/subscriptions.ts";
import { queryRows } from "../dead-letters/query.ts";

const OPEN = { kind: "undelivered", status: "open" } as const;
const ROWS_PER_PAGE = 250;
/** A run ends after this many rows that stay open. The next run continues behind them. */
const UNHANDLED_PER_RUN = 500;
/** No page is begun after this time, because the import of the queue follows. */
const RUN_MILLISECONDS = 15_000;
const READ_MILLISECONDS = 3_000;

/**
 * Closes the undelivered notifications whose subscriber has a receipt for the event. Two calls at
 * once are harmless. It makes no call if none is open.
 *
 * @param counters of the open rows
 * @param onError for one subscriber's failure, which must not keep the others from their turn
 * @returns how many it has closed
 */
export async function closeHandled(
  counters: readonly GroupCounter[],
  onError: (error: unknown) => undefined,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<number> {
  const { clock } = context;
  const end = clock() + Math.min(RUN_MILLISECONDS, timeLeft() / 2);
  const readers = await openInboxes(counters, context);
  if (readers.size === 0) return 0;
  const saved = await getOpsRow(flags.handledCheck, context);
  let cursor = saved?.cursor;
  let [readCount, closedCount] = [0, 0];
  do {
    // Newest first, so that rows which keep arriving cannot make a round endless.
    const page = await queryRows(OPEN, { limit: ROWS_PER_PAGE, cursor }, context);
    for (const [name, readReceipts] of readers) {
      const rows = page.rows.filter(({ subscriber }) => subscriber === name);
      closedCount += (await closeRows(rows, readReceipts, timeLeft, context).catch(onError)) ?? 0;
    }
    readCount += ROWS_PER_PAGE;
    cursor = page.next_cursor;
  } while (cursor !== undefined && readCount - closedCount < UNHANDLED_PER_RUN && clock() < end);
  if (cursor !== saved?.cursor)
    await putOpsItem(opsItem(flags.handledCheck, { cursor }, clock()), context);
  return closedCount;
}

/** By subscriber. One without receipts is left out, so its rows stay open. */
async function openInboxes(counters: readonly GroupCounter[], context: OperationsContext) {
  const readers = new Map<string, ReadReceipts>();
  const names = new Set(counters.flatMap(({ subscriber }) => subscriber ?? []));
  if (names.size === 0) return readers;
  const subscriptions = await within(READ_MILLISECONDS, "SNS", listSubscriptions(context));
  for (const { name, endpoint, inbox } of subscriptions) {
    // A row has only the name, and a component of version 0.2 can have a subscriber with the same.
    const isUnique = subscriptions.filter((one) => one.name === name).length === 1;
    if (inbox === undefined || !names.has(name) || !isUnique) continue;
    const report = await getOpsRow(kinds.subscriberProgress.row(endpoint), context);
    const reader = report && receiptReader(report, inbox, context);
    if (reader) readers.set(name, reader);
  }
  return readers;
}

async function closeRows(
  rows: readonly DeadLetterRow[],
  readReceipts: ReadReceipts,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<number> {
  const events = rows.flatMap((row) => {
    const { event_id: eventId, event_type: eventType, event_id_guessed } = row;
    return eventId && eventType && !event_id_guessed ? { row, eventId, eventType } : [];
  });
  const ids = (await within(READ_MILLISECONDS, "DynamoDB", readReceipts(events))).flatMap(
    ({ event: { row }, receipts }) =>
      receipts.some((receipt) => settles(receipt, row)) ? row.message_id : [],
  );
  const entry = { at: isoTime(context.clock()), action: "handled" } as const;
  const decide: Decide = (row) =>
    row?.status === "open" ? { after: closed(row, entry) } : undefined;
  await updateDeadLetters(ids, decide, timeLeft, context);
  return ids.length;
}

/**
 * A message that fails although its receipt exists has failed outside the handler, for example in
 * the app's code around it. That work may still be undone, so an earlier receipt is rarely enough.
 */
function settles({ done_at, event_type }: Item, row: DeadLetterRow): boolean {
  if (Number(done_at?.N) >= Date.parse(row.failed_at)) return true;
  // This copy has never reached the function. But a receipt of version 0.1 or 0.2, which has no type,
  // may be for another component's event with this id.
  return row.reason === "delivery_failed" && event_type !== undefined;
}
