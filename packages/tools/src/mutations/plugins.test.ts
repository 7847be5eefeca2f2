import { expect, test } from "vitest";
import { isMessage } from "./plugins.ts";

test("only messages are left out of the score, and no condition, key or state", () => {
  const texts = ["No time was left", "claim = :claim", "SET attempts=?", "given-back", "message "];
  expect(texts.filter((value) => isMessage({ value }))).toEqual(["No time was left"]);
});
