// The one rule for each part of the pipeline (the consumer, the publishing, a subscriber): a part
// is stalled if work waits, and none is finished within its timeout. The rule needs no error to see
// that, so it also finds a fault that reports nothing. docs/adr/0021-progress.md has the limits of
// each part, and what the rule cannot see.
//
// A "wait" is an event that waits on purpose. A "pause" is a delay that a handler asked for with
// `RetryAfter`. On a standard queue, a pause that is longer than the usual backoff counts as a wait.
// The "backlog" is the unfinished work without the waits. Times are epoch milliseconds.
//
// The rule has two steps. `observeSample` adds a sample to the part's memory. It takes the waits
// out of the backlog, and notes since when work has been stuck and whether the backlog grows.
// `judgeProgress` then turns that memory into a state: idle, flowing, behind, stalled or unknown.
import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { isoTime } from "@todoke/core/base/time";
import type { OldestMessage } from "../../base/context.ts";
import type * as c from "../../contract.ts";
import { addToTally, computeTallyRate, type Tally } from "./rates.ts";

/** What is known about one part of the pipeline at one moment. */
export interface Sample {
  /** All unfinished work, without delayed messages. */
  readonly waiting: number;
  /**
   * How much of `waiting` waits on purpose. The rest is the backlog, and only that decides the
   * state.
   */
  readonly onPurpose?: number | undefined;
  /**
   * How much of the backlog is in a pause of `RetryAfter`, or behind one in a FIFO group. That work
   * can lead to the state `behind`, but not to a stall.
   *
   * Undefined if no retry row has asked for a pause. 0 if all pauses have ended without another
   * attempt.
   */
  readonly paused?: number | undefined;
  /** How much of `onPurpose` and `paused` is only a guess, for messages that have no row yet. */
  readonly guessed?: number | undefined;
  /**
   * How many of the waits were still in their first attempt at the time `at`. A wait gets its retry
   * row only after that attempt, so they looked stuck then. Only those count that got their row
   * within the timeout.
   */
  readonly countFirstAttempts?: ((at: number) => number) | undefined;
  /**
   * The function has just reported a wait or a pause, so it is running. Work that it has not taken
   * only waits for its turn.
   */
  readonly isAnswering?: boolean | undefined;
  /** How much of `waiting` is being processed, or waits for a retry. */
  readonly taken: number;
  /** How many events are known to wait for a retry. */
  readonly retrying?: number | undefined;
  /** When work was last finished, if that is known. */
  readonly finishedAt: number | undefined;
  /** A count of finished work that only grows. Without it, the caller knows the rate. */
  readonly finished?: number | undefined;
  /** Some of the part's work has failed, and is retried. A pause does not count. */
  readonly isFailing: boolean;
  /** How many of the failing messages began to fail before the last progress. */
  readonly failedEarlier?: number | undefined;
  /** Since when several messages have failed, without progress. */
  readonly failingSince?: number | undefined;
  /** Since when some work has failed, if that is longer than the part's limit. */
  readonly overdueSince?: number | undefined;
  readonly oldest: OldestMessage | undefined;
  /** `oldest` may be a message that waits on purpose. Its age then says nothing about the backlog. */
  readonly isAgeOfWait?: boolean | undefined;
  /**
   * The function has stored no report and no retry row, so it may be a "silent" one, which never
   * reports progress. A shorter queue then counts as progress.
   */
  readonly mayBeSilent?: boolean | undefined;
}

export interface Limits {
  /** The longest time that a working part needs to finish something. */
  readonly timeoutSeconds: number;
  /** The threshold of the part's alarm. */
  readonly behindSeconds: number;
  /** How much work one crash holds back. */
  readonly batchSize: number;
  /** How old the part's counts can be. */
  readonly lateSeconds: number;
}

