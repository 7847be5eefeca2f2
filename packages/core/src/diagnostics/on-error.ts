// Hands the app's own errors to its `onError`. Logs and rows have only their redacted texts.

import { errorName, NotYet, type Thrown } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import { runWithTimeout } from "../base/timeout.ts";
import { catchBackgroundErrors } from "../hooks/background-errors.ts";
import { sourceLocation } from "./source-location.ts";
import type { Warnings } from "./warnings.ts";

/** The second argument of `onError`. */
export interface FailedEvent {
  /** Undefined if the event failed before its id was known. */
  readonly eventId: string | undefined;
  readonly eventType: string | undefined;
  /** False if it has become a dead letter or undelivered, or if `once` had committed already. */
  readonly willRetry: boolean;
}

/**
 * Gets each error of the app's code as it was thrown, at the end of the batch. Todoke waits up to three
 * seconds for it. If it throws or takes longer, that is a warning, and no result changes.
 *
 * - The error is not redacted. If a SQL function in `once` has thrown, its error is in `error.cause`,
 *   unless it is `RetryAfter`.
 * - `NotYet` is reported only when its wait is over.
 * - Invalid payloads, crashes and Todoke's own calls to AWS are not reported: the app has thrown nothing.
 * - `todoke/test` does not call it. Its results have the errors.
 *
 * @example
 * onError: async (error, { eventId, eventType, willRetry }) => {
 *   Sentry.captureException(error, { tags: { eventId, eventType, willRetry } });
 *   await Sentry.flush(2_000);
 * },
 */
export type OnError = (error: unknown, event: FailedEvent) => unknown;

export interface AppError extends FailedEvent {
  readonly thrown: Thrown;
}

const TIMEOUT_MILLISECONDS = 3_000;
/**
 * The Lambda function needs this time to return its response. Otherwise SQS would deliver the whole
 * batch again.
 */
const RESERVE_MILLISECONDS = 1_000;

/** @throws TypeError at once, because a mistake here would hide every later error */
export function assertOnError(onError: unknown): void {
  if (onError === undefined || typeof onError === "function") return;
  throw new TypeError("onError is not a function. Pass (error, event) => …, or leave it out.");
}

/** Calls `onError` for all errors at once. It never throws. */
export async function reportErrors(
  errors: readonly AppError[],
  onError: OnError | undefined,
  timeLeft: TimeLeft,
  warn: Warnings | undefined,
): Promise<void> {
  // `NotYet` is no error until the wait is over.
  const reportable = errors.filter(
    ({ thrown, willRetry }) => !(willRetry && thrown.error instanceof NotYet),
  );
  if (onError === undefined || reportable.length === 0) return;
  // The warning has only the failure's class and location. Its message may quote the event, for
  // example if `onError` throws the error again.
  const onFailure = (failure: unknown) => {
    const location = sourceLocation(failure);
    const cause = errorName(failure) + (location ? ` (at ${location})` : "");
    warn?.({ code: "on_error_failed", cause });
  };
  const calls = reportable.map(({ thrown, eventId, eventType, willRetry }) => {
    const call = async () => onError(thrown.error, { eventId, eventType, willRetry });
    return catchBackgroundErrors(call, onFailure).catch(onFailure);
  });
  const milliseconds = Math.min(TIMEOUT_MILLISECONDS, timeLeft() - RESERVE_MILLISECONDS);
  await runWithTimeout(
    Math.max(0, milliseconds),
    () => Promise.all(calls),
    () => warn?.({ code: "on_error_slow" }),
  );
}
