import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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

test("the last lines of a run name each failure, also those outside a test", () => {
  const folder = mkdtempSync(join(tmpdir(), "todoke-failures-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const args = ["test.js", "--root", folder, "--config", join(folder, "vitest.config.mjs")];
  const run = spawnSync(process.execPath, [join(sources, "command.ts"), ...args], {
    encoding: "utf8",
  });

  const lines = run.stdout.trimEnd().split("\n");
  expect(lines.slice(-5, -1).sort()).toEqual([
    "Failed: broken.test.js: cannot load",
    "Failed: outside the tests: not awaited",
    "Failed: sums.test.js > sums > fails: one two",
    "Failed: sums.test.js > with a server: no port",
  ]);
  expect(lines.at(-1)).toBe("1 passed, 4 failed");
  expect(run.status).toBe(1);
});
