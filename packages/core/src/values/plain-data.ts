// Decides whether a value of the app is plain data, which can be stored or sent without loss. Rows,
// notifications, `send`, `remember` and copies all use this file.
import { types } from "node:util";
import { DefinitionFault } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { printable } from "../base/text.ts";
import type { Warn, Warning } from "../diagnostics/warnings.ts";

/**
 * `primitive` includes functions. `object` is an object without a class. A subclass of `Array`, `Date`,
 * `Uint8Array`, `Set` or `Map` has the kind of that class. `instance` is everything that is not known.
 */
export type Kind =
  "primitive" | "array" | "object" | "date" | "bytes" | "set" | "map" | "promise" | "instance";

/** Reads no field of a proxy. `message.body` can be a proxy that records each read in the digest. */
export function classifyValue(value: unknown): Kind {
  if (typeof value !== "object" || value === null) return "primitive";
  if (Array.isArray(value)) return "array";
  if (!types.isProxy(value) && "then" in value && typeof value.then === "function")
    return "promise";
  // Not a comparison with Object.prototype, because jest runs tests with another one.
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return "object";
  if (types.isDate(value)) return "date";
  if (types.isUint8Array(value)) return "bytes";
  if (value instanceof Set) return "set";
  return value instanceof Map ? "map" : "instance";
}

/** A value would be stored or sent as `{}`. */
export class ContentLost extends DefinitionFault {
  /** For example `a Set` or `a promise`. */
  readonly what: string;

  constructor(
    place: string,
    what: string,
    advice = "Convert it to a plain object, an array or a text",
  ) {
    super(`${place} is ${what}, and its content would be lost. ${advice}`);
    this.what = what;
    // `place` is marked as text from outside, because the app can use a value of the payload as a
    // key.
    markAsOwnError(this, place);
  }
}

/**
 * Checks an object of which only the own, enumerable fields will be kept. An object that loses a part
 * only gets a warning, because programs can rely on the fields that are left.
 *
 * @param place what messages call the value
 * @throws ContentLost if nothing of it would be left
 */
export function checkOwnFields(value: unknown, place: string, warn?: Warn): void {
  const description = describeOpaqueValue(value);
  if (description !== undefined)
    throw new ContentLost(
      place,
      description,
      classifyValue(value) === "promise" ? AWAIT_IT : undefined,
    );
  const loss = warn && findPartialLoss(value, place);
  if (loss) warn(loss);
}

const AWAIT_IT = "Await it. Where await is not allowed, as in write() and notify(), remove async";

/** @returns e.g. `a Set`, if the value keeps all of its content outside its own fields */
export function describeOpaqueValue(value: unknown): string | undefined {
  const kind = classifyValue(value);
  if (kind === "primitive" || kind === "array" || kind === "object") return undefined;
  if (kind === "promise") return "a promise";
  if (kind === "set") return "a Set";
  if (kind === "map") return "a Map";
  if (types.isBoxedPrimitive(value) || Object.keys(asObject(value)).length > 0) return undefined;
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (tag !== "Object") return `${/^[AEIO]/.test(tag) ? "an" : "a"} ${tag}`;
  return usesPrivateFields(Object.getPrototypeOf(value))
    ? "an object with only private fields"
    : undefined;
}

/** @returns a warning if the value loses a part when only its own fields are kept */
export function findPartialLoss(value: unknown, place: string): Warning | undefined {
  const kind = classifyValue(value);
  if (kind === "primitive") return undefined;
  if (Array.isArray(value))
    return hasNamedField(value) ? { code: "array_with_fields", place } : undefined;
  if (kind === "bytes") return { code: "bytes_as_object", place };
  if (kind !== "object") return { code: "class_instance", place, name: getClassName(value) };
  const hidden = types.isProxy(value) ? undefined : findHiddenField(asObject(value));
  return hidden ? { code: "hidden_field", place, field: printable(hidden, 50) } : undefined;
}

export const getClassName = (instance: unknown): string =>
  printable(String(Object.getPrototypeOf(instance).constructor?.name || "a class"), 50);

/** Named fields follow the indexes. The keys of a proxy are not read: see {@link classifyValue}. */
const hasNamedField = (array: readonly unknown[]): boolean =>
  !types.isProxy(array) && /\D/.test(Object.keys(array).at(-1) ?? "");

/**
 * Whether a number is so large that its text is read back as a bigint. JavaScript prints 2 ** 60 as
 * 1152921504606847000. From 1e21 on the text has an exponent, and stays a number.
 */
export const isReadAsBigint = (value: unknown): boolean =>
  typeof value === "number" && Math.abs(value) >= 2 ** 53 && Math.abs(value) < 1e21;

/** Finds a field that is not enumerable. A hidden method does not count, because it is not content. */
const findHiddenField = (object: object): string | undefined =>
  Object.getOwnPropertyNames(object).find((name) => {
    const field = Object.getOwnPropertyDescriptor(object, name);
    return !field?.enumerable && typeof field?.value !== "function";
  });

/** Only the source of a class shows its private fields. */
export const usesPrivateFields = (prototype: object): boolean =>
  String(prototype.constructor).includes("this.#");
