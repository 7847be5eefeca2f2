// Remembers what the samples of one part have shown, because SQS does not say since when a message
// has waited. Times are epoch milliseconds.
//
// A message has no row during its first attempt, so one sample cannot tell whether it is stuck or
// about to wait on purpose. Each count is therefore kept until that attempt has ended, and is then
// compared with the rows again.
import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { OldestMessage } from "../../base/context.ts";
import { type Growth, observeGrowth } from "./growth.ts";
import { addToTally, type Tally } from "./rates.ts";
import { countRetryMessages } from "./retries.ts";
import {
  type Count,
  computeAttemptLimit,
  countBesides,
  type Limits,
  type Sample,
} from "./samples.ts";

export interface PartMemory extends Growth {
  readonly at: number;
  /** The backlog: the unfinished work that does not wait on purpose. */
  readonly waiting: number;
  /** The part of the backlog that is taken and not paused. */
  readonly taken: number;
  readonly finishedAt: number;
  /** When the part last had no backlog, or 0. */
  readonly emptyAt: number;
  /** An age that was measured until this time may be that of a wait. */
  readonly waitInAgeUntil?: number | undefined;
  /** How much work stayed behind while other work was finished. */
  readonly overtaken: number;
  /** Set while there is a backlog. */
  readonly quiet?: Streak | undefined;
  /** Set while some of the backlog is neither paused nor overtaken. */
  readonly stuck?: Streak | undefined;
  /** For the rate that is shown, if the caller does not know that rate. It decides no state. */
  readonly tally?: Tally | undefined;
  /** For give-ups.ts: the part of `tally` that a subscriber gave up. */
  readonly givenUp?: Tally | undefined;
  /** For give-ups.ts: the consumer's latest events all became dead letters. */
  readonly hasGivenUp?: true | undefined;
}

/** A time without progress, in which each sample has shown some kind of work. */
interface Streak {
  readonly since: number;
  /** The count whose attempts have not all ended yet. */
  readonly count: Count;
  /** Whether the function was answering at that count. */
  readonly wasAnswering?: boolean | undefined;
  /** An earlier count still had such work when all its attempts had ended. */
  readonly hasOutlastedTimeout?: boolean | undefined;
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
  const { quiet, stuck } = (hasProgressed ? undefined : before) ?? {};

  const emptyCount = [sample, quiet?.count].find((count) => count && countBacklog(count) === 0);
  const times = {
    emptyAt: emptyCount?.at ?? before?.emptyAt ?? 0,
    // The wait can go on until the next sample, and CloudWatch measures whole minutes.
    waitInAgeUntil: sample.isAgeOfWait ? now + 2 * MINUTE_MILLISECONDS : before?.waitInAgeUntil,
  };
  // Nothing has overtaken work that arrived after the last progress.
  const isAllNew = (findBacklogAge(sample.oldest, times)?.at ?? 0) > finishedAt;
  const overtaken = isAllNew ? 0 : countOvertaken(before, sample, hasProgressed);
  const [newFailures, oldFailures] = splitFailures(sample, finishedAt);
  // One failing message is no stall, because its error shows that the function runs.
  const excused = Math.max(overtaken, oldFailures, Number(sample.isFailing));
  // SQS's counts are late, so one from just after the last progress can have finished messages.
  // Rows are not late.
  const exactFrom = newFailures > 1 ? 0 : finishedAt + partLimits.lateSeconds * 1_000;
  const extend = (streak: Streak | undefined, countWork: (count: Count) => number) =>
    extendStreak(streak, countWork, sample, exactFrom, partLimits);
  return {
    at: now,
    waiting: backlog,
    taken: countUnpaused(onlyTaken(sample), sample),
    finishedAt,
    ...times,
    overtaken,
    quiet: extend(quiet, countBacklog),
    stuck: extend(stuck, (count) => countAtRisk(count, sample) - excused),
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

const onlyTaken = ({ at, taken }: Count): Count => ({ at, waiting: taken, taken });

const countUnpaused = (count: Count, { open }: Sample): number =>
  countBesides([...open.waits, ...open.pauses], count, open);

/**
 * A message that keeps crashing the function has no row. If others have been finished after it, it
 * must not look like a stall when the traffic pauses.
 */
function countOvertaken(
  before: PartMemory | undefined,
  sample: Sample,
  hasProgressed: boolean,
): number {
  const unpaused = countUnpaused(sample, sample);
  const { overtaken = 0, taken = 0 } = before ?? {};
  if (!hasProgressed) return Math.min(overtaken, unpaused);
  // A failure can hold back any amount of work, such as its FIFO group.
  if (sample.isFailing) return unpaused;
  // What was already taken at the previous sample, and one batch that may have crashed since.
  const stayedTaken = Math.min(countUnpaused(onlyTaken(sample), sample), taken + limits.batchSize);
  return Math.min(Math.max(overtaken, stayedTaken), unpaused);
}

/**
 * A function that only reports waits finishes nothing, but it runs, so the messages that it has not
 * taken only wait for their turn. Those that it has taken may have crashed it.
 */
const countAtRisk = (count: Count, sample: Sample): number =>
  countUnpaused(sample.open.isAnswering ? onlyTaken(count) : count, sample);

/** @returns how many messages began to fail after the last progress, and how many before it */
function splitFailures({ open: { failures } }: Sample, finishedAt: number): [number, number] {
  const time = isoTime(finishedAt);
  const after = countRetryMessages(failures.filter(({ failing_since }) => failing_since > time));
  return [after, countRetryMessages(failures) - after];
}

/** @param exactFrom an earlier count proves nothing, and is replaced */
function extendStreak(
  streak: Streak | undefined,
  countWork: (count: Count) => number,
  { at, waiting, taken, open }: Sample,
  exactFrom: number,
  partLimits: Limits,
): Streak | undefined {
  const next = { count: { at, waiting, taken }, wasAnswering: open.isAnswering };
  if (countWork(next.count) <= 0) return undefined;
  // A stalled function that begins to answer has only now taken its messages.
  if (streak?.hasOutlastedTimeout && open.isAnswering && !streak.wasAnswering)
    return { ...streak, ...next };
  if (streak === undefined || countWork(streak.count) <= 0) return { since: at, ...next };
  if (streak.count.at < exactFrom) return { ...streak, ...next };
  const haveAttemptsEnded =
    (open.cachedAt ?? at) - streak.count.at > computeAttemptLimit(partLimits);
  return haveAttemptsEnded ? { ...streak, ...next, hasOutlastedTimeout: true } : streak;
}
