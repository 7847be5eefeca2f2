// Remembers what the samples of one part have shown, because SQS does not say since when a message
// has waited. Times are epoch milliseconds.
import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import type { OldestMessage } from "../../base/context.ts";
import { type Growth, observeGrowth } from "./growth.ts";
import { addToTally, type Tally } from "./rates.ts";
import { type Count, countBesides, type Limits, type Sample } from "./samples.ts";
import { extendStreak, type Streak } from "./streak.ts";
import { observeStuck, type Stuck } from "./stuck.ts";

export interface PartMemory extends Stuck, Growth {
  readonly at: number;
  /** The backlog: the unfinished work that does not wait on purpose. */
  readonly waiting: number;
  readonly finishedAt: number;
  /** When the part last had no backlog, or 0. */
  readonly emptyAt: number;
  /** An age that was measured until this time may be that of a wait. */
  readonly waitInAgeUntil?: number | undefined;
  /** Set while there is a backlog. */
  readonly quiet?: Streak | undefined;
  /** For the rate that is shown, if the caller does not know that rate. It decides no state. */
  readonly tally?: Tally | undefined;
  /** For give-ups.ts: the part of `tally` that a subscriber gave up. */
  readonly givenUp?: Tally | undefined;
  /** For give-ups.ts: the consumer's latest events all became dead letters. */
  readonly hasGivenUp?: true | undefined;
}

/** @param finishedPerMinute for a sample without `finished` */
export function observeSample(
  before: PartMemory | undefined,
  sample: Sample,
  partLimits: Limits,
  finishedPerMinute?: number,
): PartMemory {
  const { at: now, open } = sample;
  const countBacklog = (count: Count) => countBesides(open.waits, count, open);
  const backlog = countBacklog(sample);
  // A shorter queue is the only progress that a silent function shows.
  const hasShrunk = sample.mayBeSilent && before !== undefined && backlog < before.waiting;
  const finishedAt = hasShrunk ? now : Math.max(sample.finishedAt ?? 0, before?.finishedAt ?? 0);
  const hasProgressed = finishedAt > (before?.finishedAt ?? 0);
  const quiet = hasProgressed ? undefined : before?.quiet;
  const emptyCount = [sample, quiet?.count].find((count) => count && countBacklog(count) === 0);
  const times = {
    emptyAt: emptyCount?.at ?? before?.emptyAt ?? 0,
    // The wait can go on until the next sample, and CloudWatch measures whole minutes.
    waitInAgeUntil: sample.isAgeOfWait ? now + 2 * MINUTE_MILLISECONDS : before?.waitInAgeUntil,
  };
  const oldest = findBacklogAge(sample.oldest, times);
  return {
    at: now,
    waiting: backlog,
    finishedAt,
    ...times,
    quiet: extendStreak(quiet, countBacklog, sample, finishedAt, partLimits),
    ...observeStuck(before, { ...sample, oldest }, { finishedAt, hasProgressed }, partLimits),
    ...observeGrowth(before, sample, backlog, partLimits, finishedPerMinute),
    tally:
      finishedPerMinute === undefined
        ? addToTally(before?.tally, sample.finished ?? 0, finishedAt, now)
        : undefined,
  };
}

/** The oldest message, unless it may be a wait, or has been finished since its age was measured. */
export function findBacklogAge(
  oldest: OldestMessage | undefined,
  { emptyAt, waitInAgeUntil = 0 }: Pick<PartMemory, "emptyAt" | "waitInAgeUntil">,
): OldestMessage | undefined {
  const measuredAt = oldest ? oldest.at + oldest.ageSeconds * 1_000 : 0;
  return measuredAt > Math.max(emptyAt, waitInAgeUntil) ? oldest : undefined;
}
