import { sumCounts } from "@todoke/core/base/sum";
import { isoTime } from "@todoke/core/base/time";
import { countMatches, readCounters } from "@todoke/core/dead-letters/queries";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import type { OperationsContext } from "../../base/context.ts";
import type { QueuedCounts } from "../../dead-letters/unread.ts";

/**
 * Counts the dead letters of a kind that the overview's read of the rows has not found. Usually
 * these are the `unread` messages.
 *
 * If the overview has found no open row, two cases need another read:
 * - The overview reads the rows and the queue at the same time. If an import ends between the two
 *   reads, the first finds no row yet, and the second finds no unread message any more. So the rows
 *   are counted again.
 * - An unread message can be the copy of a dead letter that is already closed. Those are
 *   subtracted.
 *
 * @param openRowCount the open rows that the overview has found
 */
export async function countWithoutRows(
  kind: DeadLetterKind,
  openRowCount: number,
  { depth, unread, importedAt = 0 }: QueuedCounts,
  context: OperationsContext,
): Promise<number> {
  const mayHaveMissed = openRowCount === 0 && unread === 0 && depth > 0;
  if (mayHaveMissed) return sumCounts(await readCounters(kind, context));
  const mayBeCopies = kind === "dead_letter" && openRowCount === 0 && unread > 0;
  return mayBeCopies ? Math.max(0, unread - (await countClosedSince(importedAt, context))) : unread;
}

/**
 * Limits how far back closed rows are counted. An idle queue has no recent import, and each row of
 * the counted time is read.
 */
const LONGEST_MILLISECONDS = 60 * 60_000;

/**
 * A dead letter can be stored and closed between two imports. Its copy in the queue then looks like
 * a new message.
 */
async function countClosedSince(importedAt: number, context: OperationsContext): Promise<number> {
  const from = isoTime(Math.max(importedAt, context.clock() - LONGEST_MILLISECONDS));
  const [resolved, discarded] = await Promise.all([
    countMatches({ kind: "dead_letter", status: "resolved", from }, context),
    countMatches({ kind: "dead_letter", status: "discarded", from }, context),
  ]);
  return resolved + discarded;
}
