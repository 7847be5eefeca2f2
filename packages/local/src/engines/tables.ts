import {
  type AttributeDefinition,
  CreateTableCommand,
  DeleteItemCommand,
  DescribeTableCommand,
  DescribeTimeToLiveCommand,
  type DynamoDBClient,
  DynamoDBServiceException,
  type KeySchemaElement,
  type Projection,
  paginateScan,
  ResourceNotFoundException,
  type TableDescription,
  UpdateTableCommand,
  UpdateTimeToLiveCommand,
  waitUntilTableExists,
} from "@aws-sdk/client-dynamodb";
import { isFailedCondition } from "@todoke/core/dynamodb/conditions";
import type { Table as SimpleTable } from "@todoke/core/dynamodb/tables";
import { UsageError } from "../base/usage-error.ts";

type Key = string | readonly string[];
type GlobalIndex = Pick<NonNullable<SimpleTable["globalIndexes"]>[string], "projection"> & {
  readonly hashKey: Key;
  readonly rangeKey?: Key;
};
/** In an app's `sst.aws.Dynamo`, the keys of a global index can consist of several attributes. */
type Table = Omit<SimpleTable, "globalIndexes"> & {
  readonly globalIndexes?: Readonly<Record<string, GlobalIndex>>;
};
type Tables = Readonly<Record<string, Table>>;

/**
 * Creates the tables and global indexes that are missing, and enables TTL. A table's name is its
 * link name, without the app and stage that SST adds on AWS.
 *
 * @param onProblem is called for each index that the engine cannot provide
 * @throws UsageError if DynamoDB refuses a declaration, or a stored table has other keys. Only the
 *   user can decide to delete its rows.
 */
export async function createTables(
  client: DynamoDBClient,
  tables: Tables,
  onProblem: (problem: string) => void = () => {},
): Promise<void> {
  // One at a time: DynamoDB Local fails when several tables with indexes are created at once.
  for (const [TableName, table] of Object.entries(tables)) {
    if (TableName.length < 3) {
      throw new UsageError(
        `The name of the table ${TableName} is too short. A local table has its name in sst.config.ts, and DynamoDB needs at least 3 characters.`,
      );
    }
    try {
      const stored =
        (await describeTable(client, TableName)) ?? (await createTable(client, TableName, table));
      for (const index of findMissingIndexes(stored, table)) {
        const update = new UpdateTableCommand({
          TableName,
          AttributeDefinitions: toAttributeDefinitions(table).filter((attribute) =>
            usesAsKey(index, attribute),
          ),
          GlobalSecondaryIndexUpdates: [{ Create: index }],
        });
        await client.send(update).catch((error: unknown) => {
          if (!isComposite(index) || !isRefusal(error)) throw error;
          onProblem(
            `The index ${index.IndexName} of ${TableName} is not available locally, because this DynamoDB engine has no composite keys. The table works without it.`,
          );
        });
      }
      if (table.ttl) await enableTtl(client, TableName, table.ttl);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      throw new UsageError(
        `The table ${TableName} cannot be created as declared: ${error.message}`,
      );
    }
  }
}

export const isRefusal = (error: unknown): error is Error =>
  error instanceof DynamoDBServiceException && error.$fault === "client";

async function describeTable(
  client: DynamoDBClient,
  name: string,
): Promise<TableDescription | undefined> {
  try {
    return (await client.send(new DescribeTableCommand({ TableName: name }))).Table;
  } catch (error) {
    if (error instanceof ResourceNotFoundException) return undefined;
    throw error;
  }
}

/** Leaves out indexes with composite keys. They are added afterwards, if the engine can. */
async function createTable(client: DynamoDBClient, TableName: string, table: Table) {
  const { primary, global, local } = buildIndexes(table);
  const simple = global.filter((index) => !isComposite(index));
  // DynamoDB refuses the definition of a field that no key uses. So a field that only a composite
  // index uses is left out for now. A field that no index uses stays in, so that it is refused here
  // as it is on AWS.
  const isNeededLater = (attribute: AttributeDefinition) =>
    global.some((index) => usesAsKey(index, attribute)) &&
    ![primary, ...simple, ...local].some((index) => usesAsKey(index, attribute));
  const creation = {
    TableName,
    AttributeDefinitions: toAttributeDefinitions(table).filter(
      (attribute) => !isNeededLater(attribute),
    ),
    ...primary,
    // An empty list is a validation error.
    ...(simple.length > 0 && { GlobalSecondaryIndexes: simple }),
    ...(local.length > 0 && { LocalSecondaryIndexes: local }),
  };
  await client.send(new CreateTableCommand({ ...creation, BillingMode: "PAY_PER_REQUEST" }));
  await waitUntilTableExists({ client, maxWaitTime: 30, minDelay: 1 }, { TableName });
  return creation;
}

