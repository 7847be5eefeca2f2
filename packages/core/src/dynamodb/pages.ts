// Reads that can take several calls. Each throws the error of DynamoDB.
import {
  type DynamoDBClient,
  paginateScan,
  QueryCommand,
  type QueryCommandInput,
} from "@aws-sdk/client-dynamodb";
import type { Item } from "./attribute-value.ts";
import type { CallOptions } from "./requests.ts";

/**
 * Reads the pages of a query, until the caller stops. The SDK's `paginateQuery` sends the same input
 * for each page, whereas some callers change their `Limit`.
 */
export async function* queryPages(
  buildInput: (isFirstPage: boolean) => QueryCommandInput,
  dynamodb: DynamoDBClient,
  options?: CallOptions,
): AsyncGenerator<{ readonly items: Item[]; readonly count: number; readonly isLast: boolean }> {
  let ExclusiveStartKey: Item | undefined;
  do {
    const input = { ...buildInput(ExclusiveStartKey === undefined), ExclusiveStartKey };
    const page = await dynamodb.send(new QueryCommand(input), options);
    ExclusiveStartKey = page.LastEvaluatedKey;
    yield { items: page.Items ?? [], count: page.Count ?? 0, isLast: !ExclusiveStartKey };
  } while (ExclusiveStartKey);
}

export async function queryAll(
  input: QueryCommandInput,
  dynamodb: DynamoDBClient,
  options: CallOptions = {},
): Promise<{ readonly items: Item[]; readonly count: number }> {
  const pages = await Array.fromAsync(queryPages(() => input, dynamodb, options));
  return {
    items: pages.flatMap(({ items }) => items),
    count: pages.reduce((sum, { count }) => sum + count, 0),
  };
}

/** All items of a table as they are stored, page by page. It is strongly consistent. */
export async function* scanItems(
  dynamodb: DynamoDBClient,
  tableName: string,
  options: CallOptions = {},
): AsyncGenerator<Item[]> {
  const scan = { TableName: tableName, ConsistentRead: true };
  for await (const { Items = [] } of paginateScan({ client: dynamodb }, scan, options)) yield Items;
}
