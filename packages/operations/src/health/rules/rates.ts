// The rates that the overview shows side by side. All are averages of this minute and the one before,
// as the counters have them. A subscriber reports only a total, so its minutes are estimated: at
// each sample, `addToTally` spreads the growth of that total over the minutes in which the work can
// have been finished. Times are epoch milliseconds.

import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";

const floorToMinute = (time: number): number => time - (time % MINUTE_MILLISECONDS);

/** @param count of this minute and the one before */
export const toRatePerMinute = (count: number, now: number): number =>
  count / (1 + (now - floorToMinute(now)) / MINUTE_MILLISECONDS);

/** A total that only grows, and how much of it belongs to the last minutes. */
export interface Tally {
  /** The time of the latest sample. */
  readonly at: number;
  readonly total: number;
  /**
   * The work that the first sample already had is counted in no minute. This is when the last of it
   * was finished, or 0 if there was none. Minutes that begin later are complete.
   */
  readonly since: number;
  readonly thisMinute: number;
  readonly minuteBefore: number;
}

/**
 * Adds one sample to the tally.
 *
 * @param before undefined for the first sample
 * @param grewAt when the total has last grown
 */
export function addToTally(
  before: Tally | undefined,
  total: number,
  grewAt: number,
  now: number,
): Tally {
  // A lower total means that the local sandbox was reset, so the tally begins again.
  if (before === undefined || total < before.total)
    return { at: now, total, since: total === 0 ? 0 : grewAt, thisMinute: 0, minuteBefore: 0 };
  // The new work was finished between the previous sample and `until`. It is taken to be spread
  // evenly over that time.
  const until = Math.max(before.at + 1, Math.min(grewAt, now));
  /**
   * The work of the minute that begins at `start`: what `before` had of it, and its part of the new
   * work.
   */
  const countInMinute = (start: number): number => {
    const overlap = Math.min(until, start + MINUTE_MILLISECONDS) - Math.max(before.at, start);
    const knownMinutes = [before.thisMinute, before.minuteBefore];
    // The index says how many minutes `start` is before the minute of the previous sample.
    const earlier = knownMinutes[(floorToMinute(before.at) - start) / MINUTE_MILLISECONDS] ?? 0;
    return earlier + ((total - before.total) * Math.max(0, overlap)) / (until - before.at);
  };
  return {
    at: now,
    total,
    since: before.since,
    thisMinute: countInMinute(floorToMinute(now)),
    minuteBefore: countInMinute(floorToMinute(now) - MINUTE_MILLISECONDS),
  };
}

/** @returns undefined if some work of these minutes was finished before the first sample */
export const computeTallyRate = ({
  at,
  since,
  thisMinute,
  minuteBefore,
}: Tally): number | undefined =>
  since < floorToMinute(at) - MINUTE_MILLISECONDS
    ? toRatePerMinute(Math.round(thisMinute + minuteBefore), at)
    : undefined;
