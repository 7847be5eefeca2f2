import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { createBatchedRowReader } from "../dynamodb/read-row.ts";
import { kinds } from "../ops/kinds.ts";
import { putOpsItem, toOpsItem, toOpsKey } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";

/**
 * A note in the Ops table for each event with `load` that is about to commit a stored notification
 * in Postgres.
 *
 * A delivery commits in Postgres, and dies before it writes the inbox row. The next one loads the
 * event again, and sees the committed rows. If `write()` then returns no transaction, Todoke does
 * not ask Postgres, and would record the event with a wrong notification. With the note, the event
 * becomes a dead letter instead.
 *
 * Both methods throw the error of DynamoDB.
 */
export interface SqlCommits {
  /** Call it before COMMIT. */
  add(eventId: string): Promise<unknown>;
  /**
   * Call it after `load()`. The note is written before COMMIT, so it exists if `load()` has seen
   * the committed rows. Before `load()`, it could miss another consumer's commit.
   */
  has(eventId: string): Promise<boolean>;
}

export function createSqlCommits(table: OpsTable, timeLeft: TimeLeft): SqlCommits {
  const { tables, clock } = table;
  const readRow = createBatchedRowReader(table, timeLeft);
  return {
    add(eventId) {
      const abortSignal = abortBefore(timeLeft, limits.publishReserveMilliseconds);
      return putOpsItem(toOpsItem(kinds.sqlCommit(eventId), {}, clock()), table, { abortSignal });
    },
    async has(eventId) {
      const key = toOpsKey(kinds.sqlCommit(eventId));
      return (await readRow(tables.Ops, key)) !== undefined;
    },
  };
}
