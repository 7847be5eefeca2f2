import { expect, test } from "vitest";
import { isConfirmed } from "./confirmation.ts";

test("a confirmation can have another width or case, but no other number", () => {
  const typed = ["ｄｉｓｃａｒｄ　３", " Discard 3", "discard 30", "discard"];
  expect(typed.map((one) => isConfirmed(one, "discard 3"))).toEqual([true, true, false, false]);
});
