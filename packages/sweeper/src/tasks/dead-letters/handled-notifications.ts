// A subscriber can handle an event while its undelivered notification is open: after a replay, a
// republish or a late copy. The subscriber knows nothing of that row, and looking for one would
// cost a call for each notification. So the sweeper compares the open rows with the subscriber's
// receipts.
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { readHandledCursor, saveHandledCursor } from "@todoke/core/dead-letters/imports";
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import { queryRows } from "@todoke/core/dead-letters/queries";
import { closed, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { type Decide, updateDeadLetters } from "@todoke/core/dead-letters/table";
import type { OperationsContext } from "@todoke/operations/base/context";
import type { ReadReceipts } from "@todoke/operations/base/subscriber-receipts";
import { openInboxes, pickHandled } from "@todoke/operations/dead-letters/receipts";

const OPEN = { kind: "undelivered", status: "open" } as const;
const ROWS_PER_PAGE = 250;
/** A run ends after this many rows that stay open. The next run continues behind them. */
const UNHANDLED_PER_RUN = 500;
/** No page is begun after this time, because the import of the queue follows. */
const RUN_MILLISECONDS = 15_000;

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
  // The rows of a subscriber without receipts stay open.
  const receiptReaders = await openInboxes(counters, context);
  if (receiptReaders.size === 0) return 0;
  const savedCursor = await readHandledCursor(context);
  let cursor = savedCursor;
  let [readCount, closedCount] = [0, 0];
  do {
    // Newest first, so that rows which keep arriving cannot make a round endless.
    const page = await queryRows(OPEN, { limit: ROWS_PER_PAGE, cursor }, context);
    for (const [name, readReceipts] of receiptReaders) {
      const rows = page.rows.filter(({ subscriber }) => subscriber === name);
      closedCount += (await closeRows(rows, readReceipts, timeLeft, context).catch(onError)) ?? 0;
    }
    readCount += ROWS_PER_PAGE;
    cursor = page.next_cursor;
  } while (cursor !== undefined && readCount - closedCount < UNHANDLED_PER_RUN && clock() < end);
  if (cursor !== savedCursor) await saveHandledCursor(cursor, context);
  return closedCount;
}

async function closeRows(
  rows: readonly DeadLetterRow[],
  readReceipts: ReadReceipts,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<number> {
  const ids = (await pickHandled(rows, readReceipts)).map(({ message_id }) => message_id);
  const entry = { at: isoTime(context.clock()), action: "handled" } as const;
  const decide: Decide = (row) =>
    row?.status === "open" ? { after: closed(row, entry) } : undefined;
  await updateDeadLetters(ids, decide, timeLeft, context);
  return ids.length;
}
