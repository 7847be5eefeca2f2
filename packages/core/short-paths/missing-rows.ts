import * as current from "../src/consumer/waits.ts";
import type { TableClient } from "../src/dynamodb/handle.ts";
import type { RetryPolicy } from "../src/retrying/policy.ts";
import { fromOldOps } from "./old-tables.ts";

export * from "../src/consumer/waits.ts";

export const createWaits = (
  ops: TableClient,
  policy: RetryPolicy,
  clockAhead?: () => number,
): current.Waits => current.createWaits(fromOldOps(ops), policy, clockAhead);
