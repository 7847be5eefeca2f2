// What the log, the dashboard and an undelivered notification say about a handler's error.
import type { ErrorFacts } from "../base/error-facts.ts";
import { errorText, WriteRefused } from "../base/errors.ts";
import type { Json } from "../base/json.ts";
import { printable } from "../base/text.ts";
import { redactError } from "../diagnostics/redact.ts";
import { sourceLocation } from "../diagnostics/source-location.ts";
import { SendFailed } from "../sending/send.ts";
import type { Attempt } from "./attempt.ts";
import type { ReceivedNotification } from "./handler-types.ts";
import { refusedCalls } from "./refusals.ts";
import { ofSqlFunction, RefusalErased, RefusalNotStored, ResultRefused } from "./step-errors.ts";
import { readRefusals, type StoredRefusal } from "./stored-refusal.ts";

type AttemptFacts = Pick<ErrorFacts, "stored_refusal" | "stored_result">;

export interface Explanation {
  /** With how to go on. */
  readonly error: string;
  /** For the log, if the app's text was cut to make room for that. */
  readonly whole_error?: string;
  readonly facts?: AttemptFacts;
}

/** A retry row keeps so many characters, and the advice and the location must be among them. */
const ROW_CHARACTERS = 500;
const MIN_APP_CHARACTERS = 80;

export const describeError = (
  error: unknown,
  notification: ReceivedNotification,
  attempt: Attempt,
): string => redactedText(error, notification, attempt) + locationOf(error);

/** For an attempt without a receipt. @param kept the refusals that stay stored after it */
export function explainFailure(
  error: unknown,
  notification: ReceivedNotification,
  attempt: Attempt,
  kept: readonly StoredRefusal[],
): Explanation {
  const stored_refusal = stateOfRefusals(error, attempt, kept);
  const hasStoredResult = attempt.state.result?.state === "earlier";
  const facts: AttemptFacts = {
    ...(stored_refusal && { stored_refusal }),
    ...(hasStoredResult && { stored_result: true }),
  };
  const advice = adviceOn(error, attempt, facts);
  const text = redactedText(error, notification, attempt);
  const end = advice.map((sentence) => `. ${sentence}`).join("") + locationOf(error);
  const room = Math.max(MIN_APP_CHARACTERS, ROW_CHARACTERS - end.length);
  const isCut = advice.length > 0 && text.length > room;
  const sentence = advice.length > 0 ? text.replace(/\.$/, "") : text;
  const start = isCut ? printable(sentence, room) : sentence;
  return {
    error: start + end,
    ...(isCut && { whole_error: text }),
    ...((stored_refusal || hasStoredResult) && { facts }),
  };
}

/** Also for a refusal that this attempt has stored, because it may be the last attempt. */
function stateOfRefusals(
  error: unknown,
  { claim, state }: Attempt,
  kept: readonly StoredRefusal[],
): AttemptFacts["stored_refusal"] {
  if (error instanceof RefusalErased) return "erased";
  const calls = refusedCalls(state.history).map(({ refusal }) => refusal.call);
  const isThrown = ({ call }: StoredRefusal) => calls.includes(call);
  const earlier = readRefusals(claim.refusals).filter(isThrown);
  const staying = error instanceof RefusalNotStored ? earlier : kept.filter(isThrown);
  if (staying.length === 0) return earlier.length > 0 ? "removed" : undefined;
  return staying.some((one) => one.isForFallback) ? "kept_for_fallback" : "kept";
}

function adviceOn(error: unknown, { state }: Attempt, facts: AttemptFacts): string[] {
  if (error instanceof RefusalErased) return [];
  const advice: string[] = [];
  // Todoke cannot tell an error class of the app from a bug, so it retries both.
  if (error instanceof WriteRefused && ofSqlFunction.has(error))
    advice.push(
      "It is retried even if the handler catches it. If it is a rule of your app, throw WriteRefused in the SQL function",
    );
  if (facts.stored_refusal === "removed")
    advice.push(
      "This removes the stored refusal of once(), so the next attempt tries the rows again",
    );
  if (facts.stored_refusal === "kept_for_fallback")
    advice.push(
      "once() throws a stored refusal until Postgres has committed or refused the fallback. The handler must call that fallback again",
    );
  if (facts.stored_refusal === "kept") {
    advice.push(
      "once() throws a stored refusal in each retry. If the handler has declined nothing, throw NotYet after it to try the rows again",
    );
    const last = refusedCalls(state.history).at(-1);
    if (last?.database && last.refusal.call > 1 && last.refusal.reason === "business_conflict")
      advice.push('For "update, or else insert", make the insert an upsert');
    else if (last?.isCauseRebuilt && last.error === error)
      advice.push("If the handler tests the class of its cause, test its reason instead");
  }
  // The text of `ResultRefused` says it already.
  if (facts.stored_result && !(error instanceof ResultRefused))
    advice.push(
      "remember() returned the stored result of an earlier attempt. Fix the later step, or repeat the call by removing the attribute remembered from its inbox item",
    );
  return advice;
}

/** Without the values of the notification and of the result of `remember`. */
function redactedText(
  error: unknown,
  notification: ReceivedNotification,
  { state, claim }: Attempt,
): string {
  // These hold no payload, and can name an item or event ids that an operator needs.
  if ([ResultRefused, RefusalErased, SendFailed].some((kind) => error instanceof kind))
    return errorText(error);
  const { eventId, eventType, subject = null, body } = notification;
  const result = state.result?.text ?? claim.remembered ?? null;
  // The body was parsed from JSON, or is a text.
  return redactError(error, [subject, body as Json, result], [eventId, eventType]);
}

function locationOf(error: unknown): string {
  const location = sourceLocation(error);
  return location ? ` (${location})` : "";
}
