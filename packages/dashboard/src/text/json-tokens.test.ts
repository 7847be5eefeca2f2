import { expect, test } from "vitest";
import { splitJson } from "./json-tokens.ts";

const listColoured = (text: string) =>
  splitJson(text).flatMap((token) => (token.kind ? `${token.kind} ${token.text}` : []));

test("keys, strings and literals are told apart, and the text stays as it is", () => {
  const text = String.raw`{ "a\":" : ["true: 1\\", ":", -1.5E+3, null], "id":90071992547409931}`;
  expect(listColoured(text)).toEqual([
    String.raw`key "a\":"`,
    String.raw`string "true: 1\\"`,
    'string ":"',
    "literal -1.5E+3",
    "literal null",
    'key "id"',
    "literal 90071992547409931",
  ]);
  expect(
    splitJson(text)
      .map((token) => token.text)
      .join(""),
  ).toBe(text);
});

test.for([
  ["cut off", '{"id": "O-1", "total": 12'],
  ["CSV", 'id,total\n"O-1",12'],
  ["very long", JSON.stringify(Array.from({ length: 30_000 }, () => 1))],
] as const)("a text that is %s has no colours", ([, text]) => {
  expect(splitJson(text)).toEqual([{ text }]);
});
