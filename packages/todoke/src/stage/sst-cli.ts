import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { runProgram } from "@todoke/local/base/run-program";

/**
 * Runs SST's CLI in the current folder. It has no time limit, because a first run installs SST's
 * components, which can take many minutes.
 *
 * @returns what it printed
 * @throws Error whose `stderr` has SST's message
 */
export function runSst(sstArgs: readonly string[], input = ""): string {
  // SST's own progress is not shown, because its output can hold secrets.
  if (lacksComponents(process.cwd()))
    process.stderr.write("SST first installs its components, which can take a few minutes …\n");
  return runProgram("npx", ["sst", ...sstArgs], { input });
}

/** Like SST, it takes the nearest folder with an `sst.config.ts` as the app. */
function lacksComponents(folder: string): boolean {
  if (existsSync(join(folder, "sst.config.ts")))
    return !existsSync(join(folder, ".sst/platform/node_modules"));
  return dirname(folder) !== folder && lacksComponents(dirname(folder));
}
