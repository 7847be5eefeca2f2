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
export interface Params {
  readonly TableName: string;
  readonly Key?: object;
  readonly Item?: object;
  readonly ConditionExpression?: string;
  readonly UpdateExpression?: string;
  readonly ExpressionAttributeNames?: Record<string, string>;
  readonly ExpressionAttributeValues?: object;
}

/**
 * The options of every request. Receipts, index entries and rows of other programs do not name their
 * entity. Without `ignoreOwnership`, ElectroDB would add a filter that hides them.
 */
export const inTable = (table: string) => ({ table, ignoreOwnership: true });

/** Converts the values to DynamoDB's format. */
export function toInput({ Key, Item, ExpressionAttributeValues: values, ...rest }: Params) {
  return {
    ...rest,
    Key: Key && toItem(Key, rest.TableName),
    Item: Item && toItem(Item, rest.TableName),
    ExpressionAttributeValues: values && toItem(values, rest.TableName),
  };
}

/** The result of `.get([…]).params()`. */
export type BatchParams = readonly {
  readonly RequestItems: Readonly<Record<string, { readonly Keys: readonly object[] }>>;
}[];

/** For `batchGet`, which also repeats what DynamoDB leaves unread. ElectroDB does not. */
export const toKeys = (batches: BatchParams) =>
  batches
    .flatMap(({ RequestItems }) => Object.values(RequestItems))
    .flatMap(({ Keys }) => Keys.map((key) => toItem(key, "key")));
