import { writeFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

export interface Totals {
  readonly passed: number;
  readonly skipped: number;
  /** One line for each failure: where it happened, and its error. */
  readonly failures: readonly string[];
}

/** Writes the totals of a run of Vitest to the file that `command.ts` names. */
export const totalsReporter: Reporter = {
  onTestRunEnd(modules, unhandledErrors) {
    const file = process.env.TEST_TOTALS_FILE;
    if (file === undefined) return;
    const count = (state: "passed" | "skipped") =>
      modules.flatMap((module) => [...module.children.allTests(state)]).length;
    const totals: Totals = {
      passed: count("passed"),
      skipped: count("skipped"),
      failures: [
        ...modules.flatMap(listFailures),
        ...unhandledErrors.map((error) => describeFailure("outside the tests", [error])),
      ],
    };
    writeFileSync(file, JSON.stringify(totals));
  },
};

function listFailures(module: TestModule): string[] {
  const path = module.relativeModuleId;
  // A file that fails to load has no failed tests. Neither has a suite whose hook fails.
  const file = module.errors().length > 0 ? [describeFailure(path, module.errors())] : [];
  const suites = [...module.children.allSuites()]
    .filter((suite) => suite.errors().length > 0)
    .map((suite) => describeFailure(`${path} > ${suite.fullName}`, suite.errors()));
  const tests = [...module.children.allTests("failed")].map((test) =>
    describeFailure(`${path} > ${test.fullName}`, test.result().errors ?? []),
  );
  return [...file, ...suites, ...tests];
}

function describeFailure(place: string, errors: readonly { message: string }[]): string {
  const message = (errors[0]?.message ?? "").replaceAll(/\s+/g, " ");
  return `${place}: ${message.slice(0, 300)}`;
}
