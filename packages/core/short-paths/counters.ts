import * as current from "../src/telemetry/counters.ts";
import { fromOldOps, type OldOpsWithClock } from "./old-tables.ts";

export * from "../src/telemetry/counters.ts";

export type CountersOptions = OldOpsWithClock;

export const createCounters = (options: CountersOptions): current.Counters =>
  current.createCounters(fromOldOps(options));
