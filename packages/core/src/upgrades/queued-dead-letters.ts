// Today the consumer stores a dead letter's row before it queues a copy. This file reads the queued
// messages that have no row, and the results of the jobs that have moved them.
import type { Label } from "../messages/attributes.ts";
import type { JobResultColumns } from "../ops/columns.ts";

/**
 * Why a labelled message of this component can lack its row.
 *
 * - `unnamed_row`: format 1 keeps dead letters only in their queue, so its label names no row.
 * - `left_to_sweeper`: in formats 2 to 9, a consumer that may not write to the table names it in
 *   `store_in`.
 *
 * @param tableName this component's table of dead letters
 * @returns undefined if the label is that of a stored row's copy, or of another component
 */
export function findUnstoredForm(
  { message_id, store_in }: Label,
  tableName: string,
): "unnamed_row" | "left_to_sweeper" | undefined {
  if (message_id === undefined) return "unnamed_row";
  return store_in === tableName ? "left_to_sweeper" : undefined;
}

/**
 * Whether the event id in a job's result may come from the message's body. Format 1 lacks that
 * column. A result with a message id is about a dead letter, whose event id is certain only if its
 * event was recorded.
 */
export const mayHaveGuessedId = (messageId: string | undefined, outcome: string): boolean =>
  messageId !== undefined && !outcome.endsWith("recorded");

/** Call it where a job's result is read. It then has `event_id_guessed`, whatever its format. */
export const withIdOrigin = <Result extends JobResultColumns>(result: Result) => ({
  ...result,
  event_id_guessed: result.event_id_guessed ?? mayHaveGuessedId(result.message_id, result.outcome),
});
