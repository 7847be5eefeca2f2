import { scratchDirectory } from "@todoke/testing/dynamodb-engines";
import { page } from "@todoke/testing/manual";
import { expect, onTestFinished, test } from "vitest";
import { ALARMS, costs } from "../src/bench/costs.ts";
import { longListCosts } from "../src/bench/long-list.ts";

test("the manual has the calls, units and dollars that `npm run bench -- --only costs` counts", async () => {
  const directory = await scratchDirectory();
  onTestFinished(directory.remove);
  const tables = await Array.fromAsync(costs({ folder: directory.path }));
  const rows = tables.flatMap(({ figures }) =>
    figures.map((row) => `| ${Object.values(row).join(" | ")} |`),
  );
  expect(rows).toHaveLength(18);
  const manual = ["limits.md", "../packages/lab/README.md"].flatMap((name) =>
    page(name).split("\n"),
  );
  expect(
    rows.filter((row) => !manual.includes(row)),
    "rows to put into docs/limits.md or the lab's README",
  ).toEqual([]);
});

test("with 10,000 retrying events, only the sweeper and a filter read more than 300 rows", async () => {
  const directory = await scratchDirectory();
  onTestFinished(directory.remove);
  const { figures } = await longListCosts({ folder: directory.path });
  expect(figures.filter(({ rows }) => Number(rows) > 300).map(({ name }) => name)).toEqual([
    "a run of the sweeper",
    "a filter of retrying events",
  ]);
});

// installed.test.ts compares the runbook with the alarms of a deploy.
test("the costs count every alarm of the runbook that is not for one subscriber", () => {
  expect(page("operations.md").match(/^### (?!Subscriber)\w+$/gm)).toHaveLength(ALARMS);
});
