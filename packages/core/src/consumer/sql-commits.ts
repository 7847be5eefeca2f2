import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import type { TableClient } from "../dynamodb/get-items.ts";
import { shareReads } from "../dynamodb/read-row.ts";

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
  const { dynamodb, tableName: TableName } = ops;
  const readRow = shareReads(ops, timeLeft);
  // The id is in the partition key, so that many events do not share one partition.
  const keyOf = (eventId: string) => ({ kind: { S: `sql_commit ${eventId}` }, id: { S: "-" } });
  return {
    add(eventId) {
      const ttl = Math.floor(clock() / 1_000) + daysToSeconds(limits.defaultRetentionDays);
      const Item = { ...keyOf(eventId), ttl: { N: String(ttl) } };
      const abortSignal = abortBefore(timeLeft, limits.publishReserveMilliseconds);
      return dynamodb.send(new PutItemCommand({ TableName, Item }), { abortSignal });
    },
    has: async (eventId) => (await readRow(TableName, keyOf(eventId))) !== undefined,
  };
}
