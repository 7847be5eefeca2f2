import { expect, test } from "vitest";
import { fromFixedPoint, toFixedPoint } from "./decimal.ts";

const format = { wholeDigits: 3, decimals: 2 };

test.each([
  ["0", 0n, "0"],
  ["100", 10_000n, "100"],
  ["-0.05", -5n, "-0.05"],
  ["999.990", 99_999n, "999.99"],
  ["1.5e+1", 1_500n, "15"],
  ["5E-1", 50n, "0.5"],
])("%s is %s hundredths", (number, units, text) => {
  expect(toFixedPoint(number, format)).toBe(units);
  expect(fromFixedPoint(units, 2)).toBe(text);
});

test.each(["1000", "0.001", "1e3", "", "1,5", "NaN", undefined])("%j does not fit", (number) => {
  expect(toFixedPoint(number, format)).toBeUndefined();
});
