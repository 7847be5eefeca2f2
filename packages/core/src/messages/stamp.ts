// A message that was sent inside a Postgres transaction has a stamp. The stamp names a row that the
// same transaction has inserted. The consumer handles the event only if that row is committed.
import { isJsonObject, type Json, parseForCopy, stringifyJson } from "../base/json.ts";

export interface Stamp {
  /** The key of that row. */
  readonly key: string;
  /** A queued or stored stamp can lack the origin. */
  readonly origin?: StampOrigin | undefined;
}

/** Where and when the row was inserted. */
export interface StampOrigin {
  /** A hash of the server, the database and the table. */
  readonly table: string;
  /** Postgres's id of the transaction. It is only for counting rollbacks. */
  readonly transaction: string;
  /** The row's `recorded_at`, in ISO 8601. */
  readonly at: string;
}

/**
 * A key is checked against this pattern, because any producer can write a key, and it goes into
 * SQL.
 */
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/**
 * Wraps a body in a stamp, with an empty `Records`. Every version makes a dead letter of an empty
 * `Records`, before any function of the app runs. So a consumer that does not know stamps never
 * records an event that was rolled back.
 *
 * @param body JSON
 */
export function withStamp(body: string, { key, origin }: Stamp): string {
  const head = JSON.stringify({ Records: [], todoke_tx: key, todoke_origin: origin });
  return `${head.slice(0, -1)},"event":${body}}`;
}

/** @returns the stamp and the body without it, or undefined if the text has none */
export function parseStamp(text: string): { stamp: Stamp; body: string } | undefined {
  // The text is parsed, and not cut at fixed positions, because an operator may have corrected the
  // body of a dead letter.
  const json = text.includes('"todoke_tx"') ? parseForCopy(text) : undefined;
  if (!isJsonObject(json)) return undefined;
  const { todoke_tx: key, todoke_origin, event } = json;
  if (typeof key !== "string" || !UUID.test(key) || !event) return undefined;
  return { stamp: { key, origin: parseOrigin(todoke_origin) }, body: stringifyJson(event) };
}

/** A damaged field becomes "". A damaged origin matches no table, so its event is never dropped. */
function parseOrigin(json: Json | undefined): StampOrigin | undefined {
  if (json === undefined) return undefined;
  const getField = (name: keyof StampOrigin) => {
    const value = isJsonObject(json) ? json[name] : undefined;
    return typeof value === "string" && value.length <= 100 ? value : "";
  };
  return { table: getField("table"), transaction: getField("transaction"), at: getField("at") };
}
