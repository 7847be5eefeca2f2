import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { createScratchDirectory } from "@todoke/testing/dynamodb-engines";
import { root } from "@todoke/testing/root";
import { onTestFinished } from "vitest";
import { spawnOwn } from "../../src/base/own-process.ts";

/** A command in its own process group, as if run in a terminal. */
export type Command = ReturnType<typeof launch>;

/** @param words e.g. `start --once` */
export function npm(words: string, state: string, env?: NodeJS.ProcessEnv): Command {
  const [script = "", ...args] = words.split(" ");
  return launch("npm", ["run", "--silent", script, "--", ...args, "--state", state], state, env);
}

/** Runs the example as `npm start` does, but without npm and `infra/`, with cached bundles, and without building the page. */
export function start(flags: string, state: string, env?: NodeJS.ProcessEnv): Command {
  const program = join(import.meta.dirname, "start.ts");
  const args = [program, ...flags.split(" ").filter(Boolean), "--state", state];
  return launch(process.execPath, args, state, env);
}

function launch(program: string, words: string[], state: string, env?: NodeJS.ProcessEnv) {
  const child = spawnOwn(program, words, {
    cwd: resolve(root),
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output += text;
    });
  }
  const status = new Promise<number | null>((done) => child.once("exit", done));
  const interrupt = () => {
    if (child.pid === undefined) return;
    // Windows has no process groups that a signal could reach.
    if (process.platform === "win32") {
      if (child.exitCode === null) spawnSync("taskkill", ["/pid", `${child.pid}`, "/t", "/f"]);
      return;
    }
    try {
      process.kill(-child.pid, "SIGINT");
    } catch {
      // All have ended already.
    }
  };
  onTestFinished(interrupt);
  return {
    /** Both streams, so far. */
    output: () => output,
    /** Sends a signal to the first process alone, as `kill` does. */
    kill: (signal: NodeJS.Signals) => void child.kill(signal),
    /** Sends SIGINT to the process group, as Ctrl-C does. */
    interrupt,
    /** Stops reading, as `head` does. */
    closePipe: () => {
      child.stdout?.destroy();
      child.stderr?.destroy();
    },
    /** Its exit status. */
    status,
    /** Resolves with the exit status when all processes of the system have ended too. */
    async ended() {
      const code = await status;
      while (processesIn(state).length > 0) await new Promise((turn) => setTimeout(turn, 50));
      return code;
    },
  };
}

/** Every process of a local system has the state folder on its command line. */
function processesIn(state: string): readonly string[] {
  // `taskkill` has ended them.
  if (process.platform === "win32") return [];
  if (process.platform !== "linux") {
    const { stdout } = spawnSync("ps", ["-Aww", "-o", "command="], { encoding: "utf8" });
    return stdout.split("\n").filter((line) => line.includes(state));
  }
  return readdirSync("/proc").filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(state);
    } catch {
      return false;
    }
  });
}

/** An empty folder that is removed after the test. */
export async function testDirectory(): Promise<string> {
  const { path, remove } = await createScratchDirectory();
  onTestFinished(remove);
  return path;
}

export const stateDirectory = async (): Promise<string> => join(await testDirectory(), "state");
