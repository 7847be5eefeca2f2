// DynamoDB limits the keys of a global index as it limits those of a table. dynoxide checks only the
// table's.
import { isDeepStrictEqual } from "node:util";
import { limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import { parseChangedPaths, resolveName, resolveValue, toBytes } from "./expression-text.ts";
import { asRecords, type Params } from "./wire.ts";

/** Makes a call that changes nothing. @returns the body of the response, also if that is an error */
export type ReadEngine = (operation: string, input: Params) => Promise<Params>;

export interface IndexKeyFault {
  readonly message: string;
  readonly row: { readonly TableName: unknown; readonly Key: Params };
}

const measureBytes = (value: unknown): number => toBytes(value)?.length ?? 0;

/**
 * Why DynamoDB would refuse a Put or an Update for the size of a global index's key, if so.
 *
 * The sources do not show DynamoDB's answer in these cases, so they pass: a local index, PartiQL, a
 * row that lacks the index's other key, and a stored value that the write does not change.
 *
 * @param write the parameters of any action. Only a Put or an Update can have a fault
 * @see https://github.com/scylladb/scylladb/blob/f4a4091ca28efb8c06c3422fdaac1d2f02e5614f/test/alternator/test_gsi.py#L629,
 *   which tests both limits as DynamoDB has them
 * @see https://github.com/wellcomecollection/platform/issues/2285, which quotes DynamoDB's answer
 */
export async function findIndexKeyFault(
  write: Params,
  readEngine: ReadEngine,
): Promise<IndexKeyFault | undefined> {
  const { TableName, Item, Key, UpdateExpression, ExpressionAttributeValues } = write;
  if (!Item && !UpdateExpression) return undefined;
  // Most writes have no long value, and need no further call to the engine.
  const values = (Item ? [Item] : [Key, ExpressionAttributeValues]).map(asObject);
  const isShort = (value: unknown) => measureBytes(value) <= limits.sortKeyBytes;
  if (values.flatMap(Object.values).every(isShort)) return undefined;

  const { Table } = await readEngine("DescribeTable", { TableName });
  const indexes = asRecords(asObject(Table).GlobalSecondaryIndexes);
  if (indexes.length === 0) return undefined;
  const stored = Item ? {} : await readRow(write, readEngine);
  const row = Item ? asObject(Item) : applyUpdate(write, stored);
  const [message] = indexes.flatMap(({ IndexName, KeySchema }) => {
    const keys = asRecords(KeySchema).map(({ AttributeName, KeyType }) => ({
      name: String(AttributeName),
      maxBytes: KeyType === "HASH" ? limits.partitionKeyBytes : limits.sortKeyBytes,
    }));
    if (!keys.every(({ name }) => Object.hasOwn(row, name))) return [];
    return keys.flatMap(({ name, maxBytes }) => {
      const sizeBytes = measureBytes(row[name]);
      return sizeBytes > maxBytes && !isDeepStrictEqual(row[name], stored[name])
        ? `One or more parameter values were invalid: Size limit exceeded for Index Key ${name} Actual Size: ${sizeBytes} bytes Max Size: ${maxBytes} bytes IndexName: ${IndexName}`
        : [];
    });
  });
  if (message === undefined) return undefined;
  const keyNames = asRecords(asObject(Table).KeySchema).map((key) => String(key.AttributeName));
  const tableKey = Object.fromEntries(keyNames.map((name) => [name, row[name]]));
  return { message, row: { TableName, Key: tableKey } };
}

const readRow = async ({ TableName, Key }: Params, readEngine: ReadEngine): Promise<Params> =>
  asObject((await readEngine("GetItem", { TableName, Key, ConsistentRead: true })).Item);

/** `a = :v`, or `a = if_not_exists(b, :v)`. The `a` of `b.a = :v` is not an attribute of the row. */
const ASSIGNMENT = /(?<![\w#]|\.\s*)(#?\w+)\s*=\s*(?:if_not_exists\s*\(\s*(#?\w+)\s*,\s*)?(:\w+)/g;

/** The row after an update. An attribute that it changes in any other way than {@link ASSIGNMENT} is left out. */
function applyUpdate(update: Params, stored: Params): Params {
  const changed = new Set(parseChangedPaths(update).map(([attribute]) => attribute));
  const kept = Object.entries(stored).filter(([name]) => !changed.has(name));
  const assigned = [...String(update.UpdateExpression).matchAll(ASSIGNMENT)].map(
    ([, target = "", preferred, value]) => {
      const existing = preferred === undefined ? undefined : stored[resolveName(preferred, update)];
      return [resolveName(target, update), existing ?? resolveValue(value, update)];
    },
  );
  return { ...asObject(update.Key), ...Object.fromEntries([...kept, ...assigned]) };
}
