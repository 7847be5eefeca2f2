// Decides which part of a backlog is stuck. Work is not stuck if it is paused, if other work has
// been finished after it, or if it is the only message that fails.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { countRetryMessages, selectFailedRows } from "./retries.ts";
import {
  type Count,
  countBesides,
  countNewWaits,
  isOlderThanAttempt,
  type Limits,
  type Sample,
} from "./samples.ts";
import { extendStreak, type Streak } from "./streak.ts";

export interface Stuck {
  /** The part of the backlog that is taken and not paused. */
  readonly taken: number;
  /** How much work stayed behind while other work was finished. */
  readonly overtaken: number;
  readonly stuck?: Streak | undefined;
}

interface LastProgress {
  readonly finishedAt: number;
  /** It came after the previous sample. */
  readonly hasProgressed: boolean;
}

export function observeStuck(
  before: Stuck | undefined,
  sample: Sample,
  { finishedAt, hasProgressed }: LastProgress,
  partLimits: Limits,
): Stuck {
  const { open, oldest, isFailing } = sample;
  const countUnpaused = (count: Count) =>
    countBesides([...open.waits, ...open.pauses], count, open);
  const countTaken = (count: Count) => countUnpaused({ ...count, waiting: count.taken });
  const unpaused = countUnpaused(sample);
  const taken = Math.max(0, countTaken(sample) - countNewWaits(sample, partLimits));

  // A message that keeps crashing the function has no row. If others have been finished after it, it
  // must not look like a stall when the traffic pauses. That can be what was already taken at the
  // previous sample, and one more batch. A failure can also hold back all other work, as on FIFO.
  const stayedBehind = isFailing
    ? unpaused
    : Math.min(taken, (before?.taken ?? 0) + limits.batchSize);
  const everOvertaken = Math.max(before?.overtaken ?? 0, hasProgressed ? stayedBehind : 0);
  const isAllWorkNewer = oldest !== undefined && oldest.at > finishedAt;
  const overtaken = isAllWorkNewer ? 0 : Math.min(everOvertaken, unpaused);

  const time = isoTime(finishedAt);
  const newFailures = countRetryMessages(open.failures.filter((row) => row.failing_since > time));
  const oldFailures = countRetryMessages(open.failures) - newFailures;
  // These three can be the same messages. The error of a single one shows that the function runs.
  const notStuck = Math.max(overtaken, oldFailures, isFailing ? 1 : 0);
  // A function that only reports waits runs too, so the messages that it has not taken only wait for
  // their turn. Those that it has taken may have crashed it.
  const countStuck = (count: Count) =>
    (open.isAnswering ? countTaken(count) : countUnpaused(count)) - notStuck;
  // SQS's counts are late, so one from just after the last progress can have finished messages.
  // Several new failures are rows, which are not late.
  const lateMilliseconds = newFailures > 1 ? 0 : partLimits.lateSeconds * 1_000;
  const streak = hasProgressed ? undefined : before?.stuck;
  const stuck = extendStreak(streak, countStuck, sample, finishedAt + lateMilliseconds, partLimits);

  // The oldest message proves a stall at once, unless the function has reported something since.
  const hasReported = isFailing || open.isAnswering || selectFailedRows(open.all).length > 0;
  const isProven = isAllWorkNewer && !hasReported && isOlderThanAttempt(oldest, partLimits);
  if (isProven && stuck && !stuck.hasOutlastedTimeout)
    return { taken, overtaken, stuck: { ...stuck, since: oldest.at, hasOutlastedTimeout: true } };
  return { taken, overtaken, stuck };
}
