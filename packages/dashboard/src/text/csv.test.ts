import { expect, test } from "vitest";
import { toCsv } from "./csv.ts";

test("a file has a byte order mark, CRLF, quoted texts and bare numbers", () => {
  expect(
    toCsv([
      ["名前", 'a "b",\nc'],
      [-12, undefined, true],
    ]),
  ).toBe('\uFEFF"名前","a ""b"",\nc"\r\n-12,,true\r\n');
});

test.each([
  ...["=1+1", "+81 3", "-2+3", "@SUM(A1)", "\t=1", " =1", "＝1+1", "'quoted"],
  ...["00123", "9007199254740993", "1E5", "１２３", "1-2", "MAR-1", "R6.4.1", "TRUE", "#N/A"],
])("%j is marked as text", (text) => {
  expect(toCsv([[text]])).toBe(`\uFEFF"'${text}"\r\n`);
});

test.each([
  "",
  "order-1",
  "注文-1",
  "2026-05-20T00:00:00.000Z",
  "123e4567-e89b-42d3-a456-426614174000",
])("%j is unchanged", (text) => {
  expect(toCsv([[text]])).toBe(`\uFEFF"${text}"\r\n`);
});
