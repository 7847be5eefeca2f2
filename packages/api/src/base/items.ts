import { BatchGetItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import { isoTime } from "@todoke/core/base/time";
import { type Item, toItem } from "@todoke/core/dynamodb/attribute-value";
import type { OperationsContext } from "./context.ts";
import { ApiProblem } from "./problem.ts";

/**
 * A URL-safe id that sorts by time: the time and ten random characters. Two ids of the same
 * millisecond collide once in 10^15.
 */
export const newId = ({ clock, random }: Pick<OperationsContext, "clock" | "random">): string =>
  `${isoTime(clock())}-${Array.from({ length: 10 }, () => Math.floor(random() * 36).toString(36)).join("")}`;

/** Reads any number of items by key, with consistent reads. Missing items are left out. */
export async function readItems(
  dynamodb: DynamoDBClient,
  table: string,
  keys: readonly Item[],
  columns?: readonly string[],
): Promise<readonly Item[]> {
  const projection = columns && {
    ProjectionExpression: columns.map((name) => `#${name}`).join(", "),
    ExpressionAttributeNames: Object.fromEntries(columns.map((name) => [`#${name}`, name])),
  };
  const read = async (batch: Item[]): Promise<Item[]> => {
    const request = { Keys: batch, ConsistentRead: true, ...projection };
    const { Responses, UnprocessedKeys } = await dynamodb.send(
      new BatchGetItemCommand({ RequestItems: { [table]: request } }),
    );
    const found = Responses?.[table] ?? [];
    // DynamoDB cuts an answer at 16 MB. Read the rest, unless this call made no progress.
    const left = UnprocessedKeys?.[table]?.Keys ?? [];
    if (left.length >= batch.length) throw new ApiProblem("unavailable");
    return left.length === 0 ? found : [...found, ...(await read(left))];
  };
  return (await Promise.all(inBatches(keys, { maxEntries: 100 }).map(read))).flat();
}

/**
 * Builds an update that sets the given columns. Undefined values are skipped.
 *
 * @param values used by the update's condition, such as `:now`
 */
export function setColumns(columns: object, values: Readonly<Record<string, unknown>> = {}) {
  const given = Object.entries(columns).filter(([, value]) => value !== undefined);
  return {
    UpdateExpression: `SET ${given.map(([name]) => `#${name} = :${name}`).join(", ")}`,
    ExpressionAttributeNames: Object.fromEntries(given.map(([name]) => [`#${name}`, name])),
    ExpressionAttributeValues: toItem(
      { ...Object.fromEntries(given.map(([name, value]) => [`:${name}`, value])), ...values },
      "row",
    ),
  };
}
