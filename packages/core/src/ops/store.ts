// Reads rows of any kind from the Ops table, and writes those that kinds.ts declares. Only core and
// the lab use this file. A module that needs a condition builds its own command, and takes the key
// and the TTL from here.

import {
  DeleteItemCommand,
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  type QueryCommandInput,
  type TransactWriteItem,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { daysToSeconds } from "../base/limits.ts";
import { type Item, toItem, toPlain } from "../dynamodb/attribute-value.ts";
import { batchGet, type ReadOptions } from "../dynamodb/get-items.ts";
import { pickTable } from "../dynamodb/handle.ts";
import { queryAll } from "../dynamodb/pages.ts";
import type { CallOptions } from "../dynamodb/requests.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import type { OpsKind, OpsRow } from "./kinds.ts";
import type { GetOptions, OpsTable, Page, Paging, Stored } from "./table.ts";

export const toOpsKey = ({ kind, id }: Pick<OpsRow, "kind" | "id">): Item => ({
  kind: { S: kind },
  id: { S: id },
});

/** @param now epoch milliseconds @returns epoch seconds */
export const computeTtl = (days: number, now: number): number =>
  Math.floor(now / 1_000) + daysToSeconds(days);

/**
 * @param now epoch milliseconds, from which the lifetime counts
 * @returns epoch seconds, or undefined for a kind that never expires
 */
export const computeOpsTtl = ({ days }: OpsKind, now: number): number | undefined =>
  days === undefined ? undefined : computeTtl(days, now);

/** A whole row with its key and TTL. Undefined columns are left out. @param now see {@link computeOpsTtl} */
export const toOpsItem = <Columns extends object>(
  row: OpsRow<Columns>,
  columns: NoInfer<Columns>,
  now: number,
): Item => toItem({ ...columns, kind: row.kind, id: row.id, ttl: computeOpsTtl(row, now) }, "Ops");

/** Removes what only the table needs. The `__edb_` columns are there once an entity has updated the row. */
export function toRow<Columns>(item: Item): Columns {
  const { kind, ttl, __edb_e__, __edb_v__, ...columns } = item;
  // Only Todoke writes to Ops, and all rows of a kind have its columns.
  return toPlain(columns) as Columns;
}

/** {@link toRow}, with the type of a kind in kinds.ts. */
export const parseOpsItem = <Columns>(_kind: OpsKind<Columns>, item: Item): Stored<Columns> =>
  toRow(item);

/** The input of a query for all rows of a kind, in the order of their ids. */
export const buildOpsQuery = ({ kind }: OpsKind, { tables }: OpsTable) => ({
  TableName: tables.Ops,
  KeyConditionExpression: "kind = :kind",
  ExpressionAttributeValues: { ":kind": { S: kind } },
  ConsistentRead: true,
});

/**
 * The input of a query for the rows between two times, both included. It is eventually consistent.
 * An id is a time and a suffix, and `~` sorts after every suffix.
 */
export const buildOpsRangeQuery = (
  { kind }: OpsKind,
  from: string,
  to: string,
  table: OpsTable,
) => ({
  TableName: table.tables.Ops,
  KeyConditionExpression: "kind = :kind AND id BETWEEN :from AND :to",
  ExpressionAttributeValues: { ":kind": { S: kind }, ":from": { S: from }, ":to": { S: `${to}~` } },
});

/** The input of a query for the keys of the retry rows that have begun to fail since a time. */
export const buildFailingQuery = ({ kind }: OpsKind, since: string, { tables }: OpsTable) => ({
  TableName: tables.Ops,
  IndexName: "failing",
  KeyConditionExpression: "kind = :kind AND failing_since >= :since",
  ExpressionAttributeValues: { ":kind": { S: kind }, ":since": { S: since } },
});

/** A write that fails if the row exists. @param Item from {@link toOpsItem} */
export const putIfNew = (tables: TableNames<"Ops">, Item: Item): TransactWriteItem => ({
  Put: { TableName: tables.Ops, Item, ConditionExpression: "attribute_not_exists(id)" },
});

// Each of these makes one call, and throws the error of DynamoDB.

export async function getRowByKey<Columns>(
  Key: Item,
  { dynamodb, tables }: OpsTable,
  { isConsistent = true, ...options }: GetOptions = {},
): Promise<Columns | undefined> {
  const get = { TableName: tables.Ops, Key, ConsistentRead: isConsistent };
  const { Item } = await dynamodb.send(new GetItemCommand(get), options);
  return Item && toRow<Columns>(Item);
}

export const getOpsRow = <Columns>(
  row: OpsRow<Columns>,
  table: OpsTable,
  options?: GetOptions,
): Promise<Stored<Columns> | undefined> => getRowByKey(toOpsKey(row), table, options);

/** @param Item from {@link toOpsItem} */
export const putOpsItem = (Item: Item, { dynamodb, tables }: OpsTable, options?: CallOptions) =>
  dynamodb.send(new PutItemCommand({ TableName: tables.Ops, Item }), options);

/** It needs no time, because a flag has no TTL. */
export async function putFlag<Columns extends object>(
  flag: OpsRow<Columns>,
  columns: NoInfer<Columns>,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> {
  await putOpsItem({ ...toItem(columns, "Ops"), ...toOpsKey(flag) }, table, options);
}

/** Creates the row, or keeps its other columns. @param now see {@link computeOpsTtl} */
export async function updateOpsRow<Columns extends object>(
  row: OpsRow<Columns>,
  columns: NoInfer<Columns>,
  now: number,
  { dynamodb, tables }: OpsTable,
  options?: CallOptions,
): Promise<void> {
  const values = toItem({ ...columns, ttl: computeOpsTtl(row, now) }, "Ops");
  const entries = Object.entries(values);
  const update = new UpdateItemCommand({
    TableName: tables.Ops,
    Key: toOpsKey(row),
    UpdateExpression: `SET ${entries.map(([name]) => `#${name} = :${name}`).join(", ")}`,
    ExpressionAttributeNames: Object.fromEntries(entries.map(([name]) => [`#${name}`, name])),
    ExpressionAttributeValues: Object.fromEntries(
      entries.map(([name, value]) => [`:${name}`, value]),
    ),
  });
  await dynamodb.send(update, options);
}

export const deleteOpsRow = (row: OpsRow, { dynamodb, tables }: OpsTable, options?: CallOptions) =>
  dynamodb.send(new DeleteItemCommand({ TableName: tables.Ops, Key: toOpsKey(row) }), options);

interface PageOptions extends Paging, GetOptions {
  readonly isDescending?: boolean;
}

/** One page of a kind's rows, in the order of their ids. */
export async function queryOpsPage<Columns>(
  input: QueryCommandInput,
  toStartKey: (id: string) => Item,
  { dynamodb }: OpsTable,
  { limit, cursor, isDescending = false, isConsistent = true, ...options }: PageOptions = {},
): Promise<Page<Columns>> {
  const query = new QueryCommand({
    ...input,
    ConsistentRead: isConsistent,
    ScanIndexForward: !isDescending,
    Limit: limit,
    ExclusiveStartKey: cursor === undefined ? undefined : toStartKey(cursor),
  });
  const { Items = [], LastEvaluatedKey } = await dynamodb.send(query, options);
  return { rows: Items.map(toRow<Columns>), next_cursor: LastEvaluatedKey?.id?.S };
}

export const queryOpsRows = <Columns>(
  kind: OpsKind<Columns>,
  table: OpsTable,
  options?: PageOptions,
): Promise<Page<Stored<Columns>>> =>
  queryOpsPage(buildOpsQuery(kind, table), (id) => toOpsKey({ ...kind, id }), table, options);

// These can make several calls.

/** All rows of a kind, in the order of their ids. */
export async function queryAllOpsRows<Columns>(
  kind: OpsKind<Columns>,
  table: OpsTable,
  { isConsistent = true, ...options }: GetOptions = {},
): Promise<Stored<Columns>[]> {
  const query = { ...buildOpsQuery(kind, table), ConsistentRead: isConsistent };
  const { items } = await queryAll(query, table.dynamodb, options);
  return items.map((item) => parseOpsItem(kind, item));
}

export const findOpsItems = (
  keys: readonly Item[],
  table: OpsTable,
  options?: ReadOptions,
): Promise<Item[]> => batchGet(pickTable(table, "Ops"), keys, options);

export function pickOpsRow<Columns>(
  row: OpsRow<Columns>,
  items: readonly Item[],
): Stored<Columns> | undefined {
  const item = items.find(({ kind, id }) => kind?.S === row.kind && id?.S === row.id);
  return item && parseOpsItem(row, item);
}
