// Reads the argument of `RetryAfter`. It often comes from another service, so it can be anything.
import { limits } from "./limits.ts";

/** `at` is epoch milliseconds. */
export type RequestedPause = { readonly seconds: number } | { readonly at: number };

/** The standard has only whole seconds, but some services send `2.0`. */
const SECONDS = /^\d+(\.\d+)?$/;

// The three forms of https://www.rfc-editor.org/rfc/rfc9110#name-date-time-formats. `Date.parse` alone
// would also find a date in "foo 1" or "-5".
/** `Sun, 06 Nov 1994 08:49:37 GMT` or `Sunday, 06-Nov-94 08:49:37 GMT` */
const DATE_WITH_ZONE = /^[a-z]{3,9}, \d\d?[ -][a-z]{3}[ -](\d\d){1,2} \d\d:\d\d:\d\d GMT$/i;
/** `Sun Nov  6 08:49:37 1994`, which is in GMT too */
const DATE_WITHOUT_ZONE = /^[a-z]{3} [a-z]{3} [ \d]?\d \d\d:\d\d:\d\d \d{4}$/i;

/**
 * Never throws.
 *
 * @returns undefined if the value is neither seconds nor a date
 */
export function parseRequestedPause(value: unknown): RequestedPause | undefined {
  if (typeof value === "number") return value >= 0 ? { seconds: value } : undefined;
  if (value instanceof Date)
    return Number.isNaN(value.getTime()) ? undefined : { at: value.getTime() };
  if (typeof value !== "string") return undefined;
  const text = value.trim();
  if (SECONDS.test(text)) return { seconds: Number(text) };
  if (DATE_WITH_ZONE.test(text)) return parseRequestedPause(new Date(text));
  return DATE_WITHOUT_ZONE.test(text) ? parseRequestedPause(new Date(`${text} GMT`)) : undefined;
}

/**
 * Builds the message of a `RetryAfter`. It never quotes an unreadable value, which could hold
 * personal data.
 *
 * @returns the text, and in `quoted` its pieces that may be from the payload. Seconds for which
 * a message can be hidden are not listed there, because the time of its next delivery shows them.
 */
export function describeRequestedPause(pause: RequestedPause | undefined): {
  text: string;
  quoted: string[];
} {
  if (pause === undefined)
    return { text: "It got neither seconds nor a date, so the pause is the usual one", quoted: [] };
  if ("at" in pause) {
    const time = new Date(pause.at).toISOString();
    return { text: `The app asks for a pause until ${time}`, quoted: [time] };
  }
  const seconds = Math.ceil(pause.seconds);
  const quoted = seconds > limits.maxHiddenSeconds ? [String(seconds)] : [];
  return { text: `The app asks for a pause of ${seconds} s`, quoted };
}