/** @throws UsageError if the stored table differs in more than new global indexes */
function findMissingIndexes(stored: TableDescription, table: Table) {
  const { primary, global, local } = buildIndexes(table);
  const { GlobalSecondaryIndexes = [], LocalSecondaryIndexes = [] } = stored;
  const names = new Set(GlobalSecondaryIndexes.map(({ IndexName }) => IndexName));
  const storedLayout = formatKeyLayout(stored, [
    ...GlobalSecondaryIndexes,
    ...LocalSecondaryIndexes,
  ]);
  const declaredLayout = formatKeyLayout(primary, [
    ...global.filter((index) => names.has(index.IndexName)),
    ...local,
  ]);
  if (storedLayout !== declaredLayout) {
    throw new UsageError(
      `The stored table ${stored.TableName} has other keys (${storedLayout}) than declared (${declaredLayout}). Start with --fresh to delete the local data, or delete the table if you run the engine yourself.`,
    );
  }
  return global.filter(({ IndexName }) => !names.has(IndexName));
}

interface Index {
  readonly IndexName?: string | undefined;
  readonly KeySchema?: readonly KeySchemaElement[] | undefined;
}

/** For example `event_id; pending: pending_shard, due_at`. */
function formatKeyLayout(primary: Index, others: readonly Index[]): string {
  const formatKeys = ({ KeySchema = [] }: Index) =>
    KeySchema.map((key) => key.AttributeName).join(", ");
  return [
    formatKeys(primary),
    ...others.map((index) => `${index.IndexName}: ${formatKeys(index)}`).sort(),
  ].join("; ");
}

/** Whether its hash key or its range key consists of several attributes. */
const isComposite = ({ KeySchema = [] }: Index): boolean =>
  new Set(KeySchema.map(({ KeyType }) => KeyType)).size < KeySchema.length;

const usesAsKey = ({ KeySchema = [] }: Index, { AttributeName }: AttributeDefinition): boolean =>
  KeySchema.some((key) => key.AttributeName === AttributeName);

const toAttributeDefinitions = ({ fields }: Table): AttributeDefinition[] =>
  Object.entries(fields).map(([AttributeName, type]) => ({
    AttributeName,
    AttributeType: ({ string: "S", number: "N", binary: "B" } as const)[type],
  }));

function buildIndexes({ primaryIndex, globalIndexes = {}, localIndexes = {} }: Table) {
  const toIndex = (IndexName: string, index: GlobalIndex) => ({
    IndexName,
    KeySchema: toKeySchema(index.hashKey, index.rangeKey),
    Projection: toProjection(index.projection),
  });
  const { hashKey, rangeKey } = primaryIndex;
  return {
    primary: { KeySchema: toKeySchema(hashKey, rangeKey) },
    global: Object.entries(globalIndexes).map(([name, index]) => toIndex(name, index)),
    local: Object.entries(localIndexes).map(([name, index]) =>
      toIndex(name, { hashKey, ...index }),
    ),
  };
}

const toKeySchema = (hashKey: Key, rangeKey: Key = []): KeySchemaElement[] => [
  ...[hashKey].flat().map((AttributeName) => ({ AttributeName, KeyType: "HASH" as const })),
  ...[rangeKey].flat().map((AttributeName) => ({ AttributeName, KeyType: "RANGE" as const })),
];

function toProjection(projection: "all" | "keys-only" | readonly string[] = "all"): Projection {
  if (projection === "all") return { ProjectionType: "ALL" };
  if (projection === "keys-only") return { ProjectionType: "KEYS_ONLY" };
  return { ProjectionType: "INCLUDE", NonKeyAttributes: [...projection] };
}

async function enableTtl(client: DynamoDBClient, TableName: string, AttributeName: string) {
  // Enabling twice is a ValidationException on AWS, so ask first.
  const { TimeToLiveDescription } = await client.send(new DescribeTimeToLiveCommand({ TableName }));
  if (TimeToLiveDescription?.TimeToLiveStatus?.startsWith("ENABL")) return;
  const TimeToLiveSpecification = { AttributeName, Enabled: true };
  await client.send(new UpdateTimeToLiveCommand({ TableName, TimeToLiveSpecification }));
}

/**
 * Deletes the rows whose TTL is before `nowSeconds`. The condition keeps a row whose TTL has
 * changed since the scan.
 */
export async function deleteExpired(
  client: DynamoDBClient,
  tables: Tables,
  nowSeconds: number,
): Promise<number> {
  let deleted = 0;
  for (const [TableName, { ttl, primaryIndex }] of Object.entries(tables)) {
    if (ttl === undefined) continue;
    const { hashKey, rangeKey = hashKey } = primaryIndex;
    const expired = {
      TableName,
      FilterExpression: "attribute_type(#ttl, :number) AND #ttl < :now",
      ExpressionAttributeNames: { "#ttl": ttl },
      ExpressionAttributeValues: { ":number": { S: "N" }, ":now": { N: String(nowSeconds) } },
    };
    for await (const { Items = [] } of paginateScan({ client }, expired)) {
      for (const item of Items) {
        const command = new DeleteItemCommand({
          TableName,
          Key: Object.fromEntries(
            [hashKey, rangeKey].flatMap((key) => (item[key] ? [[key, item[key]]] : [])),
          ),
          ConditionExpression: "#ttl = :ttl",
          ExpressionAttributeNames: { "#ttl": ttl },
          ExpressionAttributeValues: { ":ttl": item[ttl] ?? { NULL: true } },
        });
        try {
          await client.send(command);
          deleted += 1;
        } catch (error) {
          if (!isFailedCondition(error)) throw error;
        }
      }
    }
  }
  return deleted;
}
