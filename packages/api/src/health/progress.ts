// The one rule for the consumer, the publishing and each subscriber: does work wait, and is work
// finished? It knows no errors, so a fault that reports nothing is found like any other.
// Times are epoch milliseconds.
import { isoTime } from "@todoke/core/base/time";
import type { OldestMessage } from "../base/context.ts";
import type * as c from "../contract.ts";

/** What is known about one part of the pipeline at one moment. */
export interface Sample {
  /** All unfinished work that may be processed now. */
  readonly waiting: number;
  /** How much of it is being processed, or waits for a retry. */
  readonly taken: number;
  /** When work was last finished, if that is known. */
  readonly finishedAt: number | undefined;
  /** A count of finished work that only grows. Without it, the caller knows the rate. */
  readonly finished?: number | undefined;
  /** The part has reported that it retries some of its work. */
  readonly isRetrying: boolean;
  readonly oldest: OldestMessage | undefined;
  /** Work that has failed again after the part's limit: when it arrived, and when it last failed. */
  readonly overdue?: { readonly at: number; readonly failedAt: number } | undefined;
  /** The function may be one that reports no progress. A shorter queue then counts as progress. */
  readonly mayBeSilent?: boolean | undefined;
}

export interface Limits {
  /** The longest time that a working part needs to finish something. */
  readonly timeoutSeconds: number;
  /** The threshold of its alarm. */
  readonly behindSeconds: number;
  /** How much work one crash holds back. */
  readonly batchSize: number;
}

/** What earlier samples have shown. SQS has no current figure for how long messages have waited. */
export interface Memory {
  readonly at: number;
  readonly waiting: number;
  readonly taken: number;
  readonly finishedAt: number;
  /** When nothing waited last. */
  readonly emptyAt: number;
  /** Work that waited for a retry while other work was finished. It says nothing about a stall. */
  readonly overtaken: number;
  /** Since when any work has waited without progress. */
  readonly quietSince?: number | undefined;
  /** The same, for work that was not overtaken. */
  readonly stuckSince?: number | undefined;
  /** One or two earlier samples, about a minute apart, for the rates. */
  readonly earlier: readonly { at: number; waiting: number; finished: number }[];
}

/** For the time between a message's arrival and the invocation, and for the report. */
const SLACK_MILLISECONDS = 3_000;
const RATE_MILLISECONDS = 55_000;

/** Adds a sample to what is known. */
export function observe(
  before: Memory | undefined,
  sample: Sample,
  { batchSize }: Limits,
  now: number,
): Memory {
  const { waiting, taken, isRetrying, oldest } = sample;
  const hasShrunk = sample.mayBeSilent && before !== undefined && waiting < before.waiting;
  const finishedAt = hasShrunk ? now : Math.max(sample.finishedAt ?? 0, before?.finishedAt ?? 0);
  const hasProgressed = finishedAt > (before?.finishedAt ?? 0);

  let overtaken = before?.overtaken ?? 0;
  if (hasProgressed) {
    // Without reports, only what was taken before, or one batch that crashed since, can be retried.
    const retried = isRetrying ? waiting : Math.min(taken, (before?.taken ?? 0) + batchSize);
    overtaken = Math.max(overtaken, retried);
  }
  // Nothing has overtaken work that arrived after the last progress.
  if (oldest && oldest.at > finishedAt) overtaken = 0;
  overtaken = Math.min(overtaken, waiting);
  // One message that fails with an error shows that the part runs.
  const isStuck = waiting > Math.max(overtaken, isRetrying ? 1 : 0);

  const since = (earlier: number | undefined) => (hasProgressed ? now : (earlier ?? now));
  const earlier = before?.earlier ?? [];
  const isRecent = now - (earlier.at(-1)?.at ?? 0) < RATE_MILLISECONDS;
  const point = { at: now, waiting, finished: sample.finished ?? 0 };
  return {
    at: now,
    waiting,
    taken,
    finishedAt,
    overtaken,
    emptyAt: waiting === 0 ? now : (before?.emptyAt ?? 0),
    quietSince: waiting > 0 ? since(before?.quietSince) : undefined,
    stuckSince: isStuck ? since(before?.stuckSince) : undefined,
    earlier: isRecent ? earlier : [...earlier.slice(-1), point],
  };
}

