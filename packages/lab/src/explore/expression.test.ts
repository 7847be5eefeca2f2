import { expect, test } from "vitest";
import { evaluateCondition } from "./expression.ts";

test("a function that the explorer does not know is an error, and not false", () => {
  const [row, values] = [{ id: { S: "ab" } }, { ":a": { S: "a" } }];
  expect(evaluateCondition("id > :a", row, { values })).toBe(true);
  expect(() => evaluateCondition("begins_with(id, :a)", row, { values })).toThrow("a comparison");
});
