import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { toOpsTable } from "../src/ops/table.ts";
import * as current from "../src/sweeper/runs.ts";

export * from "../src/sweeper/runs.ts";

export const createSweepRuns = (dynamodb: DynamoDBClient, tableName: string): current.SweepRuns =>
  current.createSweepRuns(toOpsTable(dynamodb, tableName));
