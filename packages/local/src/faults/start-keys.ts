// DynamoDB refuses a Query whose start key does not meet its key condition. dynoxide accepts it.
import { asObject } from "@todoke/core/base/object";
import { resolveName, resolveValue, splitTokens, toBytes } from "./expression-text.ts";
import type { Params } from "./wire.ts";

/**
 * Why DynamoDB would refuse a Query's `ExclusiveStartKey`, if so.
 *
 * On a table, DynamoDB also refuses a start key that equals the range's last possible key, and never
 * returns that as `LastEvaluatedKey`. Here it passes, so that any key from the engine is valid.
 *
 * @see https://github.com/ExtendDB/extenddb/blob/622f8dbf2f3a579a3c86208a910e72fd4973cf2c/tests/python/test_query_start_key_range.py
 * @see https://github.com/ExtendDB/extenddb/blob/2e20ffbb0f16960f66be5e2d2e6e026df1ca9cde/tests/python/test_query_start_key_index.py
 *   Both have DynamoDB's answer for each operator, in both directions.
 */
export function findStartKeyFault(query: Params): string | undefined {
  if (!query.ExclusiveStartKey) return undefined;
  const startKey = asObject(query.ExclusiveStartKey);
  const unmet = parseKeyConditions(query.KeyConditionExpression).filter(([name, operator, bound]) =>
    isOutside(asObject(startKey[resolveName(name, query)]), operator, resolveValue(bound, query)),
  );
  if (unmet.length === 0) return undefined;
  // DynamoDB has several messages for an unmet "=". This one is that for another partition.
  return unmet.every(([, operator]) => operator === "=")
    ? "The provided starting key is outside query boundaries based on provided conditions"
    : "The provided starting key does not match the range key predicate";
}

type KeyCondition = readonly [name: string, operator: string, bound: string | undefined];

/** A BETWEEN becomes two conditions. One that has its value first, as in `:v < a`, is left out. */
function parseKeyConditions(expression: unknown): KeyCondition[] {
  const tokens = splitTokens(expression).filter((token) => !["(", ")", ","].includes(token));
  return tokens.flatMap((token, at): KeyCondition[] => {
    const [before = "", after = ""] = [tokens[at - 1], tokens[at + 1]];
    if (token === "begins_with") return [[after, token, tokens[at + 2]]];
    if (/^(=|[<>]=?)$/.test(token)) return [[before, token, after]];
    if (!/^BETWEEN$/i.test(token)) return [];
    return [
      [before, ">=", after],
      [before, "<=", tokens[at + 3]],
    ];
  });
}

/** The results of {@link compare} that meet each operator. */
const MATCHING_SIGNS: Readonly<Record<string, readonly number[]>> = {
  "<": [-1],
  "<=": [-1, 0],
  "=": [0],
  ">=": [0, 1],
  ">": [1],
};

function isOutside(key: Params, operator: string, bound: Params): boolean {
  if (operator === "begins_with") {
    const [bytes, prefix] = [toBytes(key), toBytes(bound)];
    return bytes !== undefined && prefix !== undefined && bytes.indexOf(prefix) !== 0;
  }
  const sign = compare(key, bound);
  return sign !== undefined && !MATCHING_SIGNS[operator]?.includes(sign);
}

/** @returns -1, 0 or 1, or undefined if the order is not certain */
function compare(a: Params, b: Params): number | undefined {
  if (typeof a.N === "string" && typeof b.N === "string") {
    // Numbers have up to 38 digits, so two different ones can be the same double.
    return a.N === b.N ? 0 : Math.sign(Number(a.N) - Number(b.N)) || undefined;
  }
  const [bytesOfA, bytesOfB] = [toBytes(a), toBytes(b)];
  return bytesOfA && bytesOfB && Buffer.compare(bytesOfA, bytesOfB);
}
