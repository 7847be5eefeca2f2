/**
 * Counter rows of format 1 have a coarse histogram of latencies, measured from `recorded`. These
 * are the lower bounds of its columns `l0` to `l11`, in milliseconds.
 */
const COARSE_BOUNDS = [
  0, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000, 300_000, 1_800_000,
];

/** @returns the bounds in milliseconds, if this column of a counter row is such a bucket */
export function parseCoarseBucket(column: string): { lower: number; upper: number } | undefined {
  const index = Number(column.slice(1));
  const lower = COARSE_BOUNDS[index];
  if (column[0] !== "l" || lower === undefined) return undefined;
  return { lower, upper: COARSE_BOUNDS[index + 1] ?? lower + 1 };
}
