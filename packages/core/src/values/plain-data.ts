// Decides whether a value of the app is plain data, which can be stored or sent without loss. Rows,
// notifications, `send`, `remember` and copies all use this file.
import { isDeepStrictEqual, types } from "node:util";
import { DefinitionFault } from "../base/errors.ts";
import { asObject } from "../base/object.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { printable } from "../base/text.ts";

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

/** A value would be stored or sent without its content, or without a part of it. */
export class ContentLost extends DefinitionFault {
  /** For example `a Set` or `NaN`. */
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
 * Checks a value of which only the own, enumerable fields will be kept.
 *
 * @param place what messages call the value
 * @throws ContentLost if it has content outside those fields
 */
export function checkOwnFields(value: unknown, place: string): void {
  assertNotOpaque(value, place);
  const what = describeLossyInstance(value);
  if (what !== undefined) throw new ContentLost(place, what);
}

/** @throws ContentLost if the value keeps all of its content outside its own fields */
export function assertNotOpaque(value: unknown, place: string): void {
  const what = describeOpaqueValue(value);
  if (what === undefined) return;
  throw new ContentLost(place, what, classifyValue(value) === "promise" ? AWAIT_IT : undefined);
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
  return hasPrivateFields(asObject(value)) ? "an object with only private fields" : undefined;
}

/**
 * An instance whose class only adds methods is as good as a plain object.
 *
 * @returns e.g. `an instance of Money with private fields`, if its own fields are not the whole value
 */
function describeLossyInstance(value: unknown): string | undefined {
  const kind = classifyValue(value);
  if (kind === "primitive" || kind === "array" || kind === "object") return undefined;
  const instance = asObject(value);
  const what = `an instance of ${getClassName(instance)}`;
  if (isBuiltIn(instance)) return what;
  if (hasPrivateFields(instance)) return `${what} with private fields`;
  const inherited = listPrototypes(instance)
    .flatMap((prototype) => Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    .find(([name, field]) => field.get && !Object.hasOwn(instance, name));
  if (inherited) return `${what} with the getter ${printable(inherited[0], 50)}`;
  // Such as a BigNumber, whose own fields are `s`, `e` and `c`.
  const { toJSON } = instance;
  const hasOtherForm =
    typeof toJSON === "function" &&
    !isDeepStrictEqual(withDatesAsText(toJSON.call(instance)), withDatesAsText({ ...instance }));
  return hasOtherForm ? `${what} with toJSON()` : undefined;
}

const withDatesAsText = (fields: unknown): unknown =>
  classifyValue(fields) === "object"
    ? Object.fromEntries(
        Object.entries(asObject(fields)).map(([name, value]) => [
          name,
          types.isDate(value) ? value.toJSON() : value,
        ]),
      )
    : fields;

/** These can have own fields, which are not their content. */
const isBuiltIn = (value: object): boolean =>
  types.isBoxedPrimitive(value) ||
  types.isDate(value) ||
  ArrayBuffer.isView(value) ||
  Object.prototype.toString.call(value) === "[object Error]";

/** The SDK's `NumberValue`. The app may have another copy of that class. */
export const isNumberValue = (value: unknown): boolean =>
  typeof Object.getPrototypeOf(asObject(value))?.toAttributeValue === "function";

export const getClassName = (instance: unknown): string =>
  printable(String(Object.getPrototypeOf(instance).constructor?.name || "a class"), 50);

/**
 * Whether a number is so large that its text is read back as a bigint. JavaScript prints 2 ** 60 as
 * 1152921504606847000. From 1e21 on the text has an exponent, and stays a number.
 */
export const isReadAsBigint = (value: unknown): boolean =>
  typeof value === "number" && Math.abs(value) >= 2 ** 53 && Math.abs(value) < 1e21;

/** Without the last one, which is `Object.prototype`. */
function listPrototypes(value: object): object[] {
  const prototype = Object.getPrototypeOf(value);
  const isLast = prototype === null || Object.getPrototypeOf(prototype) === null;
  return isLast ? [] : [prototype, ...listPrototypes(prototype)];
}

/** A private method holds no content. */
const PRIVATE_FIELD = /this\.#[\p{ID_Continue}$]+(?![\p{ID_Continue}$(])/u;

/** Only the source of a class shows its private fields. */
export const hasPrivateFields = (value: object): boolean =>
  Object.getPrototypeOf(value) !== Array.prototype &&
  listPrototypes(value).some((prototype) => PRIVATE_FIELD.test(String(prototype.constructor)));
