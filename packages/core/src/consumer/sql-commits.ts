import { limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import type { TableClient } from "../dynamodb/get-items.ts";
import { shareReads } from "../dynamodb/read-row.ts";
import { kinds } from "../ops/kinds.ts";
import { opsItem, opsKey, opsTableOf, putOpsItem } from "../ops/store.ts";

/**
 * The loaded events that were about to commit in Postgres, stored in the Ops table.
 *
 * Until DynamoDB has such an event, another delivery loads it again and sees its committed rows. If
 * `write()` then returns no transaction, nothing leads to the stored notification, and the event
 * would be recorded with a wrong one. This note turns that into a dead letter.
 *
 * Both methods throw the error of DynamoDB.
 */
export interface SqlCommits {
  /** Call it before COMMIT. */
  add(eventId: string): Promise<unknown>;
  /** Call it after `load()`. If that has seen the rows, the note exists too. */
  has(eventId: string): Promise<boolean>;
}

export function createSqlCommits(ops: TableClient, clock: Clock, timeLeft: TimeLeft): SqlCommits {
  const table = opsTableOf(ops.dynamodb, ops.tableName);
  const readRow = shareReads(ops, timeLeft);
  return {
    add(eventId) {
      const abortSignal = abortBefore(timeLeft, limits.publishReserveMilliseconds);
      return putOpsItem(opsItem(kinds.sqlCommit(eventId), {}, clock()), table, { abortSignal });
    },
    async has(eventId) {
      const key = opsKey(kinds.sqlCommit(eventId));
      return (await readRow(ops.tableName, key)) !== undefined;
    },
  };
}
