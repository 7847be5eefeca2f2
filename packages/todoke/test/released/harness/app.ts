// A temporary copy of a release's app, with today's package.
import "./matchers.ts";
import type { ChildProcess } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { cpSync, globSync, mkdirSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { killOwn, spawnOwn } from "@todoke/local/base/own-process";
import { afterAll, beforeAll, expect } from "vitest";
import { frozenPath, type Json } from "./frozen.ts";
import { installLibraries } from "./libraries.ts";

export interface RunOptions {
  readonly env?: NodeJS.ProcessEnv;
  readonly input?: string;
}

export interface Ended {
  readonly status: number | string;
  readonly stdout: string;
  readonly stderr: string;
}

/** Expects this exit status. @returns the standard output */
export function expectStatus(wanted: number, { status, stdout, stderr }: Ended): string {
  expect(status, `${stderr}${stdout}`.trim().slice(-2_000)).toBe(wanted);
  return stdout;
}

/** The summary in the output of `todoke start --once --json`. */
export const summaryOf = (stdout: string): Json =>
  JSON.parse(stdout.trim().split("\n").at(-1) ?? "");

/** The app must not see the user's account or database, or that Vitest runs it. */
const HIDDEN = /^(AWS_|SST_|npm_|NODE_OPTIONS|NODE_ENV|DATABASE_URL|PG|VITEST|TEST$)/;

export type App = ReturnType<typeof useFolder>;

/** Installs the app before the tests of a file, and removes it after them. */
export function useApp(release: string): App {
  const app = useFolder(release);
  beforeAll(async () => {
    await installLibraries(app.folder, release);
    cpSync(frozenPath(release, "app"), app.folder, { recursive: true });
  });
  return app;
}

/** The same with an empty folder, for data that this repository's example app has stored. */
export function useFolder(release: string) {
  const folder = join(realpathSync(tmpdir()), `todoke-released-${randomUUID()}`);
  const children: ChildProcess[] = [];
  const variables: NodeJS.ProcessEnv = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !HIDDEN.test(name))),
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
  };
  beforeAll(() => mkdirSync(folder));
  afterAll(() => {
    for (const child of children) killOwn(child);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  function spawn(file: string, args: readonly string[], { env, input }: RunOptions = {}) {
    const child = spawnOwn(file, args, { cwd: folder, env: { ...variables, ...env } });
    children.push(child);
    child.stdin?.end(input);
    const seen = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name]?.setEncoding("utf8").on("data", (text) => {
        seen[name] += text;
      });
    }
    const ended = once(child, "close").then(
      ([code, signal]): Ended => ({ status: code ?? signal, ...seen }),
    );
    return { child, ended, printed: () => `${seen.stdout}\n${seen.stderr}` };
  }
  const path = (...names: string[]) => join(folder, ...names);
  const read = (...names: string[]) => readFileSync(path(...names), "utf8");
  const bin = path("node_modules/.bin/todoke");
  const packageText = (pattern: string) =>
    globSync(`node_modules/todoke/${pattern}`, { cwd: folder })
      .map((file) => read(file))
      .join("\n");

  return {
    release,
    folder,
    bin,
    path,
    read,
    spawn,
    packageText,
    node: (args: readonly string[], options?: RunOptions) =>
      spawn(process.execPath, args, options).ended,
    todoke: (args: readonly string[], options?: RunOptions) => spawn(bin, args, options).ended,
    /** For each command that starts later. */
    setSecret(name: string, value: string) {
      variables[`SST_SECRET_${name}`] = value;
    },
    installedVersion: (): string => JSON.parse(packageText("package.json")).version,
    /** Each word with an underscore in the package's code and manual. */
    packageCodes: () =>
      [...new Set(packageText("**/*.{js,mjs,md}").match(/\w+/g))].filter((word) =>
        word.includes("_"),
      ),
  };
}
