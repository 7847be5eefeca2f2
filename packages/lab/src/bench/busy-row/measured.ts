// Ten events on one row, with bundled handlers on the local engines. One batch runs at a time, so
// there are no conflicts. `model.ts` has those.
import { bundleProcesses } from "../../bundles.ts";
import { startServices } from "../../services.ts";
import { type BenchSettings, interleave, median, type ResultTable } from "../measure.ts";
import {
  assertTotal,
  runRound,
  type Sample,
  startWarmWorker,
  toOldRowId,
  type Workload,
} from "../warm.ts";

const batchSize = 10;

interface Case extends Workload {
  /** Names its process. Each case has its own, so that no case warms up another. */
  readonly key: string;
  /** In `contestants/`. */
  readonly file: string;
}

const createOneRowCase = (key: string, title: string, file: string): Case => ({
  key,
  title,
  file,
  batchSize,
  sharedRow: key,
});

const tenRows: Case = {
  key: "ten-rows",
  title: "ten rows, not mergeable",
  file: "todoke",
  batchSize,
  isRowOld: true,
};

const cases: readonly Case[] = [
  createOneRowCase("mergeable", "one row, mergeable", "bench-mergeable-todoke"),
  tenRows,
  createOneRowCase("not mergeable", "one row, not mergeable", "todoke"),
  createOneRowCase("by-hand", "one row, the pattern by hand", "published"),
];

/** @throws Error if a total is not exact */
export async function measureBusyRow(settings: BenchSettings): Promise<ResultTable> {
  const { rounds, batches, latencyMilliseconds, folder } = settings;
  await using cleanup = new AsyncDisposableStack();
  const bundles = await bundleProcesses(new Set(cases.map(({ file }) => file)), folder);
  const services = cleanup.use(await startServices());
  const started = [];
  for (const benchCase of cases) {
    const bundle = bundles.get(benchCase.file) ?? "";
    started.push({
      benchCase,
      worker: await startWarmWorker(services, benchCase.key, bundle, batches, cleanup),
    });
  }
  services.faults.add({ fault: { kind: "delay", milliseconds: latencyMilliseconds } });
  const samples: Sample[] = [];
  for (const { benchCase, worker } of interleave(started, rounds))
    samples.push(...(await runRound(services, benchCase.key, worker, benchCase, batches)));

  for (const { sharedRow } of cases)
    if (sharedRow) await assertTotal(services, sharedRow, rounds * batches * batchSize);
  for (let index = 0; index < batchSize; index++)
    await assertTotal(services, toOldRowId(index), rounds * batches);
  return buildTable(samples);
}

function buildTable(samples: readonly Sample[]): ResultTable {
  const computeMedian = ({ key }: Case, figure: "calls" | "milliseconds") =>
    median(samples.filter(({ contestant }) => contestant === key).map((sample) => sample[figure]));
  return {
    title: "measured: a batch of ten events",
    headings: ["calls", "ms", "times as long as ten rows"],
    figures: cases.map((benchCase) => ({
      name: benchCase.title,
      calls: computeMedian(benchCase, "calls"),
      milliseconds: Number(computeMedian(benchCase, "milliseconds").toFixed(1)),
      ratio: Number(
        (computeMedian(benchCase, "milliseconds") / computeMedian(tenRows, "milliseconds")).toFixed(
          2,
        ),
      ),
    })),
  };
}
