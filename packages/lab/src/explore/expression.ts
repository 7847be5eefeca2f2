import type { AttributeValue } from "@aws-sdk/client-dynamodb";

/** An item of a table. It is immutable: a write replaces it. */
export type Row = Readonly<Record<string, AttributeValue>>;

/** The names and values of an expression, or the parameters of a PartiQL statement. */
export interface Bindings {
  readonly names?: Readonly<Record<string, string>> | undefined;
  readonly values?: Readonly<Record<string, AttributeValue>> | undefined;
  readonly parameters?: readonly AttributeValue[];
}

/** Whether a condition holds for a row; also a key condition. */
export const holds = (text: string, row: Row | undefined, bindings: Bindings): boolean =>
  read(text, row, bindings).condition();

/** The row after an update expression. */
export const updated = (text: string, row: Row, bindings: Bindings): Row =>
  read(text, row, bindings).update();

/** @returns the row after `UPDATE "t" SET a=? REMOVE b WHERE …`; undefined when WHERE does not hold */
export function updatedByStatement(text: string, row: Row, parameters: readonly AttributeValue[]) {
  const [changes = "", where = ""] = text.replace(/^UPDATE "\w+" /, "").split(" WHERE ");
  const placeholders = changes.split("?").length - 1;
  const matches = holds(where, row, { parameters: parameters.slice(placeholders) });
  return matches ? updated(changes, row, { parameters }) : undefined;
}

// A quoted name or text is one token. `<>`, `<=` and `>=` must match before `<` and `>`.
const TOKEN = /"[^"]*"|'(?:[^']|'')*'|[#:A-Za-z_]\w*|\d+|<>|<=|>=|[=<>()?,+-]/g;

const COMPARATORS = new Set(["=", "<>", "<", "<=", ">", ">="]);

/** Evaluates while it parses. Todoke's expressions are short, so no syntax tree is kept. */
function read(text: string, row: Row | undefined, bindings: Bindings) {
  const tokens = text.match(TOKEN) ?? [];
  let at = 0;
  let placeholders = 0;
  const fail = (wanted: string) => {
    throw new SyntaxError(`"${text}" has ${tokens[at]} where ${wanted} should be`);
  };
  const next = () => tokens[at++] ?? fail("more");
  const take = (word: string) => {
    const isNext = tokens[at]?.toUpperCase() === word;
    if (isNext) at += 1;
    return isNext;
  };
  const expect = (word: string) => take(word) || fail(word);
  const name = () => {
    const token = next().replaceAll('"', "");
    return bindings.names?.[token] ?? token;
  };
  const attribute = () => {
    // The token must be consumed even if there is no row.
    const column = name();
    return row?.[column];
  };
  const operand = (): AttributeValue | undefined => {
    if (take("?")) return bindings.parameters?.[placeholders++];
    if (take("IF_NOT_EXISTS")) {
      expect("(");
      const old = attribute();
      expect(",");
      const otherwise = operand();
      expect(")");
      return old ?? otherwise;
    }
    if (tokens[at + 1] === "(" && take("SIZE")) {
      expect("(");
      const value = attribute();
      expect(")");
      return value && { N: String(value.SS?.length ?? fail("a set of texts")) };
    }
    const [first = ""] = tokens[at] ?? "";
    if (first === ":") return bindings.values?.[next()];
    if (first === "'") return { S: next().slice(1, -1).replaceAll("''", "'") };
    return /\d/.test(first) ? { N: next() } : attribute();
  };
  const single = (): boolean => {
    if (take("NOT")) return !single();
    if (take("(")) {
      const inner = condition();
      expect(")");
      return inner;
    }
    const wanted = take("ATTRIBUTE_EXISTS");
    if (wanted || take("ATTRIBUTE_NOT_EXISTS")) {
      expect("(");
      const exists = operand() !== undefined;
      expect(")");
      return exists === wanted;
    }
    const left = operand();
    if (COMPARATORS.has(tokens[at] ?? "")) return compare(left, next(), operand());
    // An entity makes `begins_with` from a partial key. Such a function must not be taken for false.
    if (!take("BETWEEN")) fail("a comparison");
    const lowest = operand();
    expect("AND");
    return compare(left, "<=", operand()) && compare(left, ">=", lowest);
  };
  // No short circuit: the right side must be parsed to reach the tokens after it.
  const all = (): boolean => {
    let result = single();
    while (take("AND")) result = single() && result;
    return result;
  };
  const condition = (): boolean => {
    let result = all();
    while (take("OR")) result = all() || result;
    return result;
  };
  const update = (): Row => {
    const after: Record<string, AttributeValue> = { ...row };
    for (let clause = next(); ; clause = take(",") ? clause : next()) {
      const path = name();
      if (clause === "REMOVE") delete after[path];
      else if (clause === "ADD") after[path] = added(row?.[path], operand());
      else if (clause === "DELETE") {
        const gone = operand()?.SS ?? [];
        const left = (row?.[path]?.SS ?? []).filter((one) => !gone.includes(one));
        // DynamoDB has no empty sets.
        if (left.length === 0) delete after[path];
        else after[path] = { SS: left };
      } else if (clause === "SET") {
        expect("=");
        const value = operand();
        const sign = take("+") ? 1n : take("-") ? -1n : 0n;
        after[path] = (sign === 0n ? value : sum(value, sign, operand())) ?? fail("a value");
      } else fail("a clause");
      if (at === tokens.length) return after;
    }
  };
  return { condition, update };
}

const added = (base: AttributeValue | undefined, more: AttributeValue | undefined) =>
  more?.SS ? { SS: [...new Set([...(base?.SS ?? []), ...more.SS])] } : sum(base, 1n, more);

/** DynamoDB's numbers have 38 digits. Todoke and the lab add only integers. */
const sum = (base: AttributeValue | undefined, sign: bigint, more: AttributeValue | undefined) => ({
  N: String(BigInt(base?.N ?? 0) + sign * BigInt(more?.N ?? 0)),
});

/** With a missing value or different types, only `<>` is true. */
function compare(left: AttributeValue | undefined, by: string, right: AttributeValue | undefined) {
  const [a, b] = [left, right].map((one) => one?.S ?? one?.BOOL ?? (one?.N && BigInt(one.N)));
  if (typeof a !== typeof b || a === undefined || b === undefined) return by === "<>";
  const order = a < b ? -1 : Number(a > b);
  if (by === "<>") return order !== 0;
  return (
    (by.includes("=") && order === 0) ||
    (by[0] === "<" && order < 0) ||
    (by[0] === ">" && order > 0)
  );
}
