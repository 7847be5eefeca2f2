// A subscriber's attempt can get a stored result or a stored refusal from an earlier attempt. These
// texts say so, and tell the operator how to go on. Backticks mark code.
import type { RetryingEvent } from "@todoke/operations/contract";
import type { Format } from "./format.ts";

export type EarlierAttempt = Pick<RetryingEvent, "stored_refusal" | "stored_result">;

/** For one notification. @returns "" if its attempt has got nothing from an earlier one */
export function describeEarlierAttempt(
  { stored_refusal, stored_result }: EarlierAttempt,
  { t }: Format,
): string {
  const words = t().retrying.earlierAttempt;
  // After an erase the notification can never finish, so repeating the call would only cost money.
  if (stored_refusal === "erased") return words.refusal.erased;
  return [stored_refusal && words.refusal[stored_refusal], stored_result && words.result]
    .filter(Boolean)
    .join(" ");
}

/** The end of the advice of a card or a group. `facts` are those of only one of its notifications. */
export function describeEarlierAttemptOfAny(facts: EarlierAttempt, format: Format): string {
  const text = describeEarlierAttempt(facts, format);
  return text && format.t().retrying.earlierAttempt.ofAny(text);
}
