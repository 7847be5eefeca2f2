// A message that was sent inside a Postgres transaction has a stamp. It names a row that the same
// transaction has inserted. The consumer handles the event only if that row is committed.
import { isJsonObject, type Json, parseForCopy, stringifyJson } from "../base/json.ts";

export interface Stamp {
  /** Of the row. */
  readonly key: string;
  /** Missing in a stamp of version 0.4. */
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

/** Any producer can write a key, and it goes into SQL. */
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/**
 * An empty `Records` is a dead letter in every version, before any function of the app runs. So a
 * consumer that does not know stamps never records an event that was rolled back.
 *
 * @param body JSON
 */
export function withStamp(body: string, { key, origin }: Stamp): string {
  const head = JSON.stringify({ Records: [], todoke_tx: key, todoke_origin: origin });
  return `${head.slice(0, -1)},"event":${body}}`;
}

/** @returns the stamp and the body without it, or undefined if the text has none */
export function readStamp(text: string): { stamp: Stamp; body: string } | undefined {
  // Parsed, and not cut: an operator may have corrected the body of a dead letter.
  const json = text.includes('"todoke_tx"') ? parseForCopy(text) : undefined;
  if (!isJsonObject(json)) return undefined;
  const { todoke_tx: key, todoke_origin, event } = json;
  if (typeof key !== "string" || !UUID.test(key) || !event) return undefined;
  return { stamp: { key, origin: readOrigin(todoke_origin) }, body: stringifyJson(event) };
}

/** A damaged origin fits no table, so its event is never dropped. */
function readOrigin(json: Json | undefined): StampOrigin | undefined {
  if (json === undefined) return undefined;
  const field = (name: keyof StampOrigin) => {
    const value = isJsonObject(json) ? json[name] : undefined;
    return typeof value === "string" && value.length <= 100 ? value : "";
  };
  return { table: field("table"), transaction: field("transaction"), at: field("at") };
}
