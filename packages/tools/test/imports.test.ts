import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { root, run } from "./root.ts";

/** What each package may import. */
const allowedImports: Readonly<Record<string, readonly string[]>> = {
  core: [],
  // A domain in any folder. `@todoke/domain` is its own name.
  invoices: ["core", "domain", "sst"],
  api: ["core"],
  functions: ["api", "core", "domain", "sst"],
  // Only the API's types.
  dashboard: [],
  local: ["api", "core", "domain", "functions"],
  lab: ["api", "core", "functions", "local"],
};

test("the linter enforces the direction of imports between packages", () => {
  const home = mkdtempSync(join(tmpdir(), "todoke-arrows-"));
  const put = (path: string, write: (file: string) => void) => {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    write(join(home, path));
  };
  for (const path of ["biome.json", ".gitignore", "packages/dashboard/lint/types-only.grit"]) {
    put(path, (file) => copyFileSync(join(root, path), file));
  }
  const all = ["api", "core", "dashboard", "domain", "functions", "lab", "local", "sst"];
  for (const from of Object.keys(allowedImports)) {
    for (const to of all.filter((one) => one !== from)) {
      const name = to === "sst" ? "sst" : `@todoke/${to}/part`;
      const source = `export { part } from "${name}";\n`;
      put(`packages/${from}/src/to-${to}.ts`, (file) => writeFileSync(file, source));
    }
  }
  const options = ["lint", "--max-diagnostics=none", "--reporter=github", "."];
  const { output } = run("@biomejs/biome/bin/biome", options, home);
  rmSync(home, { recursive: true, force: true });

  const refused = new Set(
    output
      .split("\n")
      .filter((line) => /noRestrictedImports|title=plugin/.test(line))
      .map((line) => line.match(/packages\/\w+\/src\/to-\w+/)?.[0]),
  );
  for (const [from, allowed] of Object.entries(allowedImports)) {
    const open = all.filter((to) => to !== from && !refused.has(`packages/${from}/src/to-${to}`));
    expect(open, `what ${from} may import`).toEqual(allowed);
  }
});
