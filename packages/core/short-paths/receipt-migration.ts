import type { Clock, TimeLeft } from "../src/base/time.ts";
import type { TableClient } from "../src/dynamodb/handle.ts";
import * as current from "../src/upgrades/receipt-migration.ts";

export * from "../src/upgrades/receipt-migration.ts";

/** The tables are given by their deployed names. */
export interface MigrationOptions extends Omit<TableClient, "tableName"> {
  readonly clock: Clock;
  readonly inbox: string;
  readonly ops: string;
}

export const migrateReceipts = (options: MigrationOptions, timeLeft: TimeLeft) =>
  current.migrateReceipts(
    { ...options, tables: { ProcessedEvents: options.inbox, Ops: options.ops } },
    timeLeft,
  );
