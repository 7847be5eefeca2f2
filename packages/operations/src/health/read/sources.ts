import type { QueueReader } from "@todoke/core/ops/kinds";
import type { Cache } from "../../base/cache.ts";
import type { Retries } from "../../retrying/rows.ts";
import type { OverviewMemory } from "../memory.ts";
import type { Prober } from "./prober.ts";

/**
 * What one process keeps between its reads of the overview. The API and the sweeper function each
 * create their own.
 */
export interface Sources {
  readonly probe: Prober;
  readonly cache: Cache;
  readonly openMemory: OverviewMemory;
  readonly readRetries: (reader: QueueReader) => Promise<Retries>;
}
