// The rules for expressions that DynamoDB has and dynoxide lacks.
import { limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import { countOperators } from "@todoke/core/dynamodb/operators";
import { asRecords, type Params } from "./wire.ts";

/** Why DynamoDB would refuse an expression that dynoxide accepts, if so. */
export function findExpressionFault(parsed: Params): string | undefined {
  const inTransaction = asRecords(parsed.TransactItems).flatMap((item) =>
    asRecords(Object.values(item)),
  );
  const faults = [
    ...[parsed, ...inTransaction].flatMap(findLimitFaults),
    // dynoxide checks these only outside a transaction.
    ...inTransaction.flatMap((action) => [
      ...findEmptyMapFaults(action),
      ...findUpdatePathFaults(action),
    ]),
  ];
  return faults[0];
}

const IN_OPERANDS = 100;

/**
 * An expression can have 300 operators, and an IN 100 operands. DynamoDB's guide states the first
 * limit for updates. The linked bug report shows it for the other expressions.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Constraints.html
 * @see https://github.com/aws/aws-sdk-js/issues/3721
 */
const findLimitFaults = (parameters: Params): string[] =>
  ["ConditionExpression", "FilterExpression", "UpdateExpression"].flatMap((name) => {
    const expression = String(parameters[name] ?? "");
    // The guide does not count the "=" of SET.
    const count = countOperators(
      name === "UpdateExpression" ? expression.replaceAll("=", " ") : expression,
    );
    if (count > limits.expressionOperators)
      return `Invalid ${name}: The expression contains too many operators; operator count: ${count}`;
    const lists = expression.match(/\bIN\s*\([^)]*/gi) ?? [];
    return lists.some((list) => list.split(",").length > IN_OPERANDS)
      ? `Invalid ${name}: The IN operator has more than ${IN_OPERANDS} operands`
      : [];
  });

/** @see https://github.com/getmoto/moto/issues/8405, which quotes DynamoDB's answer */
const findEmptyMapFaults = (parameters: Params): string[] =>
  ["ExpressionAttributeNames", "ExpressionAttributeValues"]
    .filter((name) => JSON.stringify(parameters[name]) === "{}")
    .map((name) => `${name} must not be empty`);

/**
 * An update cannot change a key attribute, or one path twice.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_AttributeValueUpdate.html
 * @see https://github.com/getmoto/moto/issues/8582, which quotes DynamoDB's answer
 */
function findUpdatePathFaults({
  UpdateExpression = "",
  ExpressionAttributeNames,
  Key,
}: Params): string[] {
  const names: Params = asObject(ExpressionAttributeNames);
  const paths = parseChangedPaths(String(UpdateExpression)).map((path) =>
    path.map((part) => (part.startsWith("#") ? String(names[part]) : part)),
  );
  return paths.flatMap((path, index) => {
    const [attribute = ""] = path;
    if (Object.hasOwn(asObject(Key), attribute))
      return `Cannot update attribute ${attribute}. This attribute is part of the key`;
    const isInside = (other: readonly string[]) => other.every((part, at) => part === path[at]);
    return paths.toSpliced(index, 1).some(isInside)
      ? `Invalid UpdateExpression: Two document paths overlap with each other: [${path.join(", ")}]`
      : [];
  });
}

/** `SET a.b = f(c, :v) REMOVE d[0]` changes `["a", "b"]` and `["d", "[0]"]`. */
function parseChangedPaths(update: string): string[][] {
  let actions = update;
  // The commas between a function's arguments do not end an action.
  while (/\([^()]*\)/.test(actions)) actions = actions.replace(/\([^()]*\)/g, "");
  return actions
    .split(/,|(?<![\w#:.])(?:SET|REMOVE|ADD|DELETE)\b/i)
    .map((action) => action.replace(/[=:].*/s, "").match(/#?\w+|\[\d+\]/g) ?? [])
    .filter((path) => path.length > 0);
}
