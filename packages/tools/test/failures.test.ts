import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeInto } from "@todoke/testing/manual";
import { expect, onTestFinished, test } from "vitest";

const sources = join(import.meta.dirname, "../src/tests");

const files = {
  "vitest.config.mjs": `import { totalsReporter } from ${JSON.stringify(join(sources, "totals.ts"))};
    export default { test: { globals: true, reporters: [totalsReporter] } };`,
  "broken.test.js": `throw new Error("cannot load");`,
  "sums.test.js": `test("passes", () => { Promise.reject(new Error("not awaited")); });
    describe("sums", () => test("fails", () => { throw new Error("one\\n  two"); }));
    describe("with a server", () => {
      beforeAll(() => { throw new Error("no port"); });
      test("does not run", () => {});
    });`,
};

/** Runs these test files through `npm test`'s command. */
function runTests(project: Record<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), "todoke-failures-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(project)) writeInto(folder, name, text);

  const args = ["test.js", "--root", folder, "--config", join(folder, "vitest.config.mjs")];
  const run = spawnSync(process.execPath, [join(sources, "command.ts"), ...args], {
    encoding: "utf8",
  });
  return { status: run.status, lines: run.stdout.trimEnd().split("\n") };
}

test("the last lines of a run name each failure, also those outside a test", () => {
  const { status, lines } = runTests(files);
  expect(lines.slice(-5, -1).sort()).toEqual([
    "Failed: broken.test.js: cannot load",
    "Failed: outside the tests: not awaited",
    "Failed: sums.test.js > sums > fails: one two",
    "Failed: sums.test.js > with a server: no port",
  ]);
  expect(lines.at(-1)).toBe("1 passed, 4 failed");
  expect(status).toBe(1);
});

test("the brief output has one line for each package, which shows a file that cannot load", () => {
  const passing = `test("passes", () => {});`;
  const { lines } = runTests({
    "vitest.config.mjs": `import { createPackageLines } from ${JSON.stringify(join(sources, "package-lines.ts"))};
      export default { test: { globals: true, reporters: [createPackageLines()] } };`,
    "packages/good/a.test.js": passing,
    "packages/good/b.test.js": passing,
    "packages/bad/a.test.js": `${passing} test("fails", () => { throw new Error("wrong"); });`,
    "packages/broken/a.test.js": `throw new Error("cannot load");`,
  });
  expect(lines.filter((line) => /[✓✗]/.test(line)).sort()).toEqual([
    " ✓ good            2 passed",
    " ✗ bad             1 passed, failed files: 1",
    " ✗ broken          0 passed, failed files: 1",
  ]);
});
