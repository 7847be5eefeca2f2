// Finds and deletes the retry rows that no attempt removes, because SQS has given up on the message
// or the queue was purged.

import { DeleteItemCommand, QueryCommand } from "@aws-sdk/client-dynamodb";
import { ignoreFailedCondition } from "../dynamodb/conditions.ts";
import type { RetryColumns } from "../ops/columns.ts";
import { kinds, type OpsKind, type OpsRow } from "../ops/kinds.ts";
import { buildOpsQuery, deleteOpsRow, findOpsItems, pickOpsRow, toOpsKey } from "../ops/store.ts";
import type { OpsTable, Page, Paging } from "../ops/table.ts";
import { withErrorFacts } from "../upgrades/stored-errors.ts";

export interface ExpiredRetry {
  readonly id: string;
  /** The row counts how long its event has waited, or has a delay that has not ended. */
  readonly hasWaits: boolean;
}

/**
 * One page of a shard. `limit` also counts the rows that have not expired.
 *
 * @param shard one of `listRetryKinds`
 * @param before ISO 8601
 */
export async function listExpiredRetries(
  shard: OpsKind,
  before: string,
  { limit, cursor }: Paging,
  table: OpsTable,
): Promise<Page<ExpiredRetry>> {
  const shardQuery = buildOpsQuery(shard, table);
  const query = new QueryCommand({
    ...shardQuery,
    ConsistentRead: false,
    ProjectionExpression: "id, waits, not_before",
    FilterExpression: "expires_at < :before",
    ExpressionAttributeValues: {
      ...shardQuery.ExpressionAttributeValues,
      ":before": { S: before },
    },
    Limit: limit,
    ExclusiveStartKey: cursor === undefined ? undefined : toOpsKey({ ...shard, id: cursor }),
  });
  const { Items = [], LastEvaluatedKey } = await table.dynamodb.send(query);
  const rows = Items.map(({ id, waits, not_before }) => ({
    id: id?.S ?? "",
    hasWaits: waits !== undefined || (not_before?.S ?? "") > before,
  }));
  return { rows, next_cursor: LastEvaluatedKey?.id?.S };
}

/** Does nothing if an attempt has renewed the row since it was listed. */
export async function deleteExpiredRetry(
  shard: OpsKind,
  id: string,
  before: string,
  { dynamodb, tables }: OpsTable,
): Promise<void> {
  const command = new DeleteItemCommand({
    TableName: tables.Ops,
    Key: toOpsKey({ ...shard, id }),
    ConditionExpression: "expires_at < :before",
    ExpressionAttributeValues: { ":before": { S: before } },
  });
  await dynamodb.send(command).catch(ignoreFailedCondition);
}

interface LastError extends Pick<RetryColumns, "error" | "error_facts"> {
  /** Only in a {@link toFailureNoteRow}. */
  readonly queue_arn?: string;
  /** Only in a retry row. */
  readonly first_at?: string;
}

/**
 * Where a function has stored the last error of a message: its retry row, or a failure note
 * ({@link toFailureNoteRow}).
 */
export type LastErrorRow = OpsRow<LastError>;

/** A stored message can have this row in place of a retry row. Nothing writes it any more. */
export const toFailureNoteRow = (messageId: string): LastErrorRow =>
  kinds.subscriberFailure.row(messageId);

/** @returns one for each row, in their order */
export async function findLastErrors(
  rows: readonly LastErrorRow[],
  table: OpsTable,
): Promise<(LastError | undefined)[]> {
  const items = await findOpsItems(rows.map(toOpsKey), table);
  return rows.map((row) => {
    const stored = pickOpsRow(row, items);
    return stored && withErrorFacts({ ...stored, reason: "handler_failed" }, stored.error);
  });
}

/**
 * Call it after these errors are stored with the undelivered notifications. It never throws,
 * because a row that is not deleted expires anyway.
 */
export async function deleteLastErrors(
  rows: readonly LastErrorRow[],
  table: OpsTable,
): Promise<void> {
  await Promise.allSettled(rows.map((row) => deleteOpsRow(row, table)));
}
