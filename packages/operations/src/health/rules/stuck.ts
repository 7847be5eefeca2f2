// Decides which part of a backlog is stuck. Work is not stuck if it is paused, if other work has
// been finished after it, or if it is the only message that fails.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { countRetryMessages } from "./retries.ts";
import { type Count, countBesides, type Limits, type Sample } from "./samples.ts";
import { extendStreak, type Streak } from "./streak.ts";

export interface Stuck {
  /** The part of the backlog that is taken and not paused. */
  readonly taken: number;
  /** How much work stayed behind while other work was finished. */
  readonly overtaken: number;
  readonly stuck?: Streak | undefined;
}

interface LastProgress {
  /** Epoch milliseconds. */
  readonly finishedAt: number;
  /** It came after the previous sample. */
  readonly hasProgressed: boolean;
  /** The oldest message arrived after it, so nothing has been overtaken. */
  readonly isAllWorkNewer: boolean;
}

export function observeStuck(
  before: Stuck | undefined,
  sample: Sample,
  { finishedAt, hasProgressed, isAllWorkNewer }: LastProgress,
  partLimits: Limits,
): Stuck {
  const { open, isFailing } = sample;
  const overtaken = isAllWorkNewer ? 0 : countOvertaken(before, sample, hasProgressed);
  const time = isoTime(finishedAt);
  const newFailures = countRetryMessages(open.failures.filter((row) => row.failing_since > time));
  const oldFailures = countRetryMessages(open.failures) - newFailures;
  // The error of a single failing message shows that the function runs.
  const notStuck = Math.max(overtaken, oldFailures, Number(isFailing));
  // A function that only reports waits runs too, so the messages that it has not taken only wait for
  // their turn. Those that it has taken may have crashed it.
  const countStuck = (count: Count) =>
    countUnpaused(open.isAnswering ? onlyTaken(count) : count, sample) - notStuck;
  // SQS's counts are late, so one from just after the last progress can have finished messages.
  // Rows are not late.
  const exactFrom = newFailures > 1 ? 0 : finishedAt + partLimits.lateSeconds * 1_000;
  const streak = hasProgressed ? undefined : before?.stuck;
  return {
    taken: countUnpaused(onlyTaken(sample), sample),
    overtaken,
    stuck: extendStreak(streak, countStuck, sample, exactFrom, partLimits),
  };
}

const onlyTaken = ({ at, taken }: Count): Count => ({ at, waiting: taken, taken });

const countUnpaused = (count: Count, { open }: Sample): number =>
  countBesides([...open.waits, ...open.pauses], count, open);

/**
 * A message that keeps crashing the function has no row. If others have been finished after it, it
 * must not look like a stall when the traffic pauses.
 */
function countOvertaken(before: Stuck | undefined, sample: Sample, hasProgressed: boolean): number {
  const unpaused = countUnpaused(sample, sample);
  const { overtaken = 0, taken = 0 } = before ?? {};
  if (!hasProgressed) return Math.min(overtaken, unpaused);
  // A failure can hold back any amount of work, such as its FIFO group.
  if (sample.isFailing) return unpaused;
  // What was already taken at the previous sample, and one batch that may have crashed since.
  const stayedTaken = Math.min(countUnpaused(onlyTaken(sample), sample), taken + limits.batchSize);
  return Math.min(Math.max(overtaken, stayedTaken), unpaused);
}
