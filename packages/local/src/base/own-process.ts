import { type ChildProcess, type SpawnOptions, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { Socket } from "node:net";
import { spawn } from "cross-spawn";

const children = new Set<ChildProcess>();
// Kill the children here, without waiting for the watchdog: other exit handlers may delete the
// children's files.
process.on("exit", () => {
  for (const child of children) killOwn(child);
});

/**
 * Starts a process that ends when this one ends, also by SIGKILL.
 *
 * The child has its own process group. Ctrl-C therefore reaches only this process, which can then
 * stop its children in an order that loses nothing.
 */
export function spawnOwn(
  file: string,
  args: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  // Windows ends a child together with its parent, unless the child is detached.
  if (process.platform === "win32") return spawn(file, args, { ...options, windowsHide: true });
  watchdog ??= startWatchdog();
  const child = spawn(file, args, { ...options, detached: true });
  if (child.pid === undefined) return child;
  children.add(child);
  updateWatchdog();
  child.once("exit", () => {
    children.delete(child);
    updateWatchdog();
  });
  return child;
}

/** Sends SIGKILL to a child of {@link spawnOwn} and to the processes that it started. */
export function killOwn(child: ChildProcess): void {
  try {
    if (child.pid !== undefined && children.has(child)) process.kill(-child.pid, "SIGKILL");
    else child.kill("SIGKILL");
  } catch {
    // The child has just ended.
  }
}

let watchdog: ChildProcess | undefined;

/**
 * A process cannot react to its own SIGKILL, but the kernel closes its pipes. The watchdog reads
 * lists of process groups from such a pipe, and kills those of the last list when the pipe closes.
 */
function startWatchdog(): ChildProcess {
  const script =
    'last=; while read -r line; do last=$line; done; for id in $last; do kill -s KILL -- "-$id"; done';
  const shell = spawn("/bin/sh", ["-c", script], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  // Without a watchdog, the exit handler above still covers every ordinary end.
  shell.on("error", () => {});
  shell.stdin.on("error", () => {});
  shell.unref();
  if (shell.stdin instanceof Socket) shell.stdin.unref();
  return shell;
}

function updateWatchdog(): void {
  watchdog?.stdin?.write(`${[...children].map(({ pid }) => pid).join(" ")}\n`);
}

/** What this platform reports about a running process. Windows reports neither field. */
export interface ProcessFacts {
  readonly commandLine: string;
  /** An opaque start time. It tells apart two processes that had the same id. */
  readonly started: string;
}

/** @returns undefined if the process has ended, even if it is still a zombie */
export function findProcess(pid: number | undefined): ProcessFacts | undefined {
  if (pid === undefined) return undefined;
  try {
    process.kill(pid, 0);
    if (process.platform !== "linux") {
      return { commandLine: readPsColumn(pid, "command"), started: readPsColumn(pid, "lstart") };
    }
    // After the name come the state and, 19 fields later, the start time: see proc_pid_stat(5).
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    if (fields[0] === "Z") return undefined;
    return { commandLine: readFileSync(`/proc/${pid}/cmdline`, "utf8"), started: fields[19] ?? "" };
  } catch {
    return undefined;
  }
}

function readPsColumn(pid: number, column: string): string {
  const env = { ...process.env, LC_ALL: "C", TZ: "UTC" };
  const { stdout } = spawnSync("ps", ["-o", `${column}=`, "-p", String(pid)], { env });
  return String(stdout ?? "").trim();
}
