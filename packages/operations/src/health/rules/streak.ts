// A message has no row during its first attempt, so one sample cannot tell whether it is stuck or
// about to wait on purpose. Each count is therefore kept until that attempt has ended, and is then
// compared with the rows again.
import { type Count, computeAttemptLimit, type Limits, type Sample } from "./samples.ts";

/** A time without progress, in which each sample has shown some kind of work. */
export interface Streak {
  readonly since: number;
  /** The count whose attempts have not all ended yet. */
  readonly count: Count;
  /** Whether the function was answering at that count. */
  readonly wasAnswering?: boolean | undefined;
  /** An earlier count still had such work when all its attempts had ended. */
  readonly hasOutlastedTimeout?: boolean | undefined;
}

/**
 * @param countWork how much of that work a count has, by the rows of this sample
 * @param exactFrom an earlier count proves nothing, and is replaced
 * @returns undefined if the sample has no such work
 */
export function extendStreak(
  streak: Streak | undefined,
  countWork: (count: Count) => number,
  { at, waiting, taken, open }: Sample,
  exactFrom: number,
  partLimits: Limits,
): Streak | undefined {
  const count = { at, waiting, taken };
  if (countWork(count) <= 0) return undefined;
  const fresh = { since: at, count, wasAnswering: open.isAnswering };
  if (streak === undefined) return fresh;
  const withNewCount = { ...streak, ...fresh, since: streak.since };
  // A stalled function that begins to answer has only now taken its messages.
  if (streak.hasOutlastedTimeout && open.isAnswering && !streak.wasAnswering) return withNewCount;
  // All work of the kept count has turned out to be waits, so the work of this sample is newer.
  if (countWork(streak.count) <= 0) return fresh;
  if (streak.count.at < exactFrom) return withNewCount;
  const keptMilliseconds = (open.cachedAt ?? at) - streak.count.at;
  if (keptMilliseconds <= computeAttemptLimit(partLimits)) return streak;
  return { ...withNewCount, hasOutlastedTimeout: true };
}