/**
 * The state of a part.
 *
 * @param memory with this sample observed
 * @param finishedPerMinute for a sample without `finished`
 */
export function judge(
  memory: Memory,
  sample: Sample,
  limits: Limits,
  finishedPerMinute?: number,
): c.Progress {
  const { at: now, waiting, finishedAt, emptyAt, quietSince = now } = memory;
  // These describe the past if nothing has waited since.
  const measuredAt = (sample.oldest?.at ?? 0) + (sample.oldest?.ageSeconds ?? 0) * 1_000;
  const oldest = measuredAt > emptyAt ? sample.oldest : undefined;
  const overdue = sample.overdue && sample.overdue.failedAt > emptyAt ? sample.overdue : undefined;
  const stalledSince = stallOf(memory, { ...sample, oldest }, limits);
  const isQuiet = now - quietSince > limits.behindSeconds * 1_000;
  const isBehind = isQuiet || overdue || (oldest?.ageSeconds ?? 0) > limits.behindSeconds;
  const oldestAt = Math.min(
    ...[oldest?.at, overdue?.at, isQuiet ? quietSince : stalledSince].map((at) => at ?? Infinity),
  );
  const rates = ratesOf(memory, sample, finishedPerMinute);
  const stateOf = (): c.Progress["state"] => {
    // A queue that is read at once is empty at most moments.
    const hasWorked = rates.finished_per_minute || now - finishedAt < RATE_MILLISECONDS;
    if (waiting === 0) return hasWorked ? "flowing" : "idle";
    // The queue of a silent function can also grow while it works. Only the age can tell.
    if (stalledSince !== undefined)
      return sample.mayBeSilent && !isOld(oldest, limits) ? "unknown" : "stalled";
    return isBehind ? "behind" : "flowing";
  };
  const state = stateOf();
  // Some of its work may crash the function, which finishes the rest.
  const isSlow = waiting > limits.batchSize && isOld(oldest, limits) && !sample.isRetrying;
  return {
    state,
    slow: (state === "flowing" && isSlow) || undefined,
    waiting,
    oldest_at: waiting > 0 && oldestAt < Infinity ? isoTime(oldestAt) : undefined,
    since: state === "stalled" ? isoTime(stalledSince ?? now) : undefined,
    finished_at: finishedAt > 0 ? isoTime(finishedAt) : undefined,
    ...rates,
    // The average would still include the time before the stall.
    ...(state === "stalled" && { finished_per_minute: 0 }),
  };
}

const limitOf = ({ timeoutSeconds }: Limits): number => timeoutSeconds * 1_000 + SLACK_MILLISECONDS;

const isOld = (oldest: Sample["oldest"], limits: Limits): boolean =>
  (oldest?.ageSeconds ?? 0) * 1_000 > limitOf(limits);

/** @returns since when work has waited without progress, if that is longer than the timeout */
function stallOf(
  { at: now, stuckSince, finishedAt }: Memory,
  { oldest, isRetrying }: Sample,
  limits: Limits,
): number | undefined {
  if (stuckSince === undefined) return undefined;
  // The age shows a stall that began before the first sample.
  if (oldest && isOld(oldest, limits) && oldest.at > finishedAt && !isRetrying)
    return Math.min(oldest.at, stuckSince);
  return now - stuckSince > limitOf(limits) ? stuckSince : undefined;
}

function ratesOf(
  { at, waiting, earlier: [from] }: Memory,
  sample: Sample,
  finishedPerMinute: number | undefined,
): Pick<c.Progress, "finished_per_minute" | "arriving_per_minute"> {
  const minutes = (at - (from?.at ?? at)) / 60_000;
  if (from === undefined || minutes < 0.05 || sample.mayBeSilent) {
    return { finished_per_minute: finishedPerMinute && Math.ceil(finishedPerMinute) };
  }
  const finished = finishedPerMinute ?? ((sample.finished ?? 0) - from.finished) / minutes;
  const whole = (rate: number) => Math.max(0, Math.ceil(rate));
  return {
    finished_per_minute: whole(finished),
    arriving_per_minute: whole(finished + (waiting - from.waiting) / minutes),
  };
}
