// What all benchmarks share.
import type { QueueRecord } from "@todoke/core/messages/message";
import type { Worker } from "@todoke/local/lambda/lambda";

export interface BenchSettings {
  readonly rounds: number;
  /** Batches per round. */
  readonly batches: number;
  /** The delay to add to every call. */
  readonly latencyMilliseconds: number;
  /** A temporary folder for bundles. */
  readonly folder: string;
}

export interface ResultTable {
  readonly title: string;
  readonly headings: readonly string[];
  /** One row per contestant: its `name`, then one number per heading. */
  readonly figures: readonly Readonly<Record<string, string | number>>[];
}

/** Yields each table as soon as it is measured. */
export type Benchmark = (settings: BenchSettings) => AsyncIterable<ResultTable>;

/**
 * The names of the contestants by their files in `contestants/`. Todoke's handler validates with
 * Zod and writes with ElectroDB. Todoke and Powertools each run with these two libraries and
 * without them, which separates their cost from Todoke's.
 */
export const contestants: ReadonlyMap<string, string> = new Map([
  ["todoke", "Todoke"],
  ["published", "The pattern by hand"],
  ["bench-plain-todoke", "Todoke with plain items"],
  ["powertools", "Powertools idempotency"],
  ["powertools-validated", "Powertools with Zod and ElectroDB"],
  ["unprotected", "No protection"],
]);

/**
 * The order of measurement. Contestants take turns, and each round starts with the next one, so
 * that other load on the machine affects all of them equally.
 */
export const interleave = <T>(entrants: readonly T[], rounds: number): readonly T[] =>
  Array.from({ length: rounds }, (_, round) => round % entrants.length).flatMap((first) => [
    ...entrants.slice(first),
    ...entrants.slice(0, first),
  ]);

/** The median, rounded to two decimals. */
export const median = (values: readonly number[]): number =>
  Number((values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0).toFixed(2));

/** A message whose event adds 1 to a counter. */
export const createCounterMessage = (id: string, counter = id): QueueRecord => ({
  messageId: `message of ${id}`,
  body: JSON.stringify({ type: "counter.raised", id, counter, by: 1 }),
  eventSourceARN: "arn:aws:sqs:ap-northeast-1:000000000000:events",
  attributes: { ApproximateReceiveCount: "1" },
  messageAttributes: {},
});

/**
 * Invokes a consumer once.
 *
 * @throws Error if a message failed, because the measured time would then be too short
 */
export async function timeBatch(
  worker: Worker,
  Records: readonly QueueRecord[],
): Promise<{ readonly milliseconds: number; readonly cpuMilliseconds: number }> {
  const startedAt = performance.now();
  const outcome = await worker.invoke({ Records });
  const milliseconds = performance.now() - startedAt;
  if (outcome.kind !== "returned" || JSON.stringify(outcome.value).includes("itemIdentifier")) {
    throw new Error(`A contestant failed to process its batch: ${JSON.stringify(outcome)}`);
  }
  return { milliseconds, cpuMilliseconds: outcome.cpuMicroseconds / 1_000 };
}
