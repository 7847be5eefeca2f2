import { parseCoarseBucket } from "../upgrades/coarse-latency.ts";

// Latencies are counted in histograms, because counts of many processes and minutes can be added
// and percentiles cannot. A bucket is a column of a counter row, such as `q17`.

/**
 * The first letter of a bucket's column says where its latency starts. Each latency ends when SNS
 * acknowledges.
 */
const PREFIXES = { received: "q", recorded: "r" } as const;
export type LatencyStart = keyof typeof PREFIXES;

// Each bucket is 4 ms plus 2 % of its lower bound wide. Stored counts depend on both numbers.
const GROWTH = 1.02;
const OFFSET_MILLISECONDS = 200;

const lowerBound = (index: number): number => OFFSET_MILLISECONDS * (GROWTH ** index - 1);

/** The column that counts this latency. A negative one, from clocks that differ, counts as 0. */
export function bucketOf(start: LatencyStart, milliseconds: number): string {
  const index = Math.log1p(Math.max(0, milliseconds) / OFFSET_MILLISECONDS) / Math.log(GROWTH);
  return `${PREFIXES[start]}${Math.floor(index)}`;
}

interface Bucket {
  readonly lower: number;
  readonly upper: number;
  readonly count: number;
}

/** The buckets among the columns of a counter row. */
export function histogramOf(start: LatencyStart, columns: ReadonlyMap<string, number>): Bucket[] {
  return [...columns].flatMap(([name, count]) => {
    const index = Number(name.slice(1));
    if (!Number.isInteger(index)) return [];
    if (name[0] === PREFIXES[start]) {
      return { lower: lowerBound(index), upper: lowerBound(index + 1), count };
    }
    const coarse = start === "recorded" && parseCoarseBucket(name);
    return coarse ? { ...coarse, count } : [];
  });
}

export const sizeOf = (histogram: readonly Bucket[]): number =>
  histogram.reduce((sum, { count }) => sum + count, 0);

/**
 * Estimates a percentile, assuming that latencies are spread evenly within each bucket.
 *
 * @param share 0.5 for the median
 * @returns milliseconds, at most one bucket's width off; undefined for an empty histogram
 */
export function percentile(histogram: readonly Bucket[], share: number): number | undefined {
  if (histogram.length === 0) return undefined;
  const rank = Math.ceil(share * sizeOf(histogram)) - 0.5;
  const countBelow = (time: number) =>
    histogram.reduce(
      (sum, { lower, upper, count }) =>
        sum + count * Math.min(1, Math.max(0, (time - lower) / (upper - lower))),
      0,
    );
  // Bisection, because coarse and fine buckets overlap in a period that both versions counted.
  let [low, high] = [0, Math.max(...histogram.map(({ upper }) => upper))];
  while (high - low > 0.1) {
    const middle = (low + high) / 2;
    if (countBelow(middle) < rank) low = middle;
    else high = middle;
  }
  return Math.round(low);
}
