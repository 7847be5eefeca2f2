import { expect, test } from "vitest";
import { parseMergeable } from "./mergeable.ts";
import { toWrite } from "./write.ts";

/** Each value that the expression names is 1, unless it is given. */
function read(UpdateExpression: string, values: object = {}, ConditionExpression?: string) {
  const named = (UpdateExpression.match(/:\w+/g) ?? []).map((name) => [name, 1]);
  const ExpressionAttributeValues = { ...Object.fromEntries(named), ...values };
  const update = { UpdateExpression, ConditionExpression, ExpressionAttributeValues };
  const result = parseMergeable(toWrite({ TableName: "T", Key: { id: "a" }, ...update }));
  return typeof result === "string" ? result : result.operands.map(({ keep }) => keep).join(" ");
}

test.each([
  ["ADD yen :a", "sum"],
  ["add#yen:a,#m.#count :a", "sum sum"],
  ["SET yen = yen - :a", "sum"],
  ["SET #yen = (if_not_exists(#yen, :zero) - :a), #at = :now", "first sum last"],
  ["\n  ADD n :one\n  set born=if_not_exists( born,:now ), seen=:now\n", "sum first last"],
])("%j keeps: %s", (expression, keeps) => {
  expect(read(expression)).toBe(keeps);
});

test.each([
  "SET yen = other + :a",
  "SET yen = if_not_exists(other, :zero) + :a",
  "SET yen = if_not_exists(yen, other)",
  "SET yen = :a - yen",
  "SET yen = :a + :b",
  "SET earlier = yen ADD yen :a",
  "SET notes = list_append(notes, :a)",
  "ADD yen :a REMOVE note",
  "DELETE tags :a",
  "",
])("%j is never merged", (expression) => {
  expect(read(expression)).toContain("it does more than add to numbers and set values");
});

test.each(["SET notes[9] = :a", "ADD #hours[12] :a"])("%j is never merged", (expression) => {
  expect(read(expression)).toBe("it uses an element of a list");
});

test.each([
  ["attribute_exists(#pk) and attribute_exists (sk)", "sum"],
  ["attribute_not_exists(pk)", "it has a condition"],
  ["attribute_exists(pk) AND yen < limit", "it has a condition"],
  // An earlier event could replace the map.
  ["attribute_exists(#m.#open)", "it has a condition"],
  ["", "it has a condition"],
])("with the condition %j: %s", (condition, result) => {
  expect(read("ADD yen :a", {}, condition)).toContain(result);
});

test.each([
  [10n ** 18n - 1n, "sum"],
  [-1e-18, "sum"],
  [0.1 + 0.2, "sum"],
  [10n ** 18n, "at most 18 digits"],
  [1e-19, "at most 18 digits"],
  [new Set(["a"]), "not a number"],
  ["1", "not a number"],
])("with the amount %s: %s", (amount, result) => {
  expect(read("ADD yen :a", { ":a": amount })).toContain(result);
});

test("a start value has the limits of an amount", () => {
  expect(read("SET n = if_not_exists(n, :z) + :a", { ":z": 1e38 })).toContain("18 digits");
});

test("a write that DynamoDB refuses for an unused value is not merged", () => {
  expect(read("ADD yen :a", { ":b": 1 })).toContain("does not use");
});

test("a write is not merged if its condition would be too long for DynamoDB", () => {
  const adding = (count: number) =>
    read(`ADD ${Array.from({ length: count }, (_, index) => `n${index} :a`)}`);
  expect(adding(50)).toMatch(/^sum/);
  expect(adding(70)).toBe("it changes too many attributes");
});
