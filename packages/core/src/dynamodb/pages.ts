// Reads that can take several calls. Each throws the error of DynamoDB.
import {
  type DynamoDBClient,
  paginateScan,
  QueryCommand,
  type QueryCommandInput,
} from "@aws-sdk/client-dynamodb";
import type { Item } from "./attribute-value.ts";
import type { CallOptions, NamedTable } from "./requests.ts";

/** Follows a query to its last page. */
export async function queryAll(
  input: QueryCommandInput,
  dynamodb: DynamoDBClient,
  options: CallOptions = {},
): Promise<{ readonly items: Item[]; readonly count: number }> {
  const items: Item[] = [];
  let count = 0;
  let ExclusiveStartKey: Item | undefined;
  do {
    const page = await dynamodb.send(new QueryCommand({ ...input, ExclusiveStartKey }), options);
    items.push(...(page.Items ?? []));
    count += page.Count ?? 0;
    ExclusiveStartKey = page.LastEvaluatedKey;
  } while (ExclusiveStartKey !== undefined);
  return { items, count };
}

/** All items of a table as they are stored, page by page. It is strongly consistent. */
export async function* scanItems(
  { dynamodb, tableName }: NamedTable,
  options: CallOptions = {},
): AsyncGenerator<Item[]> {
  const scan = { TableName: tableName, ConsistentRead: true };
  for await (const { Items = [] } of paginateScan({ client: dynamodb }, scan, options)) yield Items;
}
