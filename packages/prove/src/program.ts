// For `npm run prove`: runs SST's CLI and `todoke check` in the app's folder.
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { parseJson } from "@todoke/core/base/json";
import { sayNowAndThen } from "./progress.ts";

export const appFolder = resolve(import.meta.dirname, "..");
export const repository = resolve(appFolder, "../..");

export const SST = join(appFolder, "node_modules/sst/bin/sst.mjs");
export const TODOKE = join(repository, "packages/todoke/src/cli.ts");

export interface Ended {
  readonly succeeded: boolean;
  /** Null after a signal. */
  readonly status: number | null;
  readonly output: string;
}

/**
 * @param signals each gives the program a Ctrl-C. The promise still waits for its end, because SST must
 *   first save which resources it has created
 */
export type RunProgram = (
  file: string,
  args: readonly string[],
  ...signals: readonly AbortSignal[]
) => Promise<Ended>;

/** @param variables the whole environment of each program */
export const createRunner =
  (variables: NodeJS.ProcessEnv): RunProgram =>
  (file, args, ...signals) => {
    const child = spawn(process.execPath, [file, ...args], {
      cwd: appFolder,
      env: { ...variables, NO_COLOR: "1" },
      stdio: ["ignore", "pipe", "pipe"],
      // In a process group of its own, the terminal's Ctrl-C cannot stop a removal.
      detached: true,
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => (output += text));
    const interrupt = () => {
      try {
        if (child.pid) process.kill(-child.pid, "SIGINT");
      } catch {
        // The program has just ended.
      }
    };
    if (signals.some(({ aborted }) => aborted)) interrupt();
    for (const signal of signals) signal.addEventListener("abort", interrupt);
    const timer = setInterval(
      () => sayNowAndThen(takeLastLines(output, 1).slice(0, 100) || "Still running"),
      1_000,
    );
    return new Promise((done) => {
      child.once("error", (error) => (output += String(error)));
      child.once("close", (status) => {
        clearInterval(timer);
        for (const signal of signals) signal.removeEventListener("abort", interrupt);
        done({ succeeded: status === 0, status, output });
      });
    });
  };

export const takeLastLines = (output: string, count: number): string =>
  stripVTControlCharacters(output)
    .split("\n")
    .filter((line) => line.trim() !== "")
    .slice(-count)
    .join("\n");

/** The JSON object that a program has printed among other lines. Undefined if there is none. */
export const extractJson = (output: string): unknown =>
  parseJson(output.slice(output.indexOf("{"), output.lastIndexOf("}") + 1));

export const ERROR_LINES = 30;

/** Call it before SST's next command, which overwrites the log. */
export function describeFailure(command: string, { output }: Ended): string {
  // SST may print only "Unexpected error occurred".
  const log = join(appFolder, ".sst/log/sst.log");
  const lines = existsSync(log) ? readFileSync(log, "utf8").match(/level=ERROR .{0,500}/g) : null;
  const logged = lines?.slice(-3).join("\n") ?? "";
  return `${command} has failed:\n${takeLastLines(`${output}\n${logged}`, ERROR_LINES)}`;
}
