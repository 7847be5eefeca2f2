import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scenarios } from "../src/explore/scenarios.ts";
import { type SearchResult, searchAll, searchRandomly, shorten } from "../src/explore/search.ts";
import { prepareSimulation } from "../src/explore/world.ts";
import { guarantees } from "../src/guarantees.ts";
import { bugs } from "../src/mutants/bugs.ts";

prepareSimulation();

const counterexampleOf = ({ found }: SearchResult) => found && shorten(found);

// merging.test.ts has the next 150.
test("every guarantee holds in each scenario and in 50 random histories", async () => {
  for (const [name, scenario] of Object.entries(scenarios))
    expect(await counterexampleOf(await searchAll(scenario, 0, {})), name).toBeUndefined();
  expect(await counterexampleOf(await searchRandomly(1, 50, {}))).toBeUndefined();
});

test("a counterexample has only the steps that lead to the violation", async () => {
  const bug = bugs.find(({ name }) => name === "takes a conflict for a duplicate")?.decorators;
  const counterexample = await counterexampleOf(
    await searchAll(scenarios["one counter"], 1, { bug }),
  );
  expect(counterexample?.violation.guarantee).toBe("no loss");
  expect(counterexample?.lines.length).toBeLessThan(12);
});

test("each guarantee has a planted bug, and a row with a test in docs/guarantees.md", () => {
  expect(new Set(bugs.map(({ breaks }) => breaks))).toEqual(new Set(guarantees));
  const page = readFileSync(new URL("../../../docs/guarantees.md", import.meta.url), "utf8");
  const rows = [...page.matchAll(/^\| \*\*(.+?)\*\* \|.*\.test\.ts\): \*/gm)];
  expect(rows.map(([, name]) => name)).toEqual(guarantees);
});
