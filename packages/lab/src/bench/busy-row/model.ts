// A model of several consumers on one row: a transaction holds its rows for a time, and one that needs
// any of them is cancelled. On one machine, 20 real consumers would wait for the CPU, not for the row.
import { type BenchSettings, median, type ResultTable } from "../measure.ts";
import { MILLISECONDS } from "./aws.ts";
import type { Contestant } from "./consumers.ts";
import { type Figures, playTraffic, type Traffic } from "./play.ts";

interface Case extends Traffic {
  readonly title: string;
  readonly contestants: readonly Contestant[];
}

const TODOKE = ["mergeable", "not mergeable"] as const;
const ALL = [...TODOKE, "by hand"] as const;

const cases: readonly Case[] = [
  { title: "backlog on one row", consumers: 2, busyShare: 1, contestants: ALL },
  { title: "backlog on one row", consumers: 20, busyShare: 1, contestants: ALL },
  {
    title: "30 a second on one row",
    consumers: 20,
    busyShare: 1,
    arrivalsPerSecond: 30,
    contestants: TODOKE,
  },
  { title: "backlog, 30 % on one row", consumers: 20, busyShare: 0.3, contestants: TODOKE },
];

/** Each round is one seed. The same settings give the same figures on every machine. */
export async function modelBusyRow({
  rounds,
  batches,
}: Pick<BenchSettings, "rounds" | "batches">): Promise<ResultTable> {
  const figures = [];
  for (const benchCase of cases) {
    for (const contestant of benchCase.contestants) {
      const runs: Figures[] = [];
      for (let seed = 1; seed <= rounds; seed++)
        runs.push(await playTraffic(contestant, benchCase, 50 * batches, seed));
      const computeMedian = (figure: keyof Figures, decimals: number) =>
        Number(median(runs.map((run) => run[figure])).toFixed(decimals));
      figures.push({
        name: `${benchCase.title}: ${contestant}`,
        consumers: benchCase.consumers,
        eventsPerSecond: computeMedian("eventsPerSecond", 1),
        callsPerEvent: computeMedian("callsPerEvent", 2),
        unitsPerEvent: computeMedian("unitsPerEvent", 1),
        deliveriesPerEvent: computeMedian("deliveriesPerEvent", 1),
      });
    }
  }
  return {
    title: `a model: a transaction takes ${MILLISECONDS.transaction} ms`,
    headings: [
      "consumers",
      "events a second",
      "calls per event",
      "transaction write units per event",
      "deliveries per event",
    ],
    figures,
  };
}
