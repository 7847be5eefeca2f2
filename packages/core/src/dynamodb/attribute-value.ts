import { types } from "node:util";
import type { AttributeValue } from "@aws-sdk/client-dynamodb";
import { NumberValueImpl as NumberValue, unmarshall } from "@aws-sdk/util-dynamodb";
import { normalizeNumber } from "../base/decimal.ts";
import { DefinitionFault, WriteRefused } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { asObject } from "../base/object.ts";
import { markAsOwnError } from "../base/quoting.ts";
import { utf8Bytes } from "../base/text.ts";
import { redactKey } from "../diagnostics/payload-values.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import {
  checkOwnFields,
  classifyValue,
  getClassName,
  isNumberValue,
  isReadAsBigint,
} from "../values/plain-data.ts";

export type Item = Record<string, AttributeValue>;

/**
 * Converts a row to DynamoDB's format and leaves out undefined values. The SDK's `marshall` is not
 * used: it refuses ElectroDB's sets, objects with a key `constructor` and numbers beyond 2^53, and
 * its errors do not name the attribute.
 *
 * @param place the name of the row in error messages. A nested value has a path with dots, such as
 * `Orders.lines.0`.
 * @param warn gets each number that is read back as a bigint
 * @throws DefinitionFault for a value that would not be stored as it is, such as a Date or NaN
 * @throws WriteRefused if it is nested too deeply
 */
export function toItem(values: object, place: string, warn?: Warn, depth = 0): Item {
  checkOwnFields(values, place);
  return Object.fromEntries(
    Object.entries(values)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => {
        // Most values are texts, which give no error and so need no place.
        if (typeof value === "string") return [name, { S: value }];
        return [name, toValue(value, `${place}.${redactKey(name)}`, warn, depth)];
      }),
  );
}

/** @see toItem */
export function toValue(value: unknown, place: string, warn?: Warn, depth = 0): AttributeValue {
  if (typeof value === "string") return { S: value };
  if (typeof value === "boolean") return { BOOL: value };
  if (isReadAsBigint(value))
    warn?.({ code: "number_read_as_bigint", place: withoutIndexes(place) });
  if (Number.isFinite(value)) return { N: String(value) };
  if (typeof value === "bigint" || isNumberValue(value)) return markAsExact({ N: String(value) });
  if (value === null) return { NULL: true };
  if (types.isUint8Array(value)) return { B: value };
  if (value instanceof ArrayBuffer) return { B: new Uint8Array(value) };
  if (depth >= limits.itemLevelCount) {
    const attribute = place.split(".", 2).join(".");
    const message = `${attribute} is nested deeper than DynamoDB's ${limits.itemLevelCount} levels. Store it as a JSON text`;
    throw markAsOwnError(new WriteRefused(message, { isFinal: false }), withoutTable(attribute));
  }
  if (Array.isArray(value)) {
    const elements = value.filter((element) => element !== undefined);
    // Undefined at the end of a list moves nothing.
    if (elements.length <= value.findLastIndex((element) => element !== undefined))
      throw faultAt(
        place,
        "holds undefined, so later elements would move up. Use null, or filter it out",
      );
    return {
      L: elements.map((element, index) => toValue(element, `${place}.${index}`, warn, depth + 1)),
    };
  }
  if (value instanceof Set) return toSet([...value], place);
  if (value instanceof Map) {
    const fields = Object.fromEntries(value);
    if (Reflect.ownKeys(fields).length < value.size || "[object Object]" in fields)
      throw faultAt(place, "is a Map whose keys would be lost as texts. Give it texts as keys");
    return { M: toItem(fields, place, warn, depth + 1) };
  }
  if (isElectroSet(value)) return toSet(value.values, place);
  if (classifyValue(value) === "date") {
    throw faultAt(place, `is a Date; store toISOString() or getTime()`);
  }
  // Such as a Decimal, which has its constructor as a field.
  if (
    classifyValue(value) === "instance" &&
    Object.values(asObject(value)).some((field) => typeof field === "function")
  ) {
    throw faultAt(
      place,
      `is an instance of ${getClassName(value)}, which DynamoDB does not store. Convert it to a plain object, a number or a text`,
    );
  }
  if (typeof value === "object") return { M: toItem(value, place, warn, depth + 1) };
  const description = typeof value === "number" ? String(value) : `a ${typeof value}`;
  throw faultAt(place, `is ${description}, which DynamoDB does not store`);
}

