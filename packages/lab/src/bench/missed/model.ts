// What the check for missed notifications costs, and whether it keeps up. It is a model, because the
// local engines cannot take 1,000 events a second. The CPU time and the memory are measured.
import { join } from "node:path";
import { limits } from "@todoke/core/base/limits";
import { createWorker } from "@todoke/local/lambda/lambda";
import { bundleProcesses } from "../../bundles.ts";
import { Usage } from "../cold.ts";
import { type BenchSettings, median, type ResultTable } from "../measure.ts";
import { computeDollars } from "../prices.ts";
import { CALL_MILLISECONDS } from "./dynamodb.ts";
import type { Figures, Traffic } from "./play.ts";

interface Played extends Traffic {
  readonly figures: readonly Figures[];
  readonly peakMegabytes: number;
}

/** Each round is one run of the sweeper. */
export async function* modelMissed(
  { rounds, batches, folder }: BenchSettings,
  eventsPerSecond = 1_000,
): AsyncIterable<ResultTable> {
  const [bundle = ""] = (await bundleProcesses(["bench-missed"], folder)).values();
  const usual = { subscribers: 3, eventsPerSecond, behindMinutes: 0, runs: rounds };
  const play = (change: Partial<Traffic>) => playInProcess(bundle, { ...usual, ...change });

  const steady = await play({});
  const slow = await play({ subscribers: 1, eventsPerSecond: 1 });
  yield {
    title: "the check for missed notifications",
    headings: [
      "events a second",
      "read units per event",
      "dollars per million events",
      "per million notifications",
    ],
    figures: [
      buildCostRow("three subscribers", steady),
      buildCostRow("one subscriber", await play({ subscribers: 1 })),
      buildCostRow("one subscriber", slow),
    ],
  };

  const idle = await play({ eventsPerSecond: 0, runs: 60 });
  const calls = idle.figures.map((run) => run.calls);
  const mean = round(computeMean(idle, "calls"), 2);
  yield {
    title: "the check's calls in an idle minute",
    headings: ["usually", "at most", "mean of an hour"],
    figures: [{ name: "three subscribers", usual: median(calls), most: Math.max(...calls), mean }],
  };

  const behindMinutes = 3 * batches;
  yield {
    title: `a run of the check: ${usual.eventsPerSecond} events a second, ${CALL_MILLISECONDS} ms per call`,
    headings: [
      "events",
      "calls",
      "CPU seconds here",
      "seconds on Lambda",
      "% of the timeout",
      "peak MB",
      "minutes behind at the end",
    ],
    figures: [
      buildSpeedRow("three subscribers", steady),
      buildSpeedRow(`the same, ${behindMinutes} minutes behind`, await play({ behindMinutes })),
    ],
  };
}

/** Each case has a new process, so that the peak of the memory is its own. */
async function playInProcess(bundle: string, traffic: Traffic): Promise<Played> {
  await using cleanup = new AsyncDisposableStack();
  const worker = createWorker({
    name: "sweeper",
    bundle: join(import.meta.dirname, "../usage-probe.mjs"),
    environment: { CONTESTANT_BUNDLE: bundle },
    timeoutMilliseconds: traffic.runs * 300_000,
  });
  cleanup.defer(() => worker.stop());
  await worker.start();
  async function invoke(event: Traffic | "usage"): Promise<unknown> {
    const outcome = await worker.invoke(event);
    if (outcome.kind !== "returned")
      throw new Error(`The check failed: ${JSON.stringify(outcome)}`);
    return outcome.value;
  }
  // The bundle's handler is `playMissedCheck` of `play.ts`, which returns `Figures[]`.
  const figures = (await invoke(traffic)) as Figures[];
  const { peakMemoryMegabytes } = Usage.parse(await invoke("usage"));
  return { ...traffic, figures, peakMegabytes: Math.round(peakMemoryMegabytes) };
}

const round = (value: number, decimals: number): number => Number(value.toFixed(decimals));

const computeMean = ({ figures }: Played, figure: keyof Figures): number =>
  figures.reduce((sum, run) => sum + run[figure], 0) / figures.length;

function buildCostRow(name: string, played: Played) {
  const perEvent = (figure: keyof Figures) =>
    computeMean(played, figure) / computeMean(played, "events");
  const dollars = computeDollars({
    readUnits: perEvent("readUnits"),
    writeUnits: perEvent("writeUnits"),
    lambdaSeconds: perEvent("lambdaSeconds"),
  });
  return {
    name,
    eventsPerSecond: played.eventsPerSecond,
    readUnits: round(perEvent("readUnits"), 2),
    perMillionEvents: round(1e6 * dollars, 3),
    perMillionNotifications: round((1e6 * dollars) / played.subscribers, 3),
  };
}

const buildSpeedRow = (name: string, played: Played) => ({
  name,
  events: Math.round(computeMean(played, "events")),
  calls: Math.round(computeMean(played, "calls")),
  cpuSeconds: round(computeMean(played, "cpuSeconds"), 1),
  lambdaSeconds: round(computeMean(played, "lambdaSeconds"), 1),
  percent: Math.round((100 * computeMean(played, "lambdaSeconds")) / limits.sweeperTimeoutSeconds),
  peakMegabytes: played.peakMegabytes,
  behindMinutes: round(played.figures.at(-1)?.behindMinutes ?? 0, 1),
});
