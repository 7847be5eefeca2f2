// Turns what an entity builds into input for the SDK. ADR 3 says why `.go()` is not used.
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { toItem } from "../dynamodb/attribute-value.ts";

export interface InboxTable {
  readonly dynamodb: DynamoDBClient;
  /** The deployed name. */
  readonly tableName: string;
}

export interface CallOptions {
  readonly abortSignal?: AbortSignal;
}

/** The result of `.params()`. Its values are plain. */
interface Params {
  readonly TableName: string;
  readonly Key?: object;
  readonly Item?: object;
  readonly ConditionExpression: string | undefined;
  readonly UpdateExpression?: string;
  readonly ExpressionAttributeNames?: Record<string, string>;
  readonly ExpressionAttributeValues?: object;
}

/**
 * The options of every request. Receipts, index entries and rows of other programs do not name their
 * entity. Without `ignoreOwnership`, ElectroDB would add a filter that hides them.
 */
const inTable = (table: string) => ({ table, ignoreOwnership: true });

/** A read or a write of an entity, before `.params()`. */
export interface Operation {
  params<Result>(options: { table: string }): Result;
}

/** The input of a read, with values in DynamoDB's format. */
export function toInput(operation: Operation, table: string) {
  const params = operation.params<Params>(inTable(table));
  const { Key, Item, ExpressionAttributeValues: values } = params;
  return {
    ...params,
    Key: Key && toItem(Key, table),
    Item: Item && toItem(Item, table),
    ExpressionAttributeValues: values && toItem(values, table),
  };
}

/** ElectroDB ends each SET clause with these two. They can also be the whole clause. */
const SETS_ENTITY = /(^SET|,) #__edb_e__ = :\w+, #__edb_v__ = :\w+/;

/**
 * The input of a write. ElectroDB adds the entity's name and version to each put and update, and has
 * no option against it. They are taken out: receipts are stored permanently, and must stay small.
 */
export function toChange(operation: Operation, table: string) {
  const input = toInput(operation, table);
  return {
    ...input,
    Item: withoutEntity(input.Item),
    UpdateExpression: input.UpdateExpression?.replace(SETS_ENTITY, "").trim(),
    ExpressionAttributeNames: withoutEntity(input.ExpressionAttributeNames),
    ExpressionAttributeValues: withoutEntity(input.ExpressionAttributeValues),
  };
}

function withoutEntity<Value>(map: Readonly<Record<string, Value>> = {}) {
  const kept = Object.entries(map).filter(([name]) => !name.includes("__edb_"));
  // DynamoDB refuses an empty map of names or values.
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}
