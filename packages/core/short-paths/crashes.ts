import type { Clock } from "../src/base/time.ts";
import * as current from "../src/consumer/crashes.ts";
import type { TableClient } from "../src/dynamodb/handle.ts";
import { fromOldOps } from "./old-tables.ts";

export * from "../src/consumer/crashes.ts";

export const createCrashes = (ops: TableClient, clock: Clock): current.Crashes =>
  current.createCrashes({ ...fromOldOps(ops), clock });
