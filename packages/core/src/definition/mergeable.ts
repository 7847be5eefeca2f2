// `mergeable()` lets the consumer combine the updates of several events to one row into one update.
// This file checks whether such an update can be merged, and splits it into a template and its
// values (the operands). recording/merge.ts combines the operands of several events.
import type { AttributeValue, Update } from "@aws-sdk/client-dynamodb";
import { toFixedPoint } from "../base/decimal.ts";
import { limits } from "../base/limits.ts";
import { utf8Bytes } from "../base/text.ts";
import { countOperators } from "../dynamodb/operators.ts";
import type { GuardedWrite } from "./guard.ts";

export interface Mergeable {
  /** The update for several events, without their values. Only equal templates are merged. */
  readonly template: Update;
  readonly operands: readonly Operand[];
}

export interface Operand {
  /** The name of the value in the template, such as `:yen_0`. */
  readonly placeholder: string;
  /** Of several events' values, the row gets their `sum`, the `first` or the `last`. */
  readonly keep: "sum" | "first" | "last";
  readonly value: AttributeValue;
}

// DynamoDB refuses a total with more than 38 digits. Take a total of 1e38, and two events that add
// 1 and 9. One by one, the first is refused. Merged, they add 10 and succeed, which would hide that
// refusal.
//
// So a merged update has the condition that the stored total is within 1e19 (`BOUNDS`). `AMOUNT`
// limits each amount, and `addAmounts` in merge.ts keeps their sum below 1e19. No total on the way
// then has more than 20 digits before the point, and 18 from an amount after it. For a stored total
// with more decimals, see `addAmounts`.
export const AMOUNT = { wholeDigits: 18, decimals: 18 };
const BOUNDS = { ":least": { N: String(-(10n ** 19n)) }, ":most": { N: String(10n ** 19n) } };
const buildBoundsCondition = (path: string) =>
  `(attribute_not_exists(${path}) OR ${path} BETWEEN :least AND :most)`;

/**
 * The path of an attribute. An element of a list is not allowed: `SET list[9] = :a` appends to a
 * shorter list, each time that it runs.
 */
const PATH = String.raw`(?<path>#?\w+(?:\.#?\w+)*)`;
const VALUE = String.raw`:\w+`;
const IF_MISSING = String.raw`if_not_exists \( \k<path> , ${VALUE} \)`;

/**
 * The clauses that can be merged. Each reads only its own attribute, and none removes one. `keeps`
 * has one entry for each value.
 */
const CLAUSES: readonly { readonly form: RegExp; readonly keeps: readonly Operand["keep"][] }[] = [
  { form: RegExp(`^ADD ${PATH} ${VALUE}$`), keeps: ["sum"] },
  { form: RegExp(`^SET ${PATH} = \\k<path> [+-] ${VALUE}$`), keeps: ["sum"] },
  { form: RegExp(`^SET ${PATH} = ${IF_MISSING} [+-] ${VALUE}$`), keeps: ["first", "sum"] },
  { form: RegExp(`^SET ${PATH} = ${IF_MISSING}$`), keeps: ["first"] },
  { form: RegExp(`^SET ${PATH} = ${VALUE}$`), keeps: ["last"] },
];

/**
 * The condition of ElectroDB's `patch()`. If it holds for the first event, it holds for the later
 * ones.
 */
const EXISTS = /^attribute_exists \( #?\w+ \)( AND attribute_exists \( #?\w+ \))*$/;

/** @returns how the write is merged, or why it cannot be, as the end of a warning */
export function parseMergeable({ item: { Update }, guard }: GuardedWrite): Mergeable | string {
  if (Update === undefined) return "it is not an update";
  if (guard) return "load() has read its row";
  const { ExpressionAttributeValues: values = {}, UpdateExpression = "", ...fields } = Update;
  const { ConditionExpression: condition } = fields;
  if (condition !== undefined && !EXISTS.test(normalizeExpression(condition)))
    return "it has a condition. Only attribute_exists, as in patch(), is allowed";

  const operands: Operand[] = [];
  const conditions = condition === undefined ? [] : [condition];
  const unused = new Set(Object.keys(values));
  for (const clause of splitClauses(UpdateExpression)) {
    if (clause.includes("[")) return "it uses an element of a list";
    const clauseForm = CLAUSES.find(({ form }) => form.test(clause));
    if (clauseForm === undefined)
      return "it does more than add to numbers and set values. For example, it appends, removes or reads another attribute";
    const isSum = clauseForm.keeps.includes("sum");
    if (isSum)
      conditions.push(buildBoundsCondition(clauseForm.form.exec(clause)?.groups?.path ?? ""));
    const names = clause.match(/:\w+/g) ?? [];
    for (const [index, keep] of clauseForm.keeps.entries()) {
      const name = names[index] ?? "";
      const value = values[name];
      if (value === undefined) return "its expression names a value that it does not have";
      if (isSum && value.N === undefined) return "it adds something that is not a number";
      if (isSum && toFixedPoint(value.N, AMOUNT) === undefined)
        return `an amount is not a plain number with at most ${AMOUNT.wholeDigits} digits before the point and ${AMOUNT.decimals} after it. Round amounts that you calculate`;
      operands.push({ placeholder: `${name}_${operands.length}`, keep, value });
      unused.delete(name);
    }
  }
  // DynamoDB refuses a write with an unused value. It would accept the template, so merging would
  // hide the mistake.
  if (unused.size > 0) return "it has a value that its expression does not use";

  // Each use of a value gets its own placeholder: one `:now` can be a `first` and a `last`.
  let count = 0;
  const template: Update = {
    ...fields,
    UpdateExpression: UpdateExpression.replace(/:\w+/g, (name) => `${name}_${count++}`),
    ConditionExpression: conditions.join(" AND ") || undefined,
    ExpressionAttributeValues: operands.some(({ keep }) => keep === "sum") ? BOUNDS : {},
  };
  if ([template.UpdateExpression, template.ConditionExpression].some(isTooLong))
    return "it changes too many attributes";
  return { template, operands };
}

const isTooLong = (expression = ""): boolean =>
  utf8Bytes(expression) > limits.expressionBytes ||
  countOperators(expression) > limits.expressionOperators;

/** With one space between all tokens, and keywords in upper case. */
const normalizeExpression = (expression: string): string =>
  (expression.match(/[#:]?\w+(?:\.#?\w+)*|\S/g) ?? [])
    .map((token) => (/^(SET|ADD|REMOVE|DELETE|AND)$/i.test(token) ? token.toUpperCase() : token))
    .join(" ");

/** `SET a = :a, b = (b + :b) ADD c :c` gives `SET a = :a`, `SET b = b + :b` and `ADD c :c`. */
function splitClauses(expression: string): string[] {
  return normalizeExpression(expression)
    .split(/ (?=(?:SET|ADD|REMOVE|DELETE) )/)
    .flatMap((section) => {
      const [keyword, ...rest] = section.split(" ");
      // The comma of if_not_exists() is the only one before a value.
      const clauses = rest.join(" ").split(/ , (?!:)/);
      return clauses.map((clause) => `${keyword} ${clause.replace(/= \( (.*) \)$/, "= $1")}`);
    });
}