/** What earlier samples have shown. SQS has no current figure for how long messages have waited. */
export interface PartMemory {
  readonly at: number;
  /** The backlog. Unlike `Sample.waiting`, it leaves out the waits. */
  readonly waiting: number;
  /** The part of the backlog that is taken and not paused. */
  readonly taken: number;
  readonly finishedAt: number;
  /**
   * An age of the oldest message that was measured until this time is ignored, because it says
   * nothing about this backlog. It is when the backlog was last empty, or two minutes after the
   * last sample with `isAgeOfWait`.
   */
  readonly emptyAt: number;
  /** The last sample with a pause. The age of a message from before then can include that pause. */
  readonly pausedAt?: number | undefined;
  /** How much work waited for a retry while other work was finished. It does not count as stuck. */
  readonly overtaken: number;
  /** Since when any work has waited without progress. */
  readonly quietSince?: number | undefined;
  /** Like `quietSince`, for work that was not overtaken. */
  readonly stuckSince?: number | undefined;
  /** How many messages may have been stuck at `stuckSince`. */
  readonly stuckCount?: number | undefined;
  /** One or two earlier samples, about a minute apart, for the rates. */
  readonly earlier: readonly { at: number; waiting: number; finished: number }[];
  readonly pile?: Pile | undefined;
  /**
   * For the rate that is shown, if the caller does not know that rate. The tally decides no state.
   */
  readonly tally?: Tally | undefined;
  /** For give-ups.ts: the part of `tally` that a subscriber gave up. */
  readonly givenUp?: Tally | undefined;
  /** For give-ups.ts: the consumer's latest events all became dead letters. */
  readonly hasGivenUp?: true | undefined;
}

/** A backlog that is more than the part finishes within its timeout. */
interface Pile {
  readonly since: number;
  /**
   * How often the backlog has grown clearly. At the last rise, `roseAt`, it had the size `peak`.
   */
  readonly rises: number;
  readonly peak: number;
  readonly roseAt: number;
}

/** For the time between a message's arrival and the invocation, and for the report. */
const SLACK_MILLISECONDS = 3_000;
/** About a minute: the least time between two of the samples in `earlier`, or between two rises. */
const RATE_MILLISECONDS = 55_000;
/**
 * A backlog counts as growing after this many rises. One burst can look like two rises, because the
 * counts are late.
 */
const RISES_OF_GROWTH = 3;

/**
 * Adds a sample to what is known.
 *
 * @param finishedPerMinute for a sample without `finished`
 */
export function observeSample(
  before: PartMemory | undefined,
  sample: Sample,
  limits: Limits,
  now: number,
  finishedPerMinute?: number,
): PartMemory {
  const { onPurpose = 0, paused = 0, failedEarlier = 0, isFailing } = sample;
  const backlog = Math.max(0, sample.waiting - onPurpose);
  const unpausedBacklog = Math.max(0, backlog - paused);
  const taken = Math.max(0, sample.taken - onPurpose - paused);
  const hasShrunk = sample.mayBeSilent && before !== undefined && backlog < before.waiting;
  const finishedAt = hasShrunk ? now : Math.max(sample.finishedAt ?? 0, before?.finishedAt ?? 0);
  const hasProgressed = finishedAt > (before?.finishedAt ?? 0);
  const emptyAt = Math.max(
    before?.emptyAt ?? 0,
    backlog === 0 ? now : 0,
    // The wait can go on until the next sample, and CloudWatch measures whole minutes.
    sample.isAgeOfWait ? now + 2 * MINUTE_MILLISECONDS : 0,
  );
  const oldest = findCurrentOldest(sample, emptyAt);

  // A message that keeps failing while others finish has been overtaken. It must not look like a
  // stall when the traffic pauses, so it is counted here and taken out of `stuck` below.
  let overtaken = before?.overtaken ?? 0;
  if (hasProgressed) {
    // How much of the backlog may be waiting for a retry. With known failures, that can be all of
    // it. Without them, it is at most what was taken at the previous sample, and one batch that has
    // crashed since.
    const mayBeRetried = isFailing
      ? unpausedBacklog
      : Math.min(taken, (before?.taken ?? 0) + limits.batchSize);
    overtaken = Math.max(overtaken, mayBeRetried);
  }
  // Nothing has overtaken work that arrived after the last progress.
  if (oldest && oldest.at > finishedAt) overtaken = 0;
  overtaken = Math.min(overtaken, unpausedBacklog);
  // A function that only reports waits finishes nothing, but it runs. So the work that it has not
  // taken yet is not stuck. The work that it has taken may be, because a crash leaves no row.
  const mayBeStuck = sample.isAnswering ? taken : unpausedBacklog;
  // Work that was overtaken, or that failed before the last progress, is not stuck. Neither is a
  // single failing message: its error shows that the part runs.
  const stuck = mayBeStuck - Math.max(overtaken, failedEarlier, isFailing ? 1 : 0);
  const beforeIfNoProgress = hasProgressed ? undefined : before;

  const keptPoints = before?.earlier ?? [];
  const isRecent = now - (keptPoints.at(-1)?.at ?? 0) < RATE_MILLISECONDS;
  const point = { at: now, waiting: sample.waiting, finished: sample.finished ?? 0 };
  const earlier = isRecent ? keptPoints : [...keptPoints.slice(-1), point];
  const rate =
    computeRates({ at: now, earlier }, sample, finishedPerMinute).finished_per_minute ?? 0;
  const isUsualBacklog = backlog <= Math.max(limits.batchSize, (rate * limits.timeoutSeconds) / 60);
  return {
    at: now,
    waiting: backlog,
    taken,
    finishedAt,
    overtaken,
    emptyAt,
    pausedAt: sample.paused === undefined ? before?.pausedAt : now,
    quietSince: backlog > 0 ? (beforeIfNoProgress?.quietSince ?? now) : undefined,
    ...(stuck > 0 && trackStuckWork(beforeIfNoProgress, stuck, sample, now)),
    earlier,
    tally:
      finishedPerMinute === undefined
        ? addToTally(before?.tally, sample.finished ?? 0, finishedAt, now)
        : undefined,
    pile: isUsualBacklog ? undefined : trackPile(before?.pile, backlog, limits, now),
  };
}

