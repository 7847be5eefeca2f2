import { execFileSync } from "node:child_process";

/**
 * Runs SST's CLI in the current folder. It has no time limit, because a first run installs SST's
 * components, which can take many minutes.
 *
 * @returns what it printed
 * @throws Error whose `stderr` has SST's message
 */
export const runSst = (args: readonly string[], input = ""): string =>
  execFileSync("npx", ["sst", ...args], {
    encoding: "utf8",
    input,
    shell: process.platform === "win32",
    stdio: ["pipe", "pipe", "pipe"],
  });
