// An app's value on its way into JSON: notifications, `send`, `remember`, `split` and `decode`.
import { types } from "node:util";
import { type JsonEntry, stringifyJson } from "../base/json.ts";
import { printable } from "../base/text.ts";
import { shownKey } from "../diagnostics/payload-values.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { BYTES_AS_OBJECT, checkOwnFields, kindOf } from "./plain-data.ts";

/** @returns how a value changes, as a sentence without its subject; undefined if it does not */
export type ChangeOf = (entry: JsonEntry) => string | undefined;

/**
 * Writes a value of the app as JSON, and warns of each part that does not arrive as it is. A value
 * with `toJSON()`, such as a date, has chosen its own form.
 *
 * @param name what messages call the value
 * @param readersChange what changes when the receiver parses the text
 * @throws ContentLost if a part would become `{}`
 */
export const toJsonText = (
  value: unknown,
  name: string,
  warn?: Warn,
  readersChange?: ChangeOf,
): string =>
  stringifyJson(value, (entry) => {
    const change = changeOf(entry) ?? readersChange?.(entry);
    if (change !== undefined) warn?.(`${placeOf(entry, name)} ${change}`);
    // JSON writes `new Number(1)` as 1.
    if (kindOf(entry.value) === "primitive" || types.isBoxedPrimitive(entry.value)) return;
    checkOwnFields(entry.value, placeOf(entry, name), warn);
  });

/** Without an index: a long array would use up the warnings of its event type. */
function placeOf({ key, isElement }: JsonEntry, name: string): string {
  if (isElement) return `An element of an array in ${name}`;
  return key === "" ? name : `"${printable(shownKey(key), 50)}" in ${name}`;
}

const changeOf: ChangeOf = ({ value, original, isElement }) => {
  if (typeof value === "function") return "is a function, and is left out. Call it";
  if (typeof value === "symbol") return "is a symbol, and is left out. Use a text";
  if (value === undefined && isElement) return "is undefined, and is sent as null. Remove it";
  if (typeof value === "number" && !Number.isFinite(value)) return sentAsNull(String(value));
  if (value === null && kindOf(original) === "date") return sentAsNull("Invalid Date");
  // A Buffer's toJSON() returns a plain object, which checkOwnFields() accepts.
  if (kindOf(original) === "bytes" && kindOf(value) === "object") return BYTES_AS_OBJECT;
  return undefined;
};

const sentAsNull = (what: string): string =>
  `is ${what}, and is sent as null. Check how it is calculated`;
