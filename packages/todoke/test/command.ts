// `todoke start` of the packed file, in an app's folder.
import { once } from "node:events";
import { join } from "node:path";
import { spawnOwn } from "@todoke/local/base/own-process";
import { findFreePort } from "@todoke/testing/free-port";
import { expect, vi } from "vitest";

export function todoke(app: string, words: string) {
  const { DATABASE_URL, ...env } = process.env;
  const args = [join(app, "node_modules/todoke/cli.js"), ...words.split(" ")];
  const child = spawnOwn(process.execPath, args, { cwd: app, env });
  const seen = { stdout: "", output: "" };
  child.stdout?.on("data", (chunk) => {
    seen.stdout += chunk;
  });
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on("data", (chunk) => {
      seen.output += chunk;
    });
  }
  const ended = once(child, "close").then(([status]) => ({ status, ...seen }));
  return { child, ended, output: () => seen.output };
}

export type Running = Awaited<ReturnType<typeof startTodoke>>;

/** Resolves when it is running. */
export async function startTodoke(app: string, words = "--fresh") {
  const port = await findFreePort();
  const { child, ended, output } = todoke(app, `start ${words} --port ${port}`);
  const prints = (pattern: RegExp) => vi.waitFor(() => expect(output()).toMatch(pattern), 100_000);
  await prints(/is running[^$]*State /);
  return {
    port,
    output,
    prints,
    urlOf: (route: string) => new RegExp(`Route +(\\S+) +${route}\n`).exec(output())?.[1] ?? "",
    stop() {
      child.kill("SIGTERM");
      return ended;
    },
  };
}
