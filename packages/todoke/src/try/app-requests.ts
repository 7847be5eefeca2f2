// Handles the requests of the app's own DynamoDB clients during a call of `todoke/test`, such as
// `tryEvent`. On AWS every table exists. Here a table is created when a request shows its key, or
// the test declares it.
import { json } from "node:stream/consumers";
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { findRequestFault } from "@todoke/local/faults/refusals";
import type { Connection } from "./app-clients.ts";
import { createResponse, parseRequest } from "./dynamodb-rules.ts";

export interface TableUse {
  readonly table: string;
  /**
   * Only the names and types of the key's attributes matter. Undefined for a Put, a Query and a
   * Scan.
   */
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

const DECLARE_TABLE_ADVICE =
  "The test does not know the table's keys and indexes. Declare the table in the option tables.";

/**
 * Builds the settings that connect an app's client to the local engine. Its handler creates the
 * tables that a request needs, and then passes the request on.
 */
export function createConnection(engine: Engine): Connection {
  const { url, dynamodb, declared, hasTable, createTablesFor } = engine;
  const { region, credentials, signer, requestHandler } = dynamodb.config;
  const handle: typeof requestHandler.handle = async (request, options) => {
    const input = parseRequest(request);
    // The engine's client checks this too, but a search of a missing table never gets that far.
    const fault = findRequestFault(input);
    if (fault) return createResponse(400, { __type: "ValidationException", message: fault });

    // A PartiQL statement can use any of the declared tables, so all of them are created.
    await createTablesFor(Object.keys(declared).map((table) => ({ table })));
    const uses = findTableUses(input);
    // A Query or a Scan shows no key, so it cannot create its table. A table that does not exist
    // yet is empty.
    const isSearch = /\.(Query|Scan)$/.test(request.headers["x-amz-target"]);
    if (isSearch && uses.some(({ table }) => !hasTable(table)))
      return createResponse(200, { Items: [], Count: 0, ScannedCount: 0 });
    await createTablesFor(uses);

    // An SDK from before 2023 may have no `endpointProvider`.
    const { protocol, hostname, port } = new URL(url);
    Object.assign(request, { protocol, hostname, port: Number(port), path: "/" });
    const { response } = await requestHandler.handle(request, options);
    // A table that is not declared has a guessed key and no index. If the engine refuses a request
    // for that reason, its error gets advice.
    const isDeclared = uses.every(({ table }) => Object.hasOwn(declared, table));
    if (response.statusCode !== 400 || isDeclared) return { response };
    const error = asObject(await json(response.body));
    const mayBeSchema =
      /ValidationException$/.test(String(error.__type)) && /key|index/i.test(String(error.message));
    return createResponse(
      400,
      mayBeSchema ? { ...error, message: `${error.message}. ${DECLARE_TABLE_ADVICE}` } : error,
    );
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

/** The tables and keys in a single request, a transaction or a batch. */
function findTableUses(input: unknown): TableUse[] {
  const { TableName, Key, TransactItems, RequestItems } = asObject(input);
  // Without a name, the engine refuses the request. An ARN ends with the name.
  if (typeof TableName === "string" && TableName !== "")
    return [{ table: TableName.replace(/^arn:.*\//, ""), key: Key ? parseKey(Key) : undefined }];
  if (Array.isArray(TransactItems))
    return TransactItems.flatMap(Object.values).flatMap(findTableUses);
  return Object.entries(asObject(RequestItems)).flatMap(([table, requests]) => {
    const keys = Array.isArray(requests)
      ? requests.map(({ DeleteRequest }) => DeleteRequest?.Key)
      : [asObject(requests).Keys].flat();
    return keys.flatMap((key) => findTableUses({ TableName: table, Key: key }));
  });
}

/** @param key as JSON on the wire, where a binary value is a text too */
function parseKey(key: unknown): TableUse["key"] {
  const entries = Object.entries(asObject(key)).map(([name, value]) => {
    const { S, N, B } = asObject(value);
    if (typeof B === "string") return [name, Buffer.from(B, "base64")];
    return [name, N === undefined ? S : Number(N)];
  });
  return Object.fromEntries(entries);
}
