import { expect, test } from "vitest";
import { computeRowId } from "./row-id.ts";

test("all spellings of a number name one row, and different numbers different rows", () => {
  const spellings = [
    ["0", "-0", "0.00", "0e5"],
    ["4e-9", "0.000000004", "40E-10", "+.000000004"],
    ["-4e-9", "-0.0000000040"],
    ["7e+22", "70000000000000000000000"],
    ["70000000000000000000001"],
    ["120", "1.2e2", "0120.0"],
    ["12"],
  ];
  const ids = spellings.map((all) => new Set(all.map((N) => computeRowId("T", { id: { N } }))));
  expect(ids.map(({ size }) => size)).toEqual([1, 1, 1, 1, 1, 1, 1]);
  expect(new Set(ids.flatMap((one) => [...one])).size).toBe(7);
});
