// Reads the text of DynamoDB's expressions, as far as the rules need it. It checks no syntax.
import { asObject } from "@todoke/core/base/object";
import type { Params } from "./wire.ts";

/** `#a.b <= :c` has the tokens `#a`, `.`, `b`, `<=` and `:c`. A missing expression has none. */
export const splitTokens = (expression: unknown): string[] =>
  String(expression ?? "").match(/[#:]?\w+|<>|<=|>=|\S/g) ?? [];

/** The attribute that a name or a `#name` stands for. */
export const resolveName = (token: string, { ExpressionAttributeNames }: Params): string =>
  token.startsWith("#") ? String(asObject(ExpressionAttributeNames)[token]) : token;

/** The value of a `:value`, such as `{ S: "a" }`. Any other token gives `{}`. */
export const resolveValue = (
  token: string | undefined,
  { ExpressionAttributeValues }: Params,
): Params => asObject(token?.startsWith(":") ? asObject(ExpressionAttributeValues)[token] : {});

/** The bytes of a string or a binary value. DynamoDB measures and sorts both by them. */
export function toBytes(value: unknown): Buffer | undefined {
  const { S, B } = asObject(value);
  if (typeof S === "string") return Buffer.from(S);
  return typeof B === "string" ? Buffer.from(B, "base64") : undefined;
}

/** `SET a.b = f(c, :v) REMOVE d[0]` changes `["a", "b"]` and `["d", "[0]"]`. */
export function parseChangedPaths(update: Params): string[][] {
  let actions = String(update.UpdateExpression ?? "");
  // The commas between a function's arguments do not end an action.
  while (/\([^()]*\)/.test(actions)) actions = actions.replace(/\([^()]*\)/g, "");
  return actions
    .split(/,|(?<![\w#:.])(?:SET|REMOVE|ADD|DELETE)\b/i)
    .map((action) => action.replace(/[=:].*/s, "").match(/#?\w+|\[\d+\]/g) ?? [])
    .filter((path) => path.length > 0)
    .map((path) => path.map((part) => resolveName(part, update)));
}
