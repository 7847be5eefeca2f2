// Measures from the samples of one part how fast work arrives and is finished, and whether the
// backlog keeps growing. Times are epoch milliseconds.
import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import type * as c from "../../contract.ts";
import { countNewWaits, type Limits, type Sample } from "./samples.ts";

export interface Growth {
  /** One or two earlier samples, about a minute apart. */
  readonly earlier: readonly { at: number; waiting: number; finished: number }[];
  readonly pile?: Pile | undefined;
}

/** A backlog that is more than the part handles within its timeout. */
interface Pile {
  readonly since: number;
  /** How often it has grown by a tenth. At the last rise, `roseAt`, it had the size `peak`. */
  readonly rises: number;
  readonly peak: number;
  readonly roseAt: number;
}

/** About a minute: the least time between two of the samples in `earlier`, or between two rises. */
export const RATE_MILLISECONDS = 55_000;
/** One burst can look like two rises, because the counts are late. */
const RISES_OF_GROWTH = 3;

export function observeGrowth(
  before: Growth | undefined,
  sample: Sample,
  backlog: number,
  partLimits: Limits,
  finishedPerMinute: number | undefined,
): Growth {
  const { at, waiting, finished = 0 } = sample;
  const kept = before?.earlier ?? [];
  const isRecent = at - (kept.at(-1)?.at ?? 0) < RATE_MILLISECONDS;
  const earlier = isRecent ? kept : [...kept.slice(-1), { at, waiting, finished }];
  const rate = computeRates({ earlier }, sample, finishedPerMinute).finished_per_minute;
  const isUsual = backlog <= computeUsualBacklog(sample, partLimits, rate);
  return { earlier, pile: isUsual ? undefined : trackPile(before?.pile, backlog, partLimits, at) };
}

/** What a part has in hand if it keeps up: a batch, or the work of one timeout. */
export const computeUsualBacklog = (sample: Sample, partLimits: Limits, perMinute = 0): number =>
  Math.max(
    limits.batchSize,
    (perMinute * partLimits.timeoutSeconds) / 60 + countNewWaits(sample, partLimits),
  );

/** Retries come in waves, so a growing queue also shrinks at times. Its rises count until half is gone. */
function trackPile(before: Pile | undefined, size: number, partLimits: Limits, now: number): Pile {
  if (before === undefined || size < before.peak / 2)
    return { since: now, rises: 0, peak: size, roseAt: now };
  const interval = Math.max(RATE_MILLISECONDS, partLimits.timeoutSeconds * 1_000);
  if (now - before.roseAt < interval || size <= before.peak * 1.1) return before;
  return { ...before, rises: before.rises + 1, peak: size, roseAt: now };
}

export const findGrowthStart = ({ pile }: Growth): number | undefined =>
  pile && pile.rises >= RISES_OF_GROWTH ? pile.since : undefined;

/** @param finishedPerMinute for a sample without `finished` */
export function computeRates(
  { earlier: [from] }: Growth,
  sample: Sample,
  finishedPerMinute: number | undefined,
): Pick<c.Progress, "finished_per_minute" | "arriving_per_minute"> {
  const minutes = (sample.at - (from?.at ?? sample.at)) / MINUTE_MILLISECONDS;
  // Without two samples that are three seconds apart, the change of the queue gives no rate.
  if (from === undefined || minutes < 0.05 || sample.mayBeSilent) {
    return { finished_per_minute: finishedPerMinute && Math.ceil(finishedPerMinute) };
  }
  const finished = finishedPerMinute ?? ((sample.finished ?? 0) - from.finished) / minutes;
  const roundUp = (rate: number) => Math.max(0, Math.ceil(rate));
  return {
    finished_per_minute: roundUp(finished),
    arriving_per_minute: roundUp(finished + (sample.waiting - from.waiting) / minutes),
  };
}
