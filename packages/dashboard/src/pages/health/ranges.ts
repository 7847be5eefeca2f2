// The time range of the overview's charts.
import type { Metrics } from "@todoke/operations/contract";
import { createEffect, createSignal, on } from "solid-js";
import { api, ask, now, until } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";

export const PERIOD_MILLISECONDS = { minute: 60_000, hour: 3_600_000 } as const;

export const RANGES = ["five", "quarter", "hour", "day"] as const;
type Range = (typeof RANGES)[number];
const MINUTES: Readonly<Record<Range, number>> = { five: 5, quarter: 15, hour: 60, day: 1_440 };

const stepOf = (range: Range) => (range === "day" ? "hour" : "minute");

/** The start of a period, so that the first bar is complete. Times are epoch milliseconds. */
function startOf(range: Range, end: number): number {
  const start = end - MINUTES[range] * 60_000;
  return start - (start % PERIOD_MILLISECONDS[stepOf(range)]);
}

/** The first count, run of the sweeper or deploy, in epoch milliseconds. Infinity if there is none. */
function firstDataAt({ points, runs, deploys }: Metrics): number {
  const counted = points.find((point) =>
    Object.values(point).some((value) => typeof value === "number" && value > 0),
  );
  const times = [counted?.at, runs[0]?.started_at, deploys.at(-1)?.at];
  return Math.min(...times.map((at) => (at === undefined ? Infinity : Date.parse(at))));
}

/** Cuts an hour to the shortest range that has all its data. So its totals stay true. */
function fitted(hour: Metrics): Metrics & { range: Range } {
  const end = Date.parse(hour.to);
  const range = (["five", "quarter"] as const).find(
    (one) => startOf(one, end) <= firstDataAt(hour),
  );
  if (range === undefined) return { ...hour, range: "hour" };
  const from = new Date(startOf(range, end)).toISOString();
  return { ...hour, range, from, points: hour.points.filter(({ at }) => at >= from) };
}

/** The user's choice lasts while they visit other pages. */
const [chosen, setRange] = createSignal<Range>();

/** Polls the metrics of the chosen range. Until one is chosen, it grows with the data, up to an hour. */
export function createMetrics() {
  const metrics = createPolled(
    "metrics",
    async (signal) => {
      const range = chosen();
      const asked = range ?? "hour";
      const query = {
        from: new Date(startOf(asked, now())).toISOString(),
        step: stepOf(asked),
      } as const;
      const answer = await ask(api.metrics.$get({ query }, until(signal)));
      return range ? { ...answer, range } : fitted(answer);
    },
    15,
  );
  createEffect(on(chosen, () => void metrics.ask(), { defer: true }));
  return { metrics, range: () => chosen() ?? metrics.data?.range ?? "hour", setRange };
}
