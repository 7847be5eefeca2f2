import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { toOpsTable } from "../src/ops/table.ts";
import * as current from "../src/telemetry/probe.ts";

export * from "../src/telemetry/probe.ts";

export const needsRecord = (dynamodb: DynamoDBClient, opsTable: string): Promise<boolean> =>
  current.needsRecord(toOpsTable(dynamodb, opsTable));

export const saveNeedsRecord = (
  dynamodb: DynamoDBClient,
  opsTable: string,
  isNeeded: boolean,
): Promise<void> => current.saveNeedsRecord(toOpsTable(dynamodb, opsTable), isNeeded);