/**
 * Tracks since when work has been stuck. A message looks stuck during its first attempt. If all
 * messages that looked stuck have turned out to be waits, the time starts again: the messages that
 * look stuck now are newer, and have their own timeout.
 */
function trackStuckWork(
  before: PartMemory | undefined,
  stuck: number,
  { guessed = 0, countFirstAttempts = () => 0 }: Sample,
  now: number,
): Pick<PartMemory, "stuckSince" | "stuckCount"> {
  const { stuckSince, stuckCount } = before ?? {};
  const isNew =
    stuckSince === undefined || countFirstAttempts(stuckSince) >= (stuckCount ?? Infinity);
  return isNew ? { stuckSince: now, stuckCount: stuck + guessed } : { stuckSince, stuckCount };
}

/** Retries come in waves, so a growing queue also shrinks at times. Its rises count until half is gone. */
function trackPile(before: Pile | undefined, waiting: number, limits: Limits, now: number): Pile {
  if (before === undefined || waiting < before.peak / 2)
    return { since: now, rises: 0, peak: waiting, roseAt: now };
  const isDue = now - before.roseAt >= Math.max(RATE_MILLISECONDS, limits.timeoutSeconds * 1_000);
  if (!isDue || waiting <= before.peak * 1.1) return before;
  return { ...before, rises: before.rises + 1, peak: waiting, roseAt: now };
}

/** The oldest message, unless its age was measured before `emptyAt`, and so is out of date. */
function findCurrentOldest(
  { oldest }: Pick<Sample, "oldest">,
  emptyAt: number,
): OldestMessage | undefined {
  return oldest && oldest.at + oldest.ageSeconds * 1_000 > emptyAt ? oldest : undefined;
}

/**
 * The state of a part.
 *
 * @param memory the result of `observeSample` for this sample
 * @param finishedPerMinute for a sample without `finished`
 */
