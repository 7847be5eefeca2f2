// What a trial does with a request of the app's own client. On AWS every table exists. Here a table is
// created when its key is known.
import { Readable } from "node:stream";
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import { type Item, toUnrounded } from "@todoke/core/dynamodb/attribute-value";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { expressionFault } from "@todoke/local/faults/strict";
import type { Connection } from "./app-clients.ts";

export interface TableUse {
  readonly table: string;
  /** Undefined for a Put, a Query and a Scan. */
  readonly key?: Readonly<Record<string, unknown>> | undefined;
}

interface Engine {
  readonly url: string;
  readonly dynamodb: DynamoDBClient;
  /** The option `tables`. */
  readonly declared: Tables;
  hasTable(name: string): boolean;
  /** @throws TypeError if the key of a new table is unknown */
  createTablesFor(uses: readonly TableUse[]): Promise<void>;
}

export function createConnection(engine: Engine): Connection {
  const { url, dynamodb, declared, hasTable, createTablesFor } = engine;
  const { region, credentials, signer, requestHandler } = dynamodb.config;
  const handle: typeof requestHandler.handle = async (request, options) => {
    // Older versions of the SDK have a text here.
    const { body } = request;
    const input = JSON.parse(typeof body === "string" ? body : new TextDecoder().decode(body));
    const fault = expressionFault(input);
    if (fault) return answer(400, { __type: "ValidationException", message: fault });

    // A statement of PartiQL can use any of them.
    await createTablesFor(Object.keys(declared).map((table) => ({ table })));
    const { TableName, IndexName } = input;
    const isSearch = /\.(Query|Scan)$/.test(request.headers["x-amz-target"]);
    if (isSearch && !hasTable(TableName))
      return answer(200, { Items: [], Count: 0, ScannedCount: 0 });
    if (IndexName !== undefined && declared[TableName] === undefined) {
      throw new TypeError(
        `The index ${IndexName} of the table ${TableName} is unknown. Declare the table in the option tables.`,
      );
    }
    await createTablesFor(findTableUses(input));
    return requestHandler.handle(request, options);
  };
  return {
    region,
    useFipsEndpoint: async () => false,
    credentials,
    signer,
    endpointProvider: () => ({ url: new URL(url) }),
    requestHandler: { handle },
    cacheMiddleware: false,
  };
}

const answer = (statusCode: number, body: object) => ({
  response: { statusCode, headers: {}, body: Readable.from([Buffer.from(JSON.stringify(body))]) },
});

/** Of a single request, a transaction or a batch. */
function findTableUses(input: unknown): TableUse[] {
  const { TableName, Key, TransactItems, RequestItems } = asObject(input);
  // The SDK has written the key in DynamoDB's format.
  if (typeof TableName === "string")
    return [{ table: TableName, key: Key ? toUnrounded(Key as Item) : undefined }];
  if (Array.isArray(TransactItems))
    return TransactItems.flatMap(Object.values).flatMap(findTableUses);
  return Object.entries(asObject(RequestItems)).flatMap(([table, requests]) => {
    const keys = Array.isArray(requests)
      ? requests.map(({ DeleteRequest }) => DeleteRequest?.Key)
      : [asObject(requests).Keys].flat();
    return keys.flatMap((key) => findTableUses({ TableName: table, Key: key }));
  });
}
