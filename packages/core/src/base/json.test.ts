import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseForCopy, parseJson, stringifyJson } from "./json.ts";

test.each([
  ["9007199254740991", 9_007_199_254_740_991],
  ["9007199254740992", 9_007_199_254_740_992n],
  ["15793596808644609", 15_793_596_808_644_609n],
  ["-15793596808644609", -15_793_596_808_644_609n],
  ["0.1", 0.1],
  // As many producers write 0.1 and 0.1 + 0.2.
  ["0.10000000000000001", 0.1],
  ["0.30000000000000004", 0.1 + 0.2],
  // Exactly between two decimals of 17 digits. Python pads the exponent.
  ["2.0853042602539062", 2_186_600 / 2 ** 20],
  ["2.0853042602539063", 2_186_600 / 2 ** 20],
  ["2.0853042602539061", "2.0853042602539061"],
  ["2.9802322387695312e-08", 2 ** -25],
  ["1.50e2", 150],
  ["5e-324", 5e-324],
  ["12345678901234.123456", "12345678901234.123456"],
  ["1e999", "1e999"],
  ["1e-400", "1e-400"],
])("reads %s as it was sent", (text, value) => {
  expect(parseJson(text)).toBe(value);
  expect(parseJson(`{"a":[${text}]}`)).toEqual({ a: [value] });
});

test("copies every digit, and writes a bigint as a number", () => {
  const text = '{"id":15793596808644609,"price":12345678901234.123456,"zip":"0123456789012345"}';
  expect(JSON.stringify(parseForCopy(text))).toBe(text);
  expect(stringifyJson({ id: 15_793_596_808_644_609n })).toBe('{"id":15793596808644609}');
});

test.each([1 + 2 ** -17, 2 ** -25, -(2 ** 49 + 0.25)])(
  "writes %d so that it is read as a number",
  (number) => {
    expect(parseJson(stringifyJson([number]))).toEqual([number]);
  },
);

test("writes a decimal with 17 digits if its short spelling looks too long", () => {
  expect(stringifyJson(1 + 2 ** -17)).toBe("1.0000076293945313");
});

/** Python's `repr` has the same digits. It uses an exponent below 0.0001, with at least two digits. */
const asPython = (value: number) =>
  Math.abs(value) < 1e-4 ? value.toExponential().replace(/e-(\d)$/, "e-0$1") : String(value);

test.each([
  ["doubles", fc.double({ noNaN: true, min: -(2 ** 52), max: 2 ** 52 })],
  ["32-bit floats", fc.float({ noNaN: true, min: -(2 ** 23), max: 2 ** 23 })],
  ["longitudes", fc.float({ noNaN: true, min: 139, max: 140 })],
  ["megabytes", fc.nat().map((bytes) => bytes / 2 ** 20)],
  ["powers of two", fc.integer({ min: -1_074, max: -1 }).map((power) => 2 ** power)],
])("reads printed %s as JSON.parse does, also after a copy", async (_, numbers) => {
  const property = fc.property(numbers, (value) => {
    const text = `[${value},${asPython(value)}]`;
    // An array of events is copied, and a webhook writes what it has read.
    const texts = [text, JSON.stringify(parseForCopy(text)), stringifyJson(parseJson(text))];
    expect(texts.map(parseJson)).toEqual(Array(3).fill(JSON.parse(text)));
  });
  await fc.assert(property, { seed: 20270102, numRuns: 2_000 });
});

test("skips a byte order mark, and returns undefined for invalid JSON", () => {
  expect(parseJson('\u{feff}{"a":1}')).toEqual({ a: 1 });
  expect(parseJson("null")).toBeNull();
  for (const text of ["", "{", "undefined"]) expect(parseJson(text)).toBeUndefined();
});

test("reads a number of a million digits as a string", () => {
  expect(parseJson(`1${"0".repeat(1_000_000)}1`)).toHaveLength(1_000_002);
});

test("leaves digits inside a text as they are, also after an escaped quote", () => {
  const text = String.raw`{"a\\":"\" 15793596808644609 \\","b":[-15793596808644609,1e999]}`;
  expect(parseJson(text)).toEqual({
    "a\\": '" 15793596808644609 \\',
    b: [-15_793_596_808_644_609n, "1e999"],
  });
});

test("reads a body of 4 MiB whose text is all escapes", () => {
  const text = `["${"\\n".repeat(2_100_000)}",15793596808644609]`;
  expect(Object(parseJson(text))[1]).toBe(15_793_596_808_644_609n);
});
