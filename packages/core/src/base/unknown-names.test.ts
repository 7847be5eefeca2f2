import { expect, test } from "vitest";
import { findNearestName, findUnknownNames, withNearestNames } from "./unknown-names.ts";

const known = ["fifo", "onCall", "maxAttempts", "maximumConcurrency", "delaySeconds", "to", "tx"];

test.each([
  ["fifi", "fifo"],
  ["ffio", "fifo"],
  ["FIFO", "fifo"],
  ["oncall", "onCall"],
  ["maxAttemps", "maxAttempts"],
  ["max_attempts", "maxAttempts"],
  ["maxConcurrency", "maximumConcurrency"],
  ["delay", "delaySeconds"],
  ["colour", undefined],
  ["id", undefined],
])("the nearest name of %s is %s", (name, nearest) => {
  expect(findNearestName(name, known)).toBe(nearest);
});

test("a name of Object's prototype is not known, and only objects have names", () => {
  expect(findUnknownNames({ fifo: 1, constructor: 1 }, { fifo: true })).toEqual(["constructor"]);
  for (const given of [undefined, null, "text", ["a"]])
    expect(findUnknownNames(given, {})).toEqual([]);
});

test("a list has each name, with its nearest one", () => {
  expect(withNearestNames(["fifi", "a\nb"], { fifo: true })).toBe("fifi (did you mean fifo?), a b");
});
