import { expect, test } from "vitest";
import { indentJson } from "./indent-json.ts";

test("indenting changes no number and no string", () => {
  expect(indentJson('{"id":9007199254740993, "a":[1.50,[]],"t":" {\\"x\\": 1}, "}')).toBe(
    '{\n  "id": 9007199254740993,\n  "a": [\n    1.50,\n    []\n  ],\n  "t": " {\\"x\\": 1}, "\n}',
  );
});

test("text that is not JSON is unchanged", () => {
  expect(indentJson('{"id": 1, ')).toBe('{"id": 1, ');
});
