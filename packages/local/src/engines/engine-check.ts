import { randomUUID } from "node:crypto";
import { DynamoDB, TransactionCanceledException } from "@aws-sdk/client-dynamodb";
import { asObject } from "@todoke/core/base/object";
import { clientConfig } from "../base/clients.ts";
import { messageOf, UsageError } from "../base/usage-error.ts";
import { type PartiqlDialect, toCommaClauses } from "../faults/strict.ts";
import { createTables } from "./tables.ts";

const table = {
  fields: { id: "string", shard: "string" },
  primaryIndex: { hashKey: "id" },
  globalIndexes: { sparse: { hashKey: "shard", projection: "keys-only" } },
  ttl: "ttl",
} as const;
const Key = { id: { S: "1" } };
const Item = { ...Key, shard: { S: "1" } };

/**
 * Tries each DynamoDB feature that Todoke needs on the user's own engine, in a temporary table.
 * The functions would treat a missing feature as an outage, and retry without end.
 *
 * @returns the PartiQL dialect that the engine understands
 * @throws UsageError that names the first missing feature
 */
export async function checkEngine(endpoint: string): Promise<PartiqlDialect> {
  const createUsageError = (cause: string) =>
    new UsageError(
      `The DynamoDB at ${endpoint} ${cause}. Unset AWS_ENDPOINT_URL_DYNAMODB to use the built-in engine, or set it to a running dynoxide.`,
    );
  if (URL.parse(endpoint)?.protocol !== "http:")
    throw createUsageError("is not an http:// address");
  const requireFeature = async <T>(feature: string, attempt: Promise<T | false>): Promise<T> => {
    const result = await attempt.catch((error: unknown) => {
      throw createUsageError(`lacks ${feature} (${describeError(error)})`);
    });
    if (result === false) throw createUsageError(`lacks ${feature}`);
    return result;
  };

  await using cleanup = new AsyncDisposableStack();
  const client = new DynamoDB({
    ...clientConfig(endpoint, 1),
    requestHandler: { requestTimeout: 10_000, throwOnRequestTimeout: true },
  });
  cleanup.defer(() => client.destroy());
  await client.listTables({ Limit: 1 }).catch((error: unknown) => {
    throw createUsageError(`does not answer (${describeError(error)})`);
  });
  const TableName = `todoke-check-${randomUUID()}`;
  cleanup.defer(async () => void (await client.deleteTable({ TableName }).catch(() => {})));
  await requireFeature(
    "tables with a global index and TTL",
    createTables(client, { [TableName]: table }),
  );

  const Put = {
    TableName,
    Item,
    ConditionExpression: "attribute_not_exists(id)",
    ReturnValuesOnConditionCheckFailure: "ALL_OLD",
  } as const;
  const create = () => client.transactWriteItems({ TransactItems: [{ Put }] });
  await requireFeature("TransactWriteItems, which records events", create());
  await requireFeature(
    "ReturnValuesOnConditionCheckFailure in transactions, which identifies duplicates",
    create().then(() => false, returnsStoredItem),
  );
  await requireFeature(
    "BatchGetItem",
    client.batchGetItem({ RequestItems: { [TableName]: { Keys: [Key] } } }),
  );
  const puts = [{ PutRequest: { Item } }];
  await requireFeature(
    "BatchWriteItem",
    client.batchWriteItem({ RequestItems: { [TableName]: puts } }),
  );
  await requireFeature(
    "Query on a global index, which finds pending events",
    client.query({
      TableName,
      IndexName: "sparse",
      KeyConditionExpression: "#shard = :shard",
      ExpressionAttributeNames: { "#shard": "shard" },
      ExpressionAttributeValues: { ":shard": Item.shard },
    }),
  );
  return await requireFeature(
    "conditional PartiQL updates in BatchExecuteStatement, which mark events as sent",
    findDialect(client, TableName),
  );
}

const describeError = (error: unknown): string =>
  messageOf(error).split("\n")[0] || String(asObject(error).code);

const returnsStoredItem = (error: unknown): boolean =>
  error instanceof TransactionCanceledException &&
  error.CancellationReasons?.[0]?.Item !== undefined;

/** Reads the row afterwards, because an engine may accept a statement and apply only part of it. */
async function findDialect(client: DynamoDB, TableName: string): Promise<PartiqlDialect | false> {
  const documented = `UPDATE "${TableName}" SET "a"=? SET "b"=? REMOVE "c" REMOVE "shard" WHERE "id"=? AND "shard"=?`;
  for (const dialect of ["documented", "commas"] as const) {
    const Statement = dialect === "commas" ? toCommaClauses(documented) : documented;
    const Statements = [{ Statement, Parameters: [{ S: "a" }, { S: "b" }, Key.id, Item.shard] }];
    const update = () => client.batchExecuteStatement({ Statements }).catch(() => undefined);
    await client.putItem({ TableName, Item });
    await update();
    const { Item: row } = await client.getItem({ TableName, Key, ConsistentRead: true });
    const isApplied = row?.a?.S === "a" && row.b?.S === "b" && row.shard === undefined;
    const secondError = (await update())?.Responses?.[0]?.Error;
    if (isApplied && secondError?.Code === "ConditionalCheckFailed") return dialect;
  }
  return false;
}
