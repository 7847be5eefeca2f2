// How much waited in the pipeline over time. The sweeper takes one sample in each run.
import { isoTime } from "@todoke/core/base/time";
import { addWaitingSample } from "@todoke/core/ops/samples";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

type WaitingSample = c.Metrics["waiting"][number];

/** A sample in which nothing waits is not stored. */
export async function saveWaitingSample(
  { pipeline, subscribers = [] }: c.Overview,
  context: OperationsContext,
): Promise<void> {
  const counts = {
    consumer: pipeline.consumer.waiting ?? 0,
    publishing: pipeline.publishing.waiting ?? 0,
    subscribers: subscribers.reduce((sum, { progress }) => sum + (progress?.waiting ?? 0), 0),
  };
  if (!Object.values(counts).some(Boolean)) return;
  await addWaitingSample({ at: isoTime(context.clock()), ...counts }, context, {
    abortSignal: AbortSignal.timeout(1_000),
  });
}

/**
 * The highest sample of each period.
 *
 * @param periods their starts, ISO 8601
 * @param idLength how many characters of such a time name the period: 16 for a minute, 13 for an
 * hour
 */
export function findWaitingPeaks(
  samples: readonly WaitingSample[],
  periods: readonly string[],
  idLength: number,
): WaitingSample[] {
  const byPeriod = Map.groupBy(samples, ({ at }) => at.slice(0, idLength));
  return periods.map((at) => {
    const findPeak = (name: "consumer" | "publishing" | "subscribers") =>
      Math.max(0, ...(byPeriod.get(at.slice(0, idLength)) ?? []).map((sample) => sample[name]));
    return {
      at,
      consumer: findPeak("consumer"),
      publishing: findPeak("publishing"),
      subscribers: findPeak("subscribers"),
    };
  });
}
