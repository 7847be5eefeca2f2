// The text of a handler's error, for the log, the dashboard and an undelivered notification.
import { errorText, WriteRefused } from "../base/errors.ts";
import type { Json } from "../base/json.ts";
import { printable } from "../base/text.ts";
import { withoutPayload } from "../diagnostics/payload-values.ts";
import { sourceLocation } from "../diagnostics/source-location.ts";
import { SendFailed } from "../sending/send.ts";
import type { Attempt } from "./attempt.ts";
import type { ReceivedNotification } from "./handler-types.ts";
import { ofSqlFunction, ResultRefused } from "./step-errors.ts";
import { isStored } from "./stored-refusal.ts";

/** Without the values of the notification and of the result of `remember`. */
export function describeError(
  error: unknown,
  notification: ReceivedNotification,
  attempt: Attempt,
): string {
  const { eventId, eventType, subject = null, body } = notification;
  const result = attempt.state.result?.text ?? attempt.claim.remembered ?? null;
  // The body was parsed from JSON, or is a text.
  const redact = (text: string) =>
    withoutPayload(text, [subject, body as Json, result], [eventId, eventType]);
  const location = sourceLocation(error);
  // These name an item or event ids that an operator needs, and hold no payload.
  const isOurs = error instanceof ResultRefused || error instanceof SendFailed;
  const text = isOurs ? errorText(error) : redact(errorText(error));
  const advice = adviceOnRetry(error);
  // A retry row keeps 500 characters, and the advice must be among them.
  const whole = advice === undefined ? text : `${printable(text, 250)}. ${advice}`;
  return whole + (location ? ` (${location})` : "");
}

/** @returns why a retry follows that the handler may not expect, and what to do */
function adviceOnRetry(error: unknown): string | undefined {
  if (!(error instanceof WriteRefused)) return undefined;
  // Todoke cannot tell an error class of the app from a bug, so it retries both.
  if (ofSqlFunction.has(error))
    return "It is retried even if the handler catches it. If it is a rule of your app, throw WriteRefused in the SQL function";
  return isStored(error)
    ? "This refusal stays, because an earlier attempt has acted on it. Catch it by isFinal or cause.code, and not by the class of its cause. A handler that has declined nothing can throw NotYet to try the rows again"
    : undefined;
}
