import type { TableClient } from "../src/dynamodb/handle.ts";
import * as current from "../src/publishing/backlog.ts";

export * from "../src/publishing/backlog.ts";

export interface BacklogOptions extends Omit<current.BacklogOptions, "tables">, TableClient {}

export const createBacklog = (options: BacklogOptions): current.Backlog =>
  current.createBacklog({ ...options, tables: { ProcessedEvents: options.tableName } });
