// What an unfinished item in a subscriber's inbox says about the rows of its `once`.
//
// - `once_committed` is set in the same DynamoDB transaction as the rows. Only this column lets a
//   retry skip them.
// - `sql_call` is the number of the call that has started a transaction in Postgres. It is set
//   before that transaction, so it proves no commit. The release adds `sql_committed` if it knows
//   of the commit. A retry asks the receipt in Postgres in both cases.
// - `once_writes` (compared-writes.ts) and the columns of stored-path.ts show whether a retry takes
//   another path.
//
// While the item has `once_committed` or `sql_call`, the end of its claim is in `held_until`, and
// not in `claimed_until`. Version 0.9 can neither claim nor skip such an item. So after a rollback,
// the notification becomes undelivered: its rows are not doubled, and its other work is not lost.
import type { Item } from "../dynamodb/attribute-value.ts";

export type OnceRows =
  | { readonly database: "dynamodb"; readonly isCommitted: true }
  | { readonly database: "postgres"; readonly isCommitted: boolean; readonly call: number };

export const IN_DYNAMODB: OnceRows = { database: "dynamodb", isCommitted: true };

export const STORED_ROWS_COLUMNS = ["once_committed", "sql_call", "sql_committed"];

/** @returns undefined if no rows are committed, or if the item is a receipt */
export function readOnceRows({
  once_committed,
  sql_call,
  sql_committed,
}: Item): OnceRows | undefined {
  if (once_committed) return IN_DYNAMODB;
  if (sql_call === undefined) return undefined;
  return {
    database: "postgres",
    isCommitted: sql_committed !== undefined,
    call: Number(sql_call.N),
  };
}

/** What operators see. */
export type StoredRows = "committed" | "maybe_committed";

export const toStoredRows = ({ isCommitted }: OnceRows): StoredRows =>
  isCommitted ? "committed" : "maybe_committed";

/** @param item needs {@link STORED_ROWS_COLUMNS} */
export function findStoredRows(item: Item): StoredRows | undefined {
  const rows = readOnceRows(item);
  return rows && toStoredRows(rows);
}

/** @returns epoch milliseconds, 0 if the claim is released, and undefined for a receipt */
export function readLeaseEnd({ claimed_until, held_until }: Item): number | undefined {
  const end = claimed_until ?? held_until;
  return end && Number(end.N);
}
