// An app's value on its way into JSON: notifications, `send`, `remember`, `split` and `decode`.
import { types } from "node:util";
import { type JsonEntry, stringifyJson } from "../base/json.ts";
import { printable } from "../base/text.ts";
import { redactKey } from "../diagnostics/payload-values.ts";
import type { Warn, Warning } from "../diagnostics/warnings.ts";
import { checkOwnFields, classifyValue } from "./plain-data.ts";

/** The warning about a value, without the value's place. */
type Change = WithoutPlace<Warning>;
type WithoutPlace<Variant> = Variant extends { place: string } ? Omit<Variant, "place"> : never;

/** @returns how a value changes, or undefined if it does not */
export type ChangeOf = (entry: JsonEntry) => Change | undefined;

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
    const change = findChange(entry) ?? readersChange?.(entry);
    if (change !== undefined) warn?.({ ...change, place: describePlace(entry, name) });
    // JSON writes `new Number(1)` as 1.
    if (classifyValue(entry.value) === "primitive" || types.isBoxedPrimitive(entry.value)) return;
    checkOwnFields(entry.value, describePlace(entry, name), warn);
  });

/**
 * The text has no array index. With one, each element of a long array would get its own warning,
 * and use up the warnings of its event type.
 */
function describePlace({ key, isElement }: JsonEntry, name: string): string {
  if (isElement) return `An element of an array in ${name}`;
  return key === "" ? name : `"${printable(redactKey(key), 50)}" in ${name}`;
}

const findChange: ChangeOf = ({ value, original, isElement }) => {
  if (typeof value === "function") return { code: "function_left_out" };
  if (typeof value === "symbol") return { code: "symbol_left_out" };
  if (value === undefined && isElement) return { code: "undefined_as_null" };
  if (typeof value === "number" && !Number.isFinite(value))
    return { code: "invalid_as_null", what: String(value) };
  if (value === null && classifyValue(original) === "date")
    return { code: "invalid_as_null", what: "Invalid Date" };
  // A Buffer's toJSON() returns a plain object, which checkOwnFields() accepts.
  if (classifyValue(original) === "bytes" && classifyValue(value) === "object")
    return { code: "bytes_as_object" };
  return undefined;
};
