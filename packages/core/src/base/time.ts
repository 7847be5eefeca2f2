import { limits } from "./limits.ts";

/** The current time in epoch milliseconds. It is passed in, so that tests control it. */
export type Clock = () => number;

/** Milliseconds until the runtime ends this work, as Lambda's `getRemainingTimeInMillis`. */
export type TimeLeft = () => number;

export interface InvocationTime {
  readonly timeLeft: TimeLeft;
  /**
   * Set if the clock is wrong, so that the deadline is unknown. Lambda may then end the invocation
   * at any time, so start no event. Retry each event with this error. `timeLeft` is then only for
   * planning these retries.
   */
  readonly clockError?: string;
}

/** Resolves after the given time. Tests pass one that resolves at once. */
export type Sleep = (milliseconds: number) => Promise<void>;

/** A number in [0, 1). */
export type Random = () => number;

/** Each event of a batch formats the same few times, and `toISOString` is slow. */
const recentTimes = new Map<number, string>();

/** ISO 8601 in UTC with milliseconds: sorts as text, which the indexes' sort keys rely on. */
export function isoTime(epochMilliseconds: number): string {
  const text = recentTimes.get(epochMilliseconds) ?? new Date(epochMilliseconds).toISOString();
  if (recentTimes.size >= 8) recentTimes.clear();
  recentTimes.set(epochMilliseconds, text);
  return text;
}

export const sleep: Sleep = (milliseconds) =>
  new Promise((resolve) => {
    setTimeout(resolve, milliseconds);
  });

/**
 * A signal that aborts a call if it hangs, and in any case before the invocation times out.
 *
 * @param reserveMilliseconds time that is left after the abort, to report the results so far
 */
export function abortBefore(timeLeft: TimeLeft, reserveMilliseconds: number): AbortSignal {
  const left = Math.min(timeLeft() - reserveMilliseconds, limits.callTimeoutMilliseconds);
  // AbortSignal.timeout throws for a fraction.
  return AbortSignal.timeout(Math.max(1, Math.floor(left)));
}

export interface Backoff {
  readonly baseMilliseconds: number;
  readonly capMilliseconds: number;
}

/**
 * The pause before a retry, with full jitter, so that two workers do not collide again.
 *
 * @param attempt 1 for the first retry
 * @returns milliseconds in [0, min(cap, base × 2^(attempt − 1)))
 * @see https://aws.amazon.com/blogs/architecture/exponential-backoff-and-jitter/
 */
export const backoffMilliseconds = (backoff: Backoff, attempt: number, random: Random): number =>
  random() * Math.min(backoff.capMilliseconds, backoff.baseMilliseconds * 2 ** (attempt - 1));
