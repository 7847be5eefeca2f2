import * as fc from "fast-check";
import { expect, test } from "vitest";
import { applyEdits, findEdits } from "./edits.ts";

test("the edits of a text have only the words that were typed", () => {
  const original = '{ "count": -1, "mail": "hanako@example.com", "city": "札幌" }';
  const edited = '{ "count": 1, "mail": "hanako@example.com", "city": "神戸" }';
  expect(findEdits(original, edited)?.filter((edit) => "add" in edit)).toEqual([{ add: "神戸" }]);
});

test("the edits turn the original into the edited text", async () => {
  const text = fc.string({ unit: fc.constantFrom(...'ab1 \n"𠮷😀', "\ud800") });
  await fc.assert(
    fc.property(text, text, (original, edited) => {
      expect(applyEdits(original, findEdits(original, edited) ?? [])).toBe(edited);
    }),
  );
});
