import { writeFileSync } from "node:fs";
import type { Reporter } from "vitest/node";

export interface Totals {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

/** Writes the totals of a run of Vitest to the file that `command.ts` names. */
export const totalsReporter: Reporter = {
  onTestRunEnd(modules, errors) {
    const file = process.env.TEST_TOTALS_FILE;
    if (file === undefined) return;
    const tests = modules.flatMap((module) => [...module.children.allTests()]);
    const having = (state: string) => tests.filter((test) => test.result().state === state).length;
    // A file that fails to load has no failed tests.
    const broken = modules.filter((module) => module.errors().length > 0).length + errors.length;
    const totals: Totals = {
      passed: having("passed"),
      failed: having("failed") + broken,
      skipped: having("skipped"),
    };
    writeFileSync(file, JSON.stringify(totals));
  },
};
