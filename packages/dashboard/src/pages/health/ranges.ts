// The time range of the overview's charts.

import type { Metrics } from "@todoke/operations/contract";
import { createEffect, createSignal } from "solid-js";
import { api, sendCountRequest, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { HOUR_MILLISECONDS, MINUTE_MILLISECONDS } from "../../text/durations.ts";

export const PERIOD_MILLISECONDS = {
  minute: MINUTE_MILLISECONDS,
  hour: HOUR_MILLISECONDS,
} as const;

export const RANGES = ["five", "quarter", "hour", "day"] as const;
type Range = (typeof RANGES)[number];
const MINUTES: Readonly<Record<Range, number>> = { five: 5, quarter: 15, hour: 60, day: 1_440 };

export interface RangeMetrics extends Metrics {
  /** The range of `points`. */
  readonly range: Range;
  /** The range of `total`, which is longer if the points were cut to the data. */
  readonly totalRange: Range;
}

const chooseStep = (range: Range) => (range === "day" ? "hour" : "minute");

/**
 * The start of a range, rounded down to a whole period so that the first bar is complete. Times are
 * epoch milliseconds.
 */
function computeRangeStart(range: Range, end: number): number {
  const start = end - MINUTES[range] * MINUTE_MILLISECONDS;
  return start - (start % PERIOD_MILLISECONDS[chooseStep(range)]);
}

/** The first count, run of the sweeper or deploy, in epoch milliseconds. Infinity if there is none. */
function findFirstDataTime({ points, runs, deploys }: Metrics): number {
  const counted = points.find((point) =>
    Object.values(point).some((value) => typeof value === "number" && value > 0),
  );
  const times = [counted?.at, runs[0]?.started_at, deploys.at(-1)?.at];
  return Math.min(...times.map((at) => (at === undefined ? Infinity : Date.parse(at))));
}

/**
 * Cuts an hour of metrics to the shortest range that has all its data, so that the totals stay
 * true.
 */
function fitRangeToData(hour: Metrics): Metrics & { range: Range } {
  const end = Date.parse(hour.to);
  const range = (["five", "quarter"] as const).find(
    (candidate) => computeRangeStart(candidate, end) <= findFirstDataTime(hour),
  );
  if (range === undefined) return { ...hour, range: "hour" };
  const from = new Date(computeRangeStart(range, end)).toISOString();
  return { ...hour, range, from, points: hour.points.filter(({ at }) => at >= from) };
}

/**
 * The range ends at the API's time, so its start must come from the same clock. The page does not
 * know that clock before its first response, or after the Sandbox has moved it.
 *
 * @returns undefined for the ranges that are the API's defaults
 */
async function fetchRangeStart(range: Range, signal: AbortSignal): Promise<string | undefined> {
  if (range === "hour" || range === "day") return undefined;
  // This route reads nothing from AWS.
  const { read_at } = await sendCountRequest(api.me.$get({}, withAbortSignal(signal)));
  return new Date(computeRangeStart(range, Date.parse(read_at))).toISOString();
}

/** The user's choice lasts while they visit other pages. */
const [chosen, setRange] = createSignal<Range>();

/**
 * Polls the metrics of the chosen range. Until one is chosen, the range grows with the data, up to
 * an hour.
 */
export function createMetrics() {
  const metrics = createPolled(
    "metrics",
    async (signal): Promise<RangeMetrics> => {
      const range = chosen();
      const requestedRange = range ?? "hour";
      const from = await fetchRangeStart(requestedRange, signal);
      const query = { from, step: chooseStep(requestedRange) } as const;
      const response = await sendRequest(api.metrics.$get({ query }, withAbortSignal(signal)));
      const shown = range ? { ...response, range } : fitRangeToData(response);
      return { ...shown, totalRange: requestedRange };
    },
    15,
  );
  createEffect(chosen, () => void metrics.ask(), { defer: true });
  return { metrics, range: () => chosen() ?? metrics.data?.range ?? "hour", setRange };
}
