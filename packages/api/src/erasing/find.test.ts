import { expect, test } from "vitest";
import { finderOf } from "./find.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

test.each([
  ["another case and width", "Hanako@Example.com", "to ＨＡＮＡＫＯ@example.com"],
  ["another space", "田中 太郎", "田中\u3000太郎"],
  ["no space", "田中 太郎", "田中太郎"],
  ["an added space", "田中太郎", "田中 太郎"],
  ["a key of broken JSON", "a+b@example.com", '{"a+b@example.com": tru'],
  ["escapes in an envelope", "田中", JSON.stringify({ Message: String.raw`{"n":"\u7530\u4e2d"}` })],
  ["a form", "田中 太郎", "name=%E7%94%B0%E4%B8%AD+%E5%A4%AA%E9%83%8E"],
  ["base64", "田中", JSON.stringify({ data: base64(String.raw`{"name":"\u7530\u4e2d"}`) })],
])("a value is found in %s", (_, value, text) => {
  expect(finderOf(value)(undefined, "other", text)).toBeDefined();
});

test("a value is text and no pattern, and a missing value is found nowhere", () => {
  expect(finderOf("a.c")("abc")).toBeUndefined();
  expect(finderOf("(a[")("x (A[ y")).toBe("x (a[ y");
  expect(finderOf(undefined)("abc")).toBeUndefined();
});
