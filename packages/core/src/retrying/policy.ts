// When SQS delivers a failed message again.
import { limits } from "../base/limits.ts";
import type { Random } from "../base/time.ts";

/** The retries of one queue. The component, or the local system, passes it to the queue's function. */
export interface RetryPolicy {
  /** The function shortens the first pauses of a message to {@link QUICK_PAUSES_SECONDS}. */
  readonly isQuick: boolean;
  /** Every other pause. On AWS it is the queue's visibility timeout. */
  readonly pauseSeconds: number;
  /** Receives before SQS gives up on a message. */
  readonly maxAttempts: number;
  /** The function was not told its policy, so the queue may have other settings. */
  readonly isAssumed?: true;
  /** For `todoke start --once`: a delivery runs the app's code also before `RetryAfter` allows it. */
  readonly skipsDelays?: true;
}

/** The quick pauses after the first receive, the second, and so on. */
export const QUICK_PAUSES_SECONDS: readonly number[] = [2, 5, 15, 45];

/** For a consumer that was not told its policy. */
export const DEFAULT_RETRY_POLICY: RetryPolicy = {
  isQuick: false,
  pauseSeconds: limits.visibilitySeconds,
  maxAttempts: limits.maxReceives,
  isAssumed: true,
};

/**
 * The pause in whole seconds, as SQS needs it. It varies by a fifth, so that messages which failed
 * together do not all return together.
 *
 * @param attempt the receive that has failed, from 1
 * @returns undefined if the message waits `pauseSeconds`
 */
export function chooseQuickPauseSeconds(
  attempt: number,
  { isQuick }: RetryPolicy,
  random: Random,
): number | undefined {
  const seconds = isQuick ? QUICK_PAUSES_SECONDS[attempt - 1] : undefined;
  return seconds && Math.round(seconds * (0.8 + 0.4 * random()));
}

/** The pauses that are left after the one that follows this attempt, until SQS gives up. */
export function sumLaterPauseSeconds(attempt: number, policy: RetryPolicy): number {
  const { isQuick, pauseSeconds, maxAttempts } = policy;
  const quickPauses = isQuick ? QUICK_PAUSES_SECONDS.slice(attempt, maxAttempts) : [];
  const usualPauseCount = Math.max(0, maxAttempts - attempt - quickPauses.length);
  return quickPauses.reduce((sum, seconds) => sum + seconds, usualPauseCount * pauseSeconds);
}

/** For the variable `TODOKE_RETRIES`. It is short, because all variables of a function share 4 KB. */
export const formatRetryPolicy = ({ pauseSeconds, maxAttempts, isQuick }: RetryPolicy): string =>
  `${pauseSeconds},${maxAttempts},${isQuick ? "quick" : "plain"}`;

/** @returns undefined unless {@link formatRetryPolicy} has made the text */
export function parseRetryPolicy(text = ""): RetryPolicy | undefined {
  const [, pause, attempts, kind] = /^(\d+),(\d+),(quick|plain)$/.exec(text) ?? [];
  if (kind === undefined) return undefined;
  return { isQuick: kind === "quick", pauseSeconds: Number(pause), maxAttempts: Number(attempts) };
}
