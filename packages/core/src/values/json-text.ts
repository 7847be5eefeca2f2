// An app's value on its way into JSON: notifications, `send`, `remember`, `split` and `decode`.
import { types } from "node:util";
import { type JsonEntry, stringifyJson } from "../base/json.ts";
import { printable } from "../base/text.ts";
import { redactKey } from "../diagnostics/payload-values.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { explainOverflow } from "./nesting.ts";
import {
  ContentLost,
  checkOwnFields,
  classifyValue,
  isNumberValue,
  isReadAsBigint,
} from "./plain-data.ts";

/** A further check of each value. `getPlace` returns what messages call it. */
export type CheckEntry = (entry: JsonEntry, getPlace: () => string) => void;

/**
 * Writes a value of the app as JSON. A value with `toJSON()`, such as a date, has chosen its own form.
 *
 * @param name what messages call the value
 * @throws ContentLost if a part would not arrive
 * @throws NestedTooDeeply
 */
export function toJsonText(value: unknown, name: string, check?: CheckEntry): string {
  const inspect = (entry: JsonEntry) => {
    const getPlace = () => describePlace(entry, name);
    const loss = findLoss(entry);
    if (loss !== undefined) throw new ContentLost(getPlace(), loss.what, loss.advice);
    check?.(entry, getPlace);
    // JSON writes `new Number(1)` as 1.
    if (classifyValue(entry.value) === "primitive" || types.isBoxedPrimitive(entry.value)) return;
    checkOwnFields(entry.value, getPlace());
  };
  return explainOverflow(value, name, () => stringifyJson(value, inspect));
}

/** JSON has one type of number, so the receiver reads a large integer as a bigint, whatever it was. */
export const warnOfLargeNumbers =
  (warn: Warn | undefined): CheckEntry =>
  ({ value, original }, getPlace) => {
    // With the app's own BigInt.prototype.toJSON, the `value` of a bigint can be a number.
    if (typeof original !== "bigint" && isReadAsBigint(value))
      warn?.({ code: "number_read_as_bigint", place: getPlace() });
  };

/** The text has no array index. With one, each element would get its own warning or group of dead letters. */
function describePlace({ key, isElement }: JsonEntry, name: string): string {
  if (isElement) return `An element of an array in ${name}`;
  return key === "" ? name : `"${printable(redactKey(key), 50)}" in ${name}`;
}

const CHECK_CALCULATION = "Check how it is calculated, or use null";

function findLoss({ value, original }: JsonEntry): { what: string; advice: string } | undefined {
  if (typeof value === "function")
    return { what: "a function", advice: "Call it, or leave it out" };
  if (typeof value === "symbol") return { what: "a symbol", advice: "Use a text" };
  if (typeof value === "number" && !Number.isFinite(value))
    return { what: String(value), advice: CHECK_CALCULATION };
  if (value === null && classifyValue(original) === "date")
    return { what: "an Invalid Date", advice: CHECK_CALCULATION };
  if (isNumberValue(value))
    return { what: "a NumberValue", advice: "Convert it with String() or Number()" };
  // `value` is an object of numbers, also for a Buffer, whose toJSON() has returned it.
  if (classifyValue(original) === "bytes" && typeof value === "object" && !Array.isArray(value))
    return { what: "bytes", advice: "Convert them to a text, such as base64" };
  return undefined;
}
