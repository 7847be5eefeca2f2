// Runs the compiler on a project of snippets, with the libraries that the manual uses.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { root } from "@todoke/testing/root";

/**
 * @param files the text of each path
 * @param installed the folder of the packed package. Without it, `todoke` is this repository's sources.
 * @returns one text for each error
 */
export function findTypeErrors(files: ReadonlyMap<string, string>, installed?: string): string[] {
  const home = mkdtempSync(join(tmpdir(), "todoke-snippets-"));
  const cwd = join(home, "repository/app");
  try {
    for (const [path, text] of files) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    }
    if (installed) cpSync(installed, join(cwd, "node_modules/todoke"), { recursive: true });
    symlinkSync(join(root, "node_modules"), join(home, "repository/node_modules"));
    // The Postgres clients are found one level higher.
    symlinkSync(join(root, "packages/postgres/node_modules"), join(home, "node_modules"));
    // The manual's mail service.
    mkdirSync(join(cwd, "docs/node_modules"));
    symlinkSync(
      join(root, "packages/todoke/node_modules/resend"),
      join(cwd, "docs/node_modules/resend"),
    );
    const config = {
      extends: join(root, "infra/tsconfig.json"),
      compilerOptions: {
        strict: true,
        exactOptionalPropertyTypes: true,
        noUncheckedIndexedAccess: true,
        allowJs: true,
        isolatedModules: false,
      },
      files: [...files.keys(), join(root, ".sst/platform/config.d.ts"), join(root, "sst-env.d.ts")],
      include: [],
    };
    writeFileSync(join(cwd, "tsconfig.json"), JSON.stringify(config));
    const args = ["../node_modules/typescript/bin/tsc", "--pretty", "false", "--singleThreaded"];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      cwd,
      encoding: "utf8",
      timeout: 280_000,
    });
    const errors = status === 0 ? [] : (stdout + stderr || "tsc did not finish").split(/^(?=\S)/m);
    // Apps get declarations. The sources of Todoke and SST are checked elsewhere, with their own settings.
    return errors.filter((error) => !error.startsWith("../"));
  } finally {
    rmSync(home, { recursive: true });
  }
}
