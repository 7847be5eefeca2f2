import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { measureBusyRow } from "./busy-row/measured.ts";
import { modelBusyRow } from "./busy-row/model.ts";
import { coldStarts } from "./cold.ts";
import { costs } from "./costs.ts";
import { growth } from "./growth.ts";
import { longListCosts } from "./long-list.ts";
import type { Benchmark, BenchSettings, ResultTable } from "./measure.ts";
import { modelMissed } from "./missed/model.ts";
import { postgresBatches } from "./postgres.ts";
import { recovery } from "./recovery.ts";
import { sendWithTx } from "./send.ts";
import { loadBatches, warmBatches, warmSingleEvents } from "./warm.ts";

/** The parts of a whole run, in their order. */
export const benchmarks: Readonly<Record<string, Benchmark>> = {
  warm: warmBatches,
  load: loadBatches,
  async *"busy-row"(settings) {
    yield await measureBusyRow(settings);
    yield await modelBusyRow(settings);
  },
  cold: coldStarts,
  postgres: postgresBatches,
  send: sendWithTx,
  recovery,
  growth,
  missed: modelMissed,
  async *costs(settings) {
    yield* costs(settings);
    yield await longListCosts(settings);
  },
};

/** What `--only` can choose. A whole run leaves out `single`: `warm` and `cold` have its tables. */
export const choices: Readonly<Record<string, Benchmark>> = {
  ...benchmarks,
  async *single(settings) {
    yield* warmSingleEvents(settings);
    yield* coldStarts(settings);
  },
};

/**
 * Runs the benchmarks in order. Each gets its own folder, because the bundle of one benchmark can
 * have the same name as the state folder of another.
 */
export async function* runParts(
  parts: readonly (readonly [name: string, benchmark: Benchmark])[],
  settings: BenchSettings,
): AsyncIterable<ResultTable> {
  for (const [name, benchmark] of parts) {
    const folder = join(settings.folder, name);
    mkdirSync(folder);
    yield* benchmark({ ...settings, folder });
  }
}
