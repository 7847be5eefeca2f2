import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run, SLOW, temporaryFolder } from "./run.ts";

test("the report compares Todoke with its alternatives, after real kills", SLOW, async () => {
  const folder = join(temporaryFolder(), "report");
  const { status, output } = await run("lab", "report", "--quick", "--output", folder);
  expect(output).toContain("B-marker-first            1 → 1      0 → 0      0 → 0");
  expect(output).toContain("G-side-effect-outside-db  0 → 1      0 → 1      1 → 2");
  expect(output).toContain("Todoke kept its guarantees in every cell.");
  // The last three columns: the pattern writes no event twice, Powertools and no protection one each.
  expect(output).toMatch(
    /after the DynamoDB write .* 0 · 0 · 0 · 0 {2}of 4 +0 · 1 · 0 · 0 {2}of 4 +0 · 1 · 0 · 0/,
  );
  expect(status).toBe(0);
  expect(readdirSync(folder).toSorted()).toEqual(["boundaries", "matrix", "report.html"]);
  const page = readFileSync(join(folder, "report.html"), "utf8");
  expect(page).toContain('id="todoke-sql/standard/after-sql-commit/killed"');
  expect(page).toContain("SQL COMMIT (answer lost)");
  expect(page).toContain("クラッシュテストの結果");
});
