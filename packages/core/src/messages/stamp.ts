// A message that was sent inside a Postgres transaction has a stamp: the key of a row that the
// same transaction has inserted. The consumer handles the event only if that row is committed.
import { isJsonObject, parseForCopy, stringifyJson } from "../base/json.ts";

/** Any producer can write a stamp, and it goes into SQL. */
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/**
 * An empty `Records` is a dead letter in every version, before any function of the app runs. So a
 * consumer that does not know stamps never records an event that was rolled back.
 *
 * @param body JSON
 */
export const withStamp = (body: string, stamp: string): string =>
  `{"Records":[],"todoke_tx":"${stamp}","event":${body}}`;

/** @returns the stamp and the body without it, or undefined if the text has none */
export function readStamp(text: string): { stamp: string; body: string } | undefined {
  // Parsed, and not cut: an operator may have corrected the body of a dead letter.
  const json = text.includes('"todoke_tx"') ? parseForCopy(text) : undefined;
  if (!isJsonObject(json)) return undefined;
  const { todoke_tx: stamp, event } = json;
  if (typeof stamp !== "string" || !UUID.test(stamp) || !event) return undefined;
  return { stamp, body: stringifyJson(event) };
}
