// What the ElectroDB entities of the Ops table share. Each entity is in the module of its subject.
// The consumer and subscribers must not import those modules, because ElectroDB would add 250 KB to
// their bundles.
//
// - An entity drops a column that it does not declare, without an error.
// - Name no attribute `kind`, because the partition key would overwrite it.
// - Write a condition with OR in one `where`. ElectroDB joins a second `where` without brackets.
// - An entity validates only what it writes. A row of an earlier version is read as it is stored.

import {
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import { type Item, toPlain } from "../dynamodb/attribute-value.ts";
import { queryAll } from "../dynamodb/pages.ts";
import { type CallOptions, type Operation, toInput, toPut } from "../dynamodb/requests.ts";
import type { GetOptions, OpsTable, Page, Paging } from "./table.ts";

/** The key of a kind with many rows. `id` is one attribute, because each part of a template would become a column. */
export const keyOfKind = (kind: string) =>
  ({
    pk: { field: "kind", composite: [], template: kind, casing: "none" },
    sk: { field: "id", composite: ["id"], template: "${id}", casing: "none" },
  }) as const;

/** The key of a single row. */
export const keyOfFlag = (id: string) =>
  ({
    pk: { field: "kind", composite: [], template: "flag", casing: "none" },
    sk: { field: "id", composite: [], template: id, casing: "none" },
  }) as const;

/** A row as callers give and get it. Its module adds `ttl`, and an optional column may be undefined. */
export type Row<Columns> = {
  readonly [Name in keyof Columns as Exclude<Name, "ttl">]: undefined extends Columns[Name]
    ? Columns[Name] | undefined
    : Columns[Name];
};

type Defined<Columns> = { [Name in keyof Columns]: Exclude<Columns[Name], undefined> };

/** ElectroDB's types refuse `undefined`. An update keeps the stored value of such a column. */
export const withoutUndefined = <Columns extends object>(columns: Columns): Defined<Columns> =>
  // Object.fromEntries forgets the names, which are still those of `columns`.
  Object.fromEntries(
    Object.entries(columns).filter(([, value]) => value !== undefined),
  ) as Defined<Columns>;

/** @param get an entity's `get` for one row */
export const toKey = (get: Operation): Item => toInput(get, "Ops").Key ?? {};

/** Removes what only the table needs. The `__edb_` columns are there once an entity has updated the row. */
export function toRow<Columns>(item: Item): Columns {
  const { kind, ttl, __edb_e__, __edb_v__, ...columns } = item;
  // Only Todoke writes to Ops, and all rows of a kind have its columns.
  return toPlain(columns) as Columns;
}

// Each of these sends what an entity has built, and throws the error of DynamoDB.

export async function sendGet<Columns>(
  get: Operation,
  { dynamodb, tables }: OpsTable,
  { isConsistent = true, ...options }: GetOptions = {},
): Promise<Columns | undefined> {
  const input = { ...toInput(get, tables.Ops), ConsistentRead: isConsistent };
  const { Item } = await dynamodb.send(new GetItemCommand(input), options);
  return Item && toRow<Columns>(Item);
}

export async function sendPut(
  put: Operation,
  { dynamodb, tables }: OpsTable,
  options?: CallOptions,
): Promise<void> {
  await dynamodb.send(new PutItemCommand(toPut(put, tables.Ops)), options);
}

export async function sendUpdate(
  update: Operation,
  { dynamodb, tables }: OpsTable,
  options?: CallOptions,
): Promise<void> {
  await dynamodb.send(new UpdateItemCommand(toInput(update, tables.Ops)), options);
}

/** An entity whose key is from {@link keyOfKind}. */
interface KindEntity {
  get(key: { id: string }): Operation;
  readonly query: { byId(key: Record<never, never>): Operation };
}

/** One page of a kind whose ids sort by time. It is strongly consistent. */
export async function queryNewest<Columns>(
  entity: KindEntity,
  { limit, cursor }: Paging,
  { dynamodb, tables }: OpsTable,
): Promise<Page<Columns>> {
  const query = new QueryCommand({
    ...toInput(entity.query.byId({}), tables.Ops),
    ConsistentRead: true,
    ScanIndexForward: false,
    Limit: limit,
    ExclusiveStartKey: cursor === undefined ? undefined : toKey(entity.get({ id: cursor })),
  });
  const { Items = [], LastEvaluatedKey } = await dynamodb.send(query);
  return { rows: Items.map(toRow<Columns>), next_cursor: LastEvaluatedKey?.id?.S };
}

/** Counts a kind exactly. It reads all rows: 128 read units for each megabyte. */
export async function countAll(
  entity: KindEntity,
  { dynamodb, tables }: OpsTable,
): Promise<number> {
  const query = toInput(entity.query.byId({}), tables.Ops);
  return (await queryAll({ ...query, Select: "COUNT" }, dynamodb)).count;
}
