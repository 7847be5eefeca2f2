import { execFileSync } from "node:child_process";

const TIMEOUT_MILLISECONDS = 120_000;

/**
 * Runs SST's CLI in the current folder.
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
    timeout: TIMEOUT_MILLISECONDS,
  });
