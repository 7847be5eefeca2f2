import {
  DescribeContinuousBackupsCommand,
  DescribeTableCommand,
  DescribeTimeToLiveCommand,
  type DynamoDBClient,
  type GlobalSecondaryIndexDescription,
  type KeySchemaElement,
} from "@aws-sdk/client-dynamodb";
import { errorName } from "@todoke/core/base/errors";
import type { Table, TableKey } from "@todoke/core/dynamodb/tables";
import {
  combineFindings,
  type Findings,
  failure,
  isMissing,
  ok,
  REDEPLOY,
  warning,
} from "./finding.ts";

/** For `todoke check`: compares a deployed DynamoDB table with its definition. */
export async function checkTable(
  TableName: string,
  expected: Table,
  dynamodb: DynamoDBClient,
): Promise<Findings> {
  try {
    const { Table: table = {} } = await dynamodb.send(new DescribeTableCommand({ TableName }));
    const { TableStatus: status = "", KeySchema, GlobalSecondaryIndexes = [] } = table;
    return [
      !["ACTIVE", "UPDATING"].includes(status) &&
        failure(`Its status is ${status}.`, "Look at the table and its KMS key in AWS's console."),
      !hasKeys(KeySchema, expected.primaryIndex) && failure("It has other keys.", REDEPLOY),
      ...Object.entries(expected.globalIndexes ?? {}).flatMap(([name, index]) =>
        checkIndex(name, index, GlobalSecondaryIndexes),
      ),
      ...(await combineFindings(
        checkTtl(TableName, expected, dynamodb),
        checkBackups(TableName, dynamodb),
      )),
      ok("Keys, indexes and TTL are as Todoke needs them."),
    ];
  } catch (error) {
    if (!isMissing(error)) throw error;
    // Only inboxes have this key.
    const remedy =
      expected.primaryIndex.hashKey === "event_id"
        ? "Restore it: see docs/rollback.md. With a new, empty inbox, events would be applied again."
        : "Restore it from a backup under its old name, or create an empty one with sst refresh and sst deploy.";
    return [failure(`The table ${TableName} does not exist.`, remedy)];
  }
}

const hasKeys = (schema: readonly KeySchemaElement[] = [], { hashKey, rangeKey }: TableKey) => {
  const findKeyName = (type: string) =>
    schema.find(({ KeyType }) => KeyType === type)?.AttributeName;
  return findKeyName("HASH") === hashKey && findKeyName("RANGE") === rangeKey;
};

function checkIndex(
  name: string,
  expected: NonNullable<Table["globalIndexes"]>[string],
  indexes: readonly GlobalSecondaryIndexDescription[],
): Findings {
  const index = indexes.find(({ IndexName }) => IndexName === name);
  if (index === undefined || index.IndexStatus === "DELETING") {
    return [failure(`The index ${name} is missing.`, REDEPLOY)];
  }
  const { ProjectionType, NonKeyAttributes = [] } = index.Projection ?? {};
  const { projection = "all" } = expected;
  const hasAttributes =
    ProjectionType === "ALL" ||
    projection === "keys-only" ||
    (projection !== "all" && projection.every((attribute) => NonKeyAttributes.includes(attribute)));
  return [
    !(hasKeys(index.KeySchema, expected) && hasAttributes) &&
      failure(`The index ${name} has other keys or attributes.`, REDEPLOY),
    index.IndexStatus === "CREATING" &&
      warning(`The index ${name} is still being built.`, "Wait until it is active."),
  ];
}

async function checkTtl(
  TableName: string,
  { ttl }: Table,
  dynamodb: DynamoDBClient,
): Promise<Findings> {
  const response = await dynamodb.send(new DescribeTimeToLiveCommand({ TableName }));
  const { TimeToLiveStatus = "", AttributeName } = response.TimeToLiveDescription ?? {};
  const isOn = TimeToLiveStatus.startsWith("ENABL");
  return [
    isOn &&
      AttributeName !== "ttl" &&
      failure(
        `Its TTL is on the attribute ${AttributeName}, so DynamoDB may delete rows that must stay.`,
        "Turn its TTL off, and then on for the attribute ttl.",
      ),
    !isOn &&
      ttl !== undefined &&
      warning("Its TTL is off, so old rows stay.", `Turn it on for the attribute ${ttl}.`),
  ];
}

async function checkBackups(TableName: string, dynamodb: DynamoDBClient): Promise<Findings> {
  try {
    const response = await dynamodb.send(new DescribeContinuousBackupsCommand({ TableName }));
    const recovery = response.ContinuousBackupsDescription?.PointInTimeRecoveryDescription;
    return [
      recovery?.PointInTimeRecoveryStatus !== "ENABLED" &&
        warning("Point-in-time recovery is off, so it cannot be restored.", "Turn it on."),
    ];
  } catch (error) {
    // The local engines have no backups.
    if (errorName(error) === "UnknownOperationException") return [];
    throw error;
  }
}
