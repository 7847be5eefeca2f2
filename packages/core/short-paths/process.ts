import type { TimeLeft } from "../src/base/time.ts";
import * as current from "../src/consumer/process.ts";
import type { TableClient } from "../src/dynamodb/handle.ts";
import type { QueueRecord } from "../src/messages/message.ts";
import { fromOldOps } from "./old-tables.ts";

export interface Processor extends Omit<current.Processor, "ops"> {
  readonly ops: TableClient;
}

export const processBatch = (
  records: readonly QueueRecord[],
  timeLeft: TimeLeft,
  processor: Processor,
) =>
  current.processBatch(records, timeLeft, {
    ...processor,
    ops: fromOldOps(processor.ops),
  });
