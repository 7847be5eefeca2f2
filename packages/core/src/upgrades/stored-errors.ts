// Dead letters and signals store an error only as a text, in every released version. So the parts of
// a stored error can only be found by their wording. This file has the server's patterns for them,
// and the dashboard has a file of the same name. If a message gets new words, keep the old pattern.
import { adviceReasons, thrownReasons } from "../base/reasons.ts";

/** An error as it was, but without advice that the dashboard gives in its own words. */
export const withoutAdvice = (reason: string, detail: string): string =>
  adviceReasons.includes(reason) ? detail.replace(/[.;] .*/, "") : detail;

/** The type that a message stated, from the error of `unknown_type`. It is any text that a producer sent. */
export const unknownTypeOf = (reason: string, detail = ""): string | undefined =>
  reason === "unknown_type" ? /^"([^"]+)" is not registered/.exec(detail)?.[1] : undefined;

/** `notify() failed: TypeError: `. The error of a subscriber or of SQL starts with its class. */
const THROWER = /^(?:[^:]*\(\) failed: )?[A-Za-z_$][\w$.]*(?=: )/;
const LOCATION = / \((?:at )?([^()]+)\)$/;

/**
 * Names the `throw` that an error came from. Its message is left out: it can hold any text, such as
 * a customer's name.
 *
 * @returns e.g. `notify() failed: TypeError (at src/events.ts:12)`; undefined if the app's code did
 *   not throw the error, or its location is unknown
 */
export function placeOfError(reason: string, detail = ""): string | undefined {
  const location = LOCATION.exec(detail)?.[1] ?? "";
  if (!thrownReasons.includes(reason) || !/\.[cm]?[jt]sx?(:\d+)?$/.test(location)) return undefined;
  const thrower = reason === "not_yet" ? "NotYet" : THROWER.exec(detail)?.[0];
  return thrower && `${thrower} (at ${location})`;
}

/** Reduces an error to its function and class, such as `write() failed: TypeError`. */
export const functionAndClassOf = (error: string | undefined): string | undefined =>
  error?.match(/^[\w ]+\(\) (failed|threw):?( ([A-Z][a-z]+)*Error\b)?/)?.[0];

/** Reduces an error to its class, such as `TypeError` or `Postgres 23505`. */
export const classOfError = (error: string): string =>
  /^(Postgres( [0-9A-Z]{5})?|[A-Z][A-Za-z.]*(Error|Exception|Refused))\b/.exec(error)?.[0] ??
  "Error";

/** A deploy can move a `throw` to another line. */
export const withoutLineNumber = (error: string): string => error.replace(/:\d+\)$/, ")");
