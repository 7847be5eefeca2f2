import { type OpsTable, toOpsTable } from "../src/ops/table.ts";
import * as current from "../src/telemetry/signals.ts";
import { fromOldOps, type OldOpsWithClock } from "./old-tables.ts";

export * from "../src/telemetry/signals.ts";

export const createSnsSignal = (table: OldOpsWithClock) =>
  current.createSnsSignal(fromOldOps(table));

export const readSnsSignal = ({ dynamodb, tables }: Pick<OpsTable, "dynamodb" | "tables">) =>
  current.readSnsSignal(toOpsTable(dynamodb, tables.Ops));
