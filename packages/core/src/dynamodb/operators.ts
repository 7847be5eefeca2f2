/** A comparator, a sign of arithmetic, a logical word, or a function. `#and` and `a.in` are names. */
const OPERATOR = /<>|<=|>=|[=<>+-]|(?<![\w#:.])(?:(?:AND|OR|NOT|IN|BETWEEN)\b|[a-z_]+(?=\s*\())/gi;

/**
 * Counts the operators and functions of a DynamoDB expression. `a = :a AND b = :b` has three.
 *
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/example_dynamodb_Scenario_ExpressionOperatorCounting_section.html
 */
export const countOperators = (expression: string): number =>
  expression.match(OPERATOR)?.length ?? 0;
