import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { type ReasonWords, words } from "./en/dead-letters.ts";

const file = join(import.meta.dirname, "../../../../docs/dead-letters.md");
const TABLE =
  /(?<=\| reason \| what it means \|.*\n\| --- .*\n)[\s\S]*?(?=\n<!-- \/generated -->)/g;
/** The page lists these reasons first. */
const COMMON =
  /^(schema_failed|unknown_type|definition_failed|payload_mismatch|business_conflict|row_missing|not_yet|given_up)$/;

/** The rows of a table. They leave out the advice, which the page shows with each dead letter. */
const markdownOf = (reasons: ReasonWords<string>): string =>
  Object.entries(reasons)
    .sort(([a], [b]) => Number(COMMON.test(b)) - Number(COMMON.test(a)))
    .map(([reason, { means }]) => `| \`${reason}\` | ${means} |\n`)
    .join("");

// After changing a text, run: npm test -- reasons.test --update
test("the docs explain each reason in the words of the page", async () => {
  const tables = [words.deadLetters.reasons, words.deadLetters.undeliveredReasons].map(markdownOf);
  const generated = readFileSync(file, "utf8").replace(TABLE, () => tables.shift() ?? "");
  expect(tables).toEqual([]);
  await expect(generated).toMatchFileSnapshot(file);
});
