// Reads the retry rows that rows.ts writes, also those that are no longer current.

import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "../dynamodb/attribute-value.ts";
import { queryPages } from "../dynamodb/pages.ts";
import type { RetryColumns } from "../ops/columns.ts";
import { kinds, type OpsKind, type QueueReader } from "../ops/kinds.ts";
import {
  buildFailingQuery,
  buildOpsQuery,
  findOpsItems,
  parseOpsItem,
  pickOpsRow,
  toOpsKey,
} from "../ops/store.ts";
import type { OpsTable, Stored } from "../ops/table.ts";
import { withErrorFacts } from "../upgrades/stored-errors.ts";
import { listRetryKinds, toRetryRow } from "./rows.ts";

/** What lists and the overview need. */
const COLUMNS = [
  "id",
  "message_id",
  "event_id",
  "event_type",
  "message_group_id",
  "redriven",
  "reason",
  "dependency",
  "error",
  "error_facts",
  "waits_for",
  "attempts",
  "sent_at",
  "first_at",
  "waiting_since",
  "failing_since",
  "last_at",
  "next_at",
  "paused_until",
  "granted_until",
  "deadline",
  "expires_at",
] as const;
export type StoredRetry = Pick<Stored<RetryColumns>, (typeof COLUMNS)[number]>;

const withFacts = (row: Stored<RetryColumns>) => withErrorFacts(row, row.error);

/**
 * An eventually consistent read of one reader's rows.
 *
 * @returns `isCapped` if a shard has more rows
 */
export async function listRetryRows(
  reader: QueueReader,
  perShard: number,
  table: OpsTable,
): Promise<{ readonly rows: StoredRetry[]; readonly isCapped: boolean }> {
  const shards = await Promise.all(
    listRetryKinds(reader).map((kind) => readShard(kind, perShard, table)),
  );
  return {
    rows: shards.flatMap(({ rows }) => rows),
    isCapped: shards.some(({ isCapped }) => isCapped),
  };
}

async function readShard(kind: OpsKind<RetryColumns>, limit: number, table: OpsTable) {
  const rows: StoredRetry[] = [];
  const buildInput = () => ({
    ...buildOpsQuery(kind, table),
    ConsistentRead: false,
    ProjectionExpression: COLUMNS.map((name) => `#${name}`).join(", "),
    ExpressionAttributeNames: Object.fromEntries(COLUMNS.map((name) => [`#${name}`, name])),
    Limit: limit - rows.length,
  });
  for await (const { items, isLast } of queryPages(buildInput, table.dynamodb)) {
    rows.push(...items.map((item) => withFacts(parseOpsItem(kind, sortColumns(item)))));
    if (rows.length >= limit) return { rows, isCapped: !isLast };
  }
  return { rows, isCapped: false };
}

/**
 * DynamoDB promises no order of attributes, and the local engine shuffles them for each item. V8 then
 * gives each row a shape of its own, which makes every pass over thousands of rows much slower.
 */
function sortColumns(item: Item): Item {
  const ordered: Item = {};
  for (const name of COLUMNS) if (item[name]) ordered[name] = item[name];
  return ordered;
}

/** @returns the rows that exist, in no order */
export async function findRetryRows(
  reader: QueueReader,
  ids: readonly string[],
  table: OpsTable,
): Promise<StoredRetry[]> {
  const keys = ids.map((id) => toOpsKey(toRetryRow(reader, id)));
  const items = await findOpsItems(keys, table, { columns: COLUMNS });
  // The kind only gives the result its type, so any shard will do.
  return items.map((item) => withFacts(parseOpsItem(kinds.retry(reader, 0), item)));
}

/** Reads all columns, for several readers at once. @returns a function that gives each row, if it exists */
export async function findWholeRetryRows(
  rowsToRead: readonly { readonly reader: QueueReader; readonly id: string }[],
  table: OpsTable,
): Promise<(reader: QueueReader, id: string) => Stored<RetryColumns> | undefined> {
  const keys = rowsToRead.map(({ reader, id }) => toOpsKey(toRetryRow(reader, id)));
  const items = await findOpsItems(keys, table);
  return (reader, id) => {
    const row = pickOpsRow(toRetryRow(reader, id), items);
    return row && withFacts(row);
  };
}

/** One reader's rows among the items of `findRetryItemsOfEvent`. */
export const pickRetryRows = (
  reader: QueueReader,
  items: readonly Item[],
): Stored<RetryColumns>[] =>
  listRetryKinds(reader).flatMap((kind) =>
    items
      .filter((item) => item.kind?.S === kind.kind)
      .map((item) => withFacts(parseOpsItem(kind, item))),
  );

/**
 * The ids of the rows that have begun to fail since a time, in ISO 8601.
 *
 * @returns undefined if a shard may have more than `perShard`
 */
export async function listNewFailureIds(
  reader: QueueReader,
  since: string,
  perShard: number,
  table: OpsTable,
): Promise<string[] | undefined> {
  const pages = await Promise.all(
    listRetryKinds(reader).map((kind) => {
      const query = { ...buildFailingQuery(kind, since, table), Limit: perShard };
      return table.dynamodb.send(new QueryCommand(query));
    }),
  );
  if (pages.some(({ LastEvaluatedKey }) => LastEvaluatedKey)) return undefined;
  return pages.flatMap(({ Items = [] }) => Items.flatMap(({ id }) => id?.S ?? []));
}
