import { toItem } from "./attribute-value.ts";

export interface CallOptions {
  readonly abortSignal?: AbortSignal;
}

/** The result of `.params()`. Its values are plain. */
interface Params {
  readonly TableName: string;
  readonly Key?: object;
  readonly Item?: object;
  readonly ConditionExpression: string | undefined;
  readonly UpdateExpression: string | undefined;
  readonly ExpressionAttributeNames?: Record<string, string>;
  readonly ExpressionAttributeValues?: object;
}

/**
 * The options of every request. Receipts, index entries and rows of other programs do not name their
 * entity. Without `ignoreOwnership`, ElectroDB would add a filter that hides them.
 */
const toParamsOptions = (table: string) => ({ table, ignoreOwnership: true });

/** A read or a write of an entity, before `.params()`. */
export interface Operation {
  params<Result>(options: { table: string }): Result;
}

/** The input of a request, with values in DynamoDB's format. */
export function toInput(operation: Operation, table: string) {
  const params = operation.params<Params>(toParamsOptions(table));
  const { Key, Item, ExpressionAttributeValues: values } = params;
  return {
    ...params,
    Key: Key && toItem(Key, table),
    Item: Item && toItem(Item, table),
    ExpressionAttributeValues: values && toItem(values, table),
  };
}

/**
 * The input of a put. ElectroDB adds the entity's name and version to each item, and has no option
 * to turn that off. They are left out, because nothing reads them, and there are many receipts and
 * sweeper runs.
 */
export function toPut(operation: Operation, table: string) {
  const input = toInput(operation, table);
  const { __edb_e__, __edb_v__, ...Item } = input.Item ?? {};
  return { ...input, Item };
}
