// The short paths keep the arguments of version 0.8, which named one table with `tableName`.
import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import type { Clock } from "../src/base/time.ts";
import { type OpsTable, toOpsTable } from "../src/ops/table.ts";

export interface OldOps {
  readonly dynamodb: DynamoDBClient;
  readonly tableName: string;
}

export interface OldOpsWithClock extends OldOps {
  readonly clock: Clock;
}

export const fromOldOps = (old: OldOps): OpsTable => ({
  ...toOpsTable(old.dynamodb, old.tableName),
  ...old,
  tables: { Ops: old.tableName },
});
