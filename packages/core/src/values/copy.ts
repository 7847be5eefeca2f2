import { types } from "node:util";
import { explainOverflow } from "./nesting.ts";
import { classifyValue, hasPrivateFields } from "./plain-data.ts";

/**
 * Copies a value, so that one function of the app does not see what another one changes in it.
 *
 * A subclass of `Array`, `Date`, `Set` or `Map` keeps its class and its fields: a date with a time zone
 * must not become a date in UTC. What cannot be copied without loss is shared: an instance of any other
 * class, and a subclass with private fields.
 */
export function copyValue<Value>(value: Value): Value {
  // A copy has the class and the fields of its original.
  return explainOverflow(value, "the payload or the result of load()", () =>
    copy(value, new Map()),
  ) as Value;
}

/**
 * An object that appears twice gets two copies. With `{ from: EMPTY, to: EMPTY }`, a change of `from`
 * must not change `to`.
 *
 * @param copies the copies of the objects that contain this value, so that a circular reference
 * ends
 */
function copy(value: unknown, copies: Map<object, object>): unknown {
  if (typeof value !== "object" || value === null) return value;
  const existingCopy = copies.get(value);
  if (existingCopy) return existingCopy;
  const target = createEmptyCopy(value);
  if (target === undefined) return value;
  if (types.isUint8Array(target)) return target;
  const copyPart = (part: unknown) => {
    copies.set(value, target);
    const copied = copy(part, copies);
    copies.delete(value);
    return copied;
  };
  // An array of `message.body` can be a proxy that records each read in the digest. Listing its
  // keys would be one more such read.
  if (Array.isArray(value) && types.isProxy(value))
    return Object.assign(target, value.map(copyPart));

  if (value instanceof Map && target instanceof Map) {
    for (const [key, part] of value) target.set(key, copyPart(part));
  }
  if (value instanceof Set && target instanceof Set) {
    for (const part of value) target.add(copyPart(part));
  }
  for (const key of Reflect.ownKeys(value)) {
    if (key === "length" && Array.isArray(value)) continue;
    Object.defineProperty(target, key, copyField(value, key, copyPart));
  }
  if (classifyValue(value) === "object") return target;
  return Object.setPrototypeOf(target, Object.getPrototypeOf(value));
}

/** @returns undefined if the value must be shared. Bytes have no parts, so their copy is complete. */
function createEmptyCopy(value: object): object | undefined {
  const kind = classifyValue(value);
  if (kind === "object") return {};
  if (kind === "instance" || kind === "promise" || hasPrivateFields(value)) return undefined;
  if (Array.isArray(value)) return new Array(value.length);
  if (types.isDate(value)) return new Date(value);
  // A Buffer's own slice() would share its memory.
  if (types.isUint8Array(value)) return Uint8Array.prototype.slice.call(value);
  return kind === "map" ? new Map() : new Set();
}

/** A hidden field is not read, because its getter can throw or be slow. */
function copyField(
  value: object,
  key: string | symbol,
  copyPart: (part: unknown) => unknown,
): PropertyDescriptor {
  const field = Object.getOwnPropertyDescriptor(value, key) ?? {};
  if (!field.enumerable || typeof key === "symbol") return field;
  const part = copyPart(Reflect.get(value, key));
  return { value: part, enumerable: true, writable: true, configurable: true };
}
