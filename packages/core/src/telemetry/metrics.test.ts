import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { metrics } from "./metrics.ts";

test("the runbook lists every metric", () => {
  const runbook = readFileSync(new URL("../../../../docs/operations.md", import.meta.url), "utf8");
  const names = [...Object.values(metrics.consumer), ...Object.values(metrics.sweeper)];
  expect(names.filter((name) => !runbook.includes(`\`${name}\``))).toEqual([]);
});
