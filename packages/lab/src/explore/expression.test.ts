import { expect, test } from "vitest";
import { holds } from "./expression.ts";

test("a function that the explorer does not know is an error, and not false", () => {
  const [row, values] = [{ id: { S: "ab" } }, { ":a": { S: "a" } }];
  expect(holds("id > :a", row, { values })).toBe(true);
  expect(() => holds("begins_with(id, :a)", row, { values })).toThrow("a comparison");
});
