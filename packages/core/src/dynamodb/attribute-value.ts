import type { AttributeValue } from "@aws-sdk/client-dynamodb";
import { unmarshall } from "@aws-sdk/util-dynamodb";
import { DefinitionFault, WriteRefused } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { utf8Bytes } from "../base/text.ts";
import { opaqueFault, opaqueKind } from "../diagnostics/opaque.ts";

export type Item = Record<string, AttributeValue>;

/**
 * Converts a row to DynamoDB's format and leaves out undefined values. The SDK's `marshall` is not
 * used: it refuses ElectroDB's sets, objects with a key `constructor` and numbers beyond 2^53, and
 * its errors do not name the attribute.
 *
 * @param place the name of the row in error messages
 * @throws DefinitionFault for a Date, a function, a promise, an empty set, NaN or Infinity
 * @throws WriteRefused if it is nested too deeply
 */
export const toItem = (values: Readonly<Record<string, unknown>>, place: string, depth = 0): Item =>
  Object.fromEntries(
    Object.entries(values)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, toValue(value, `${place}.${name}`, depth)]),
  );

/** @see toItem */
export function toValue(value: unknown, place: string, depth = 0): AttributeValue {
  if (typeof value === "string") return { S: value };
  if (typeof value === "boolean") return { BOOL: value };
  if (typeof value === "bigint" || Number.isFinite(value)) return { N: String(value) };
  if (value === null) return { NULL: true };
  if (value instanceof Uint8Array) return { B: value };
  if (value instanceof ArrayBuffer) return { B: new Uint8Array(value) };
  if (depth >= limits.itemLevelCount) {
    throw new WriteRefused(
      `${place.split(".", 2).join(".")} is nested deeper than DynamoDB's ${limits.itemLevelCount} levels. Store it as a JSON text`,
    );
  }
  if (Array.isArray(value)) {
    return {
      L: value.filter(isDefined).map((one, index) => toValue(one, `${place}.${index}`, depth + 1)),
    };
  }
  if (value instanceof Set) return toSet([...value], place);
  if (value instanceof Map) return { M: toItem(Object.fromEntries(value), place, depth + 1) };
  if (isElectroSet(value)) return toSet(value.values, place);
  if (value instanceof Date) {
    throw new DefinitionFault(`${place} is a Date; store toISOString() or getTime()`);
  }
  if (isNumberValue(value)) return { N: String(value) };
  const opaque = opaqueKind(value);
  if (opaque !== undefined) throw opaqueFault(place, opaque);
  if (typeof value === "object")
    return { M: toItem(Object.fromEntries(Object.entries(value)), place, depth + 1) };
  const what = typeof value === "number" ? String(value) : `a ${typeof value}`;
  throw new DefinitionFault(`${place} is ${what}, which DynamoDB does not store`);
}

const isDefined = (value: unknown): boolean => value !== undefined;

/** The SDK's `NumberValue`. The app may have another copy of that class. */
const isNumberValue = (value: unknown): boolean =>
  typeof Object.getPrototypeOf(Object(value))?.toAttributeValue === "function";

/** ElectroDB's form of a set, for an entity without a client. */
const isElectroSet = (value: unknown): value is { readonly values: readonly unknown[] } =>
  typeof value === "object" &&
  value !== null &&
  "wrapperName" in value &&
  value.wrapperName === "Set" &&
  "values" in value &&
  Array.isArray(value.values);

/** @see toItem */
export function toSet(values: readonly unknown[], place: string): AttributeValue {
  const [first] = values;
  const isNumber = (one: unknown) =>
    typeof one === "number" || typeof one === "bigint" || isNumberValue(one);
  if (first !== undefined && values.every((one) => one instanceof Uint8Array)) {
    return { BS: [...values] };
  }
  // String() would store "undefined" or "[object Object]".
  if (!values.every((one) => typeof one === "string" || isNumber(one))) {
    throw new DefinitionFault(
      `${place} is a set, which can hold only texts, only numbers or only bytes`,
    );
  }
  if (typeof first === "string") return { SS: values.map(String) };
  if (isNumber(first)) return { NS: values.map(String) };
  throw new DefinitionFault(
    `${place} is an empty set, which DynamoDB does not store; leave it out`,
  );
}

/** Converts an item to plain values. An integer beyond 2^53 becomes a bigint. */
export const toPlain = (item: Item): Record<string, unknown> =>
  unmarshall(item, {
    wrapNumbers: (text) =>
      Number.isSafeInteger(Number(text)) || !/^-?\d+$/.test(text) ? Number(text) : BigInt(text),
  });

/**
 * An item's size as DynamoDB counts it: names and values, plus 3 bytes per map or list and 1 per
 * member. Each number counts as its maximum of 21 bytes, so the result is never too small.
 *
 * @see
 *   https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/CapacityUnitCalculations.html
 */
export function itemBytes(item: Item): number {
  let bytes = 0;
  for (const [name, value] of Object.entries(item)) bytes += utf8Bytes(name) + valueBytes(value);
  return bytes;
}

function valueBytes({ S, N, B, L, M, SS, NS, BS }: AttributeValue): number {
  if (S !== undefined) return utf8Bytes(S);
  if (N !== undefined) return 21;
  if (B) return B.byteLength;
  if (L) return L.reduce((sum, one) => sum + 1 + valueBytes(one), 3);
  if (M) return 3 + Object.keys(M).length + itemBytes(M);
  if (SS) return SS.reduce((sum, one) => sum + utf8Bytes(one), 0);
  if (NS) return 21 * NS.length;
  if (BS) return BS.reduce((sum, one) => sum + one.byteLength, 0);
  return 1;
}
