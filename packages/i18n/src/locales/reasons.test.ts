import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type ReasonWords, words } from "./en/dead-letters.ts";

const file = join(import.meta.dirname, "../../../../docs/dead-letters.md");
const TABLE = /(?<=\| reason \| on the page \|.*\n\| --- .*\n)[\s\S]*?(?=\n<!-- \/generated -->)/g;
/** The page lists these reasons first. */
const COMMON =
  /^(schema_failed|unknown_type|definition_failed|payload_mismatch|business_conflict|row_missing|not_yet|given_up)$/;

/** The rows of a table. An action with several cases is too long for a cell, so it follows as a list. */
function markdownOf(reasons: ReasonWords<string>): string {
  const sorted = Object.entries(reasons).sort(
    ([a], [b]) => Number(COMMON.test(b)) - Number(COMMON.test(a)),
  );
  let rows = "";
  let lists = "";
  for (const [reason, { title, means, action }] of sorted) {
    const steps = action.split(/ (?=If )/);
    const isList = steps.filter((step) => step.startsWith("If ")).length > 1;
    rows += `| \`${reason}\` | ${title} | ${means} | ${isList ? `See [below](#${reason}).` : action} |\n`;
    if (isList) lists += `\n### \`${reason}\`\n\n- ${steps.join("\n- ")}\n`;
  }
  return rows + lists;
}

// After changing a text, run: npm test -- reasons.test --update
test("the docs explain each reason in the words of the page", async () => {
  const tables = [words.deadLetters.reasons, words.deadLetters.undeliveredReasons].map(markdownOf);
  const generated = readFileSync(file, "utf8").replace(TABLE, () => tables.shift() ?? "");
  expect(tables).toEqual([]);
  await expect(generated).toMatchFileSnapshot(file);
});