export function judgeProgress(
  memory: PartMemory,
  sample: Sample,
  limits: Limits,
  finishedPerMinute?: number,
): c.Progress {
  const { at: now, waiting, finishedAt, pile } = memory;
  const { overdueSince } = sample;
  const oldest = findCurrentOldest(sample, memory.emptyAt);
  const stalledSince = findStallStart(memory, { ...sample, oldest }, limits);
  const { quietSince = now } = memory;
  const isQuietTooLong = now - quietSince > limits.behindSeconds * 1_000;
  const growingSince = pile && pile.rises >= RISES_OF_GROWTH ? pile.since : undefined;
  const isBehind =
    isQuietTooLong ||
    overdueSince ||
    growingSince ||
    (oldest?.ageSeconds ?? 0) > limits.behindSeconds;
  const oldestAt = Math.min(
    ...[oldest?.at, overdueSince, isQuietTooLong ? quietSince : stalledSince].map(
      (at) => at ?? Infinity,
    ),
  );
  const rates = computeRates(memory, sample, finishedPerMinute);
  const chooseState = (): c.Progress["state"] => {
    // A shorter queue is the only progress of a silent function, but its queue can also grow while
    // it works. So only an old message proves a stall.
    if (stalledSince !== undefined)
      return sample.mayBeSilent && !isOld(oldest, limits) ? "unknown" : "stalled";
    if (isBehind) return "behind";
    // A queue that is read at once is empty at most moments.
    const hasWorked = rates.finished_per_minute || now - finishedAt < RATE_MILLISECONDS;
    return waiting > 0 || hasWorked ? "flowing" : "idle";
  };
  const state = chooseState();
  const talliedRate =
    memory.tally && sample.finished !== undefined ? computeTallyRate(memory.tally) : undefined;
  const isFailingOrPaused = sample.isFailing || sample.paused !== undefined;
  // Slow: the function finishes work, but more than a batch waits, and the oldest message is older
  // than an attempt. Some of the work may be crashing the function.
  const isSlow = waiting > limits.batchSize && isOld(oldest, limits) && !isFailingOrPaused;
  return {
    state,
    slow: (state === "flowing" && isSlow) || undefined,
    waiting: sample.waiting,
    backlog: waiting,
    retrying: sample.retrying,
    caught_up: pile === undefined,
    growing_since: growingSince === undefined ? undefined : isoTime(growingSince),
    oldest_at: oldestAt < Infinity ? isoTime(oldestAt) : undefined,
    since: state === "stalled" ? isoTime(stalledSince ?? now) : undefined,
    finished_at: finishedAt > 0 ? isoTime(finishedAt) : undefined,
    ...computeRates(memory, sample, finishedPerMinute ?? talliedRate),
    // The average would still include the time before the stall.
    ...(state === "stalled" && { finished_per_minute: 0 }),
  };
}

/** After this many milliseconds, an attempt has ended and is reported. */
export const computeAttemptLimit = ({ timeoutSeconds }: Limits): number =>
  timeoutSeconds * 1_000 + SLACK_MILLISECONDS;

const isOld = (oldest: Sample["oldest"], limits: Limits): boolean =>
  (oldest?.ageSeconds ?? 0) * 1_000 > computeAttemptLimit(limits);

/** The oldest message, if it belongs to the current backlog and has waited longer than an attempt. */
export function findOldMessage(
  oldest: Sample["oldest"],
  { emptyAt }: PartMemory,
  limits: Limits,
): OldestMessage | undefined {
  return isOld(oldest, limits) ? findCurrentOldest({ oldest }, emptyAt) : undefined;
}

/** @returns since when work has waited without progress, if that is longer than the timeout */
function findStallStart(
  { at: now, stuckSince, finishedAt, pausedAt = 0 }: PartMemory,
  { oldest, isFailing, failingSince = Infinity }: Sample,
  limits: Limits,
): number | undefined {
  if (stuckSince === undefined) return undefined;
  // The stall can have begun before the first sample. The oldest message shows that, if it arrived
  // after the last progress and the last pause, and is older than an attempt.
  if (oldest && isOld(oldest, limits) && oldest.at > Math.max(finishedAt, pausedAt) && !isFailing)
    return Math.min(oldest.at, stuckSince);
  // After a burst, SQS's counts still show work that is finished. So the waiting work is certain
  // only `lateSeconds` after the last progress. Retry rows are not late, so failures are certain at
  // once.
  const certainSince = Math.min(finishedAt + limits.lateSeconds * 1_000, failingSince);
  return now - Math.max(stuckSince, certainSince) > computeAttemptLimit(limits)
    ? stuckSince
    : undefined;
}

function computeRates(
  { at, earlier: [from] }: Pick<PartMemory, "at" | "earlier">,
  sample: Sample,
  finishedPerMinute: number | undefined,
): Pick<c.Progress, "finished_per_minute" | "arriving_per_minute"> {
  const minutes = (at - (from?.at ?? at)) / MINUTE_MILLISECONDS;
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