/**
 * Says what is wrong with the value at a place. Before the message is logged or stored, payload is
 * removed from the pieces that `markAsOwnError` gets.
 */
export const faultAt = (place: string, problem: string): DefinitionFault =>
  markAsOwnError(new DefinitionFault(`${place} ${problem}`), withoutTable(place));

/**
 * A place without its table's name. The rest can hold payload, because the app can use a value such
 * as a name as a key.
 */
const withoutTable = (place: string): string => place.replace(/^[^.]*/, "");

/**
 * Removes list indexes from a warning's place. Otherwise each element of a long list would get its
 * own warning, and use up the limit of its event type.
 */
const withoutIndexes = (place: string): string => place.replace(/\.\d+(?=[. ]|$)/g, "[]");

const exactValues = new WeakSet<AttributeValue>();

function markAsExact(value: AttributeValue): AttributeValue {
  exactValues.add(value);
  return value;
}

/** Whether the app gave this number or set with all its digits, and not as doubles. */
export const isExact = (value: AttributeValue): boolean => exactValues.has(value);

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
  const isNumber = (member: unknown) =>
    typeof member === "number" || typeof member === "bigint" || isNumberValue(member);
  if (first !== undefined && values.every(types.isUint8Array)) {
    return { BS: [...values] };
  }
  if (!values.every((member) => typeof member === "string") && !values.every(isNumber)) {
    throw faultAt(place, `is a set, which can hold only texts, only numbers or only bytes`);
  }
  if (typeof first === "string") return { SS: values.map(String) };
  if (isNumber(first)) {
    const set = { NS: values.map(String) };
    const hasDoubles = values.some((member) => typeof member === "number");
    return hasDoubles && !values.some(isNumberValue) ? set : markAsExact(set);
  }
  throw faultAt(place, `is an empty set, which DynamoDB does not store; leave it out`);
}

/**
 * Converts an item to plain values. An integer beyond 2^53 becomes a bigint. A decimal with more
 * digits than a double has is rounded.
 */
export const toPlain = (item: Item): Record<string, unknown> =>
  unmarshall(item, { wrapNumbers: toNumber });

/** As {@link toPlain}, but a number that it would round becomes the SDK's `NumberValue`. */
export const toUnrounded = (item: Item): Record<string, unknown> =>
  unmarshall(item, {
    wrapNumbers: (text) => (isRounded(text) ? NumberValue.from(text) : toNumber(text)),
  });

export const toNumber = (text: string): number | bigint =>
  Number.isSafeInteger(Number(text)) || !/^-?\d+$/.test(text) ? Number(text) : BigInt(text);

/** Whether {@link toPlain} returns another number than this one. */
export const isRounded = (text: string): boolean =>
  normalizeNumber(String(toNumber(text))) !== normalizeNumber(text);

/** All numbers of a value, at any depth. */
export function numbersIn({ N, NS, L, M }: AttributeValue): readonly string[] {
  if (N !== undefined) return [N];
  return NS ?? (L ?? Object.values(M ?? {})).flatMap(numbersIn);
}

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
  if (L) return L.reduce((sum, element) => sum + 1 + valueBytes(element), 3);
  if (M) return 3 + Object.keys(M).length + itemBytes(M);
  if (SS) return SS.reduce((sum, member) => sum + utf8Bytes(member), 0);
  if (NS) return 21 * NS.length;
  if (BS) return BS.reduce((sum, member) => sum + member.byteLength, 0);
  return 1;
}
