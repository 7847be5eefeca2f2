// The rules for expressions that DynamoDB has and dynoxide lacks.
import { limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import { countOperators } from "@todoke/core/dynamodb/operators";
import { parseChangedPaths, resolveValue, splitTokens } from "./expression-text.ts";
import { asRecords, type Params } from "./wire.ts";

/** Why DynamoDB would refuse an expression that dynoxide accepts, if so. */
export function findExpressionFault(parsed: Params): string | undefined {
  const inTransaction = asRecords(parsed.TransactItems).flatMap((item) =>
    asRecords(Object.values(item)),
  );
  const faults = [
    ...[parsed, ...inTransaction].flatMap((action) => [
      ...findLimitFaults(action),
      ...findUnderscoreFaults(action),
      ...findPlaceholderFaults(action),
      ...findOrderFaults(action),
    ]),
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

const CONDITIONS = ["ConditionExpression", "FilterExpression"];
const EXPRESSIONS = [
  ...CONDITIONS,
  ...["UpdateExpression", "KeyConditionExpression", "ProjectionExpression"],
];

/**
 * A path cannot begin with an underscore, so `_version` needs a `#name`. The linked test has
 * DynamoDB's answer for each kind of expression. It has none for `a._b`, which therefore passes.
 *
 * @see https://github.com/paritysuite/dynamodb-conformance/blob/5bc237cc55a4e9ee063c0e76bb9ce386499e6377/tests/tier3/error-messages/leadingUnderscore.test.ts
 */
const findUnderscoreFaults = (parameters: Params): string[] =>
  EXPRESSIONS.flatMap((name) =>
    splitTokens(parameters[name])
      .filter((token, at, tokens) => token.startsWith("_") && tokens[at - 1] !== ".")
      .map((token) => `Invalid ${name}: Syntax error; token: "_", near: "${token}"`),
  );

/**
 * Each `#name` and `:value` must be declared. DynamoDB checks that before it evaluates anything: it
 * refuses a whole transaction instead of cancelling it, and a filter that no row has reached.
 * dynoxide misses a placeholder that it does not evaluate, such as one after a true OR.
 *
 * @see https://github.com/scylladb/scylladb/blob/f4a4091ca28efb8c06c3422fdaac1d2f02e5614f/test/alternator/test_transact.py#L858
 * @see https://github.com/nubo-db/dynamodb-conformance/blob/0ba4393668860db921afa5728feffe68b55e3e93/tests/tier3/error-messages/query.test.ts#L151
 */
function findPlaceholderFaults(parameters: Params): string[] {
  const names = asObject(parameters.ExpressionAttributeNames);
  const values = asObject(parameters.ExpressionAttributeValues);
  return EXPRESSIONS.flatMap((name) =>
    splitTokens(parameters[name]).flatMap((token) => {
      if (/^#\w/.test(token) && !Object.hasOwn(names, token))
        return `Invalid ${name}: An expression attribute name used in the document path is not defined; attribute name: ${token}`;
      if (/^:\w/.test(token) && !Object.hasOwn(values, token))
        return `Invalid ${name}: An expression attribute value used in expression is not defined; attribute value: ${token}`;
      return [];
    }),
  );
}

const UNORDERED_TYPES = new Set(["NULL", "BOOL", "L", "M", "SS", "NS", "BS"]);

/**
 * Only strings, numbers and binary values have an order. DynamoDB refuses a request that gives
 * another `:value` to `<`, `<=`, `>`, `>=` or BETWEEN, also after a true OR. dynoxide takes the
 * comparison as false. Both do that for a stored attribute of such a type.
 *
 * @see https://github.com/ExtendDB/extenddb/pull/216, which was compared with DynamoDB
 * @see https://github.com/getmoto/moto/pull/10272, whose test of BETWEEN has run on AWS
 */
const findOrderFaults = (parameters: Params): string[] =>
  CONDITIONS.flatMap((name) => {
    const tokens = splitTokens(parameters[name]);
    return tokens.flatMap((operator, at) =>
      listOrderedOperands(tokens, at)
        .flatMap((operand) => Object.keys(resolveValue(operand, parameters)))
        .filter((type) => UNORDERED_TYPES.has(type))
        .map(
          (type) =>
            `Invalid ${name}: Incorrect operand type for operator or function; operator or function: ${operator.toUpperCase()}, operand type: ${type}`,
        ),
    );
  });

/** The tokens on each side of the token at this index, if that compares by order. */
function listOrderedOperands(tokens: readonly string[], at: number): (string | undefined)[] {
  const operator = tokens[at] ?? "";
  const neighbours = [tokens[at - 1], tokens[at + 1]];
  if (/^[<>]=?$/.test(operator)) return neighbours;
  if (!/^BETWEEN$/i.test(operator)) return [];
  const upperBound = tokens.find(
    (_, index) => index > at && /^AND$/i.test(tokens[index - 1] ?? ""),
  );
  return [...neighbours, upperBound];
}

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
function findUpdatePathFaults(update: Params): string[] {
  const paths = parseChangedPaths(update);
  return paths.flatMap((path, index) => {
    const [attribute = ""] = path;
    if (Object.hasOwn(asObject(update.Key), attribute))
      return `Cannot update attribute ${attribute}. This attribute is part of the key`;
    const isInside = (other: readonly string[]) => other.every((part, at) => part === path[at]);
    return paths.toSpliced(index, 1).some(isInside)
      ? `Invalid UpdateExpression: Two document paths overlap with each other: [${path.join(", ")}]`
      : [];
  });
}
