// `sst dev` listens on all interfaces. So it runs in a network namespace that has only loopback,
// together with everything that it talks to. A test controls that stage through an IPC channel.
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { killOwn, spawnOwn } from "@todoke/local/base/own-process";
import type { Answer, Commands } from "./dev-stage.ts";

/**
 * The arguments of `unshare`, before a command. That command is the first process of its own PID
 * namespace. When it ends, the kernel kills all others there, also the workers that SST has detached.
 */
const ISOLATED = [
  ...["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"],
  ...["sh", "-c", 'PATH="$PATH:/usr/sbin:/sbin" ip link set lo up && exec "$@"', "sh"],
];

/** @returns why this machine cannot run a stage of `sst dev`, if it cannot */
export function whyNoDevStage(): string | undefined {
  if (process.platform !== "linux" || process.arch !== "x64") {
    return "SST's stub runs only on Linux for x64";
  }
  const { status, stderr, error } = spawnSync("unshare", [...ISOLATED, "true"]);
  if (status === 0) return undefined;
  return `sst dev must not reach the network, which takes unshare, ip and user namespaces (${error?.message ?? String(stderr).trim()})`;
}

export interface DevStage {
  /** Runs a command of `dev-stage.ts`. */
  run<Name extends keyof Commands>(
    name: Name,
    ...args: Parameters<Commands[Name]>
  ): Promise<Awaited<ReturnType<Commands[Name]>>>;
  /** Ends every process of the stage. */
  close(): Promise<void>;
}

/** @param app an installed app. The stage cannot download anything. */
export function openDevStage(app: string, component: string): DevStage {
  const program = [process.execPath, join(import.meta.dirname, "dev-stage.ts"), app, component];
  const child = spawnOwn("unshare", [...ISOLATED, ...program], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    // The stage is killed, so it cannot remove its temporary files.
    env: { ...process.env, TMPDIR: join(app, ".tmp") },
  });
  const ended = once(child, "exit");
  const calls: PromiseWithResolvers<unknown>[] = [];
  child.on("message", ({ id, value, error }: Answer) =>
    error === undefined ? calls[id]?.resolve(value) : calls[id]?.reject(new Error(error)),
  );
  return {
    run(name, ...args) {
      const call = Promise.withResolvers<unknown>();
      // Sending fails if the stage has ended, which the race reports.
      child.send({ id: calls.push(call) - 1, name, args }, () => {});
      const failure = ended.then(() => Promise.reject(new Error("The stage has ended")));
      // The stage answers with the result of that command.
      return Promise.race([call.promise, failure]) as never;
    },
    async close() {
      killOwn(child);
      await ended;
    },
  };
}
