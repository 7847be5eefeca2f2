// `get` returns a decimal as a double, which has about 16 of DynamoDB's 38 digits. If the event writes
// that same double back to the same attribute of the same row, the stored digits are written instead.
import { isDeepStrictEqual } from "node:util";
import type { AttributeValue, Update } from "@aws-sdk/client-dynamodb";
import { normalizeNumber } from "../base/decimal.ts";
import { type Item, isExact, toNumber, toPlain } from "../dynamodb/attribute-value.ts";
import type { GuardedWrite } from "./guard.ts";

export function keepStoredDigits(write: GuardedWrite): GuardedWrite {
  const rounded = write.guard?.rounded ?? {};
  if (Object.keys(rounded).length === 0) return write;
  const { Put, Update } = write.item;
  if (Put) {
    const Item = restore({ M: Put.Item ?? {} }, [{ M: rounded }], new Set()).M;
    return { ...write, item: { Put: { ...Put, Item } } };
  }
  return Update ? { ...write, item: { Update: restoreInUpdate(Update, rounded) } } : write;
}

/**
 * Returns `written` with the stored digits in place of each double that was read from them. A value
 * that the app gave with all its digits (`isExact`) stays.
 *
 * @param stored the values that were read at this place. Inside a list these are all of its
 *   elements, because the app may have moved them.
 * @param used each stored number is restored once. A second equal number in a list is a new one.
 */
function restore(
  written: AttributeValue,
  stored: readonly AttributeValue[],
  used: Set<AttributeValue>,
): AttributeValue {
  if (stored.length === 0 || isExact(written)) return written;
  if (written.N !== undefined) {
    const same = stored.filter(({ N }) => N && toNumber(N) === Number(written.N));
    // Suppose that the app has removed one 5 from [4.999999999999999999, 5]. Nothing shows which,
    // so neither is restored.
    if (new Set(same.map(({ N = "" }) => normalizeNumber(N))).size > 1) return written;
    const original = same.find((value) => !used.has(value));
    if (original) used.add(original);
    return original ?? written;
  }
  if (written.M) {
    const fields = Object.entries(written.M).map(([name, value]) => {
      const earlier = stored.flatMap((parent) => getChild(parent, name) ?? []);
      return [name, restore(value, earlier, used)];
    });
    return { M: Object.fromEntries(fields) };
  }
  if (written.L) {
    const [list, otherList] = stored;
    // In an unchanged list, each element keeps its place. Otherwise any stored element can match.
    const isUnchanged =
      list && !otherList && isDeepStrictEqual(toPlain({ list }), toPlain({ list: written }));
    const elements = stored.flatMap(({ L = [] }) => L);
    const earlierAt = (index: number) =>
      isUnchanged ? elements.slice(index, index + 1) : elements;
    return { L: written.L.map((value, index) => restore(value, earlierAt(index), used)) };
  }
  // Of the other types, only a number set has digits. It is restored only if exactly one such set
  // was read here.
  const [set, otherSet] = stored.filter(({ NS }) => NS);
  if (!written.NS || !set?.NS || otherSet) return written;
  // Several members can have become one double.
  const members = written.NS.flatMap((member) => {
    const same = set.NS.filter((number) => toNumber(number) === Number(member));
    return same.length > 0 ? same : member;
  });
  return { NS: members };
}

function getChild({ M, L }: AttributeValue, step: string | number): AttributeValue | undefined {
  if (typeof step === "number") return L?.[step];
  return M && Object.hasOwn(M, step) ? M[step] : undefined;
}

/** `path = :value`. An operand of `+`, `-`, `ADD` or a function is not a value that is put back. */
const ASSIGNMENT = /([#\w]+(?:\.[#\w]+|\[\d+\])*)\s*=\s*(:\w+)\b(?!\s*[+-])/g;

function restoreInUpdate(update: Update, rounded: Item): Update {
  const { UpdateExpression = "", ExpressionAttributeNames: names = {} } = update;
  const values = { ...update.ExpressionAttributeValues };
  const replaced = new Set<string>();
  const expression = UpdateExpression.replace(
    ASSIGNMENT,
    (assignment, path: string, placeholder: string, offset: number) => {
      const written = values[placeholder];
      const stored = getValueAt(path, names, rounded);
      if (!written || !stored) return assignment;
      const restored = restore(written, [stored], new Set());
      if (isDeepStrictEqual(restored, written)) return assignment;
      // A new placeholder, because the app can use its own for another attribute too.
      const newPlaceholder = `${placeholder}__read${offset}`;
      values[newPlaceholder] = restored;
      replaced.add(placeholder);
      return `${path} = ${newPlaceholder}`;
    },
  );
  // DynamoDB refuses a value that no expression uses.
  const inUse: readonly string[] =
    `${expression} ${update.ConditionExpression}`.match(/:\w+/g) ?? [];
  for (const placeholder of replaced) if (!inUse.includes(placeholder)) delete values[placeholder];
  return { ...update, UpdateExpression: expression, ExpressionAttributeValues: values };
}

/** @param path such as `#lines[0].price` */
function getValueAt(
  path: string,
  names: Record<string, string>,
  row: Item,
): AttributeValue | undefined {
  let value: AttributeValue | undefined = { M: row };
  for (const [step, index] of path.matchAll(/[#\w]+|\[(\d+)\]/g)) {
    value = value && getChild(value, index === undefined ? (names[step] ?? step) : Number(index));
  }
  return value;
}
