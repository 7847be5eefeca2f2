import { expect, test } from "vitest";
import { withCopies } from "./producer.ts";

test("events keep the order of their file, and copies follow their original", () => {
  const file = Array.from({ length: 100 }, (_, line) => line);
  const sent = withCopies(file, 3);
  expect(sent).toHaveLength(300);
  expect([...new Set(sent)]).toEqual(file);
  expect(sent).not.toEqual(file.flatMap((line) => [line, line, line]));
});
