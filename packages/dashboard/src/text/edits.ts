import { diffArrays } from "diff/lib/diff/array.js";

/** One step from a text to its edited form. It has none of the text, apart from what was typed. */
export type Edit =
  { readonly keep: number } | { readonly remove: number } | { readonly add: string };

/** Comparing two long texts that have little in common would block the page. */
const MAX_MILLISECONDS = 500;

/** Words, and each other character by itself. The counts of an edit are counts of these. */
const splitWords = (text: string): string[] => text.match(/[\p{L}\p{N}]+|./gsu) ?? [];

/** @returns undefined if the comparison takes too long */
export function findEdits(original: string, edited: string): Edit[] | undefined {
  const parts = diffArrays(splitWords(original), splitWords(edited), { timeout: MAX_MILLISECONDS });
  return parts?.map(({ value, added, removed }) => {
    if (added) return { add: value.join("") };
    return removed ? { remove: value.length } : { keep: value.length };
  });
}

/** @param original the same text that {@link findEdits} got */
export function applyEdits(original: string, edits: readonly Edit[]): string {
  const words = splitWords(original);
  let [text, position] = ["", 0];
  for (const edit of edits) {
    if ("add" in edit) text += edit.add;
    else if ("remove" in edit) position += edit.remove;
    else {
      text += words.slice(position, position + edit.keep).join("");
      position += edit.keep;
    }
  }
  return text;
}
