import { createHash } from "node:crypto";
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { createRequire } from "node:module";
import { constants, setPriority } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { spawnOwn } from "@todoke/local/base/own-process";

const root = resolve(import.meta.dirname, "../../..");
const dashboard = join(root, "packages/dashboard");

const SOURCES = [
  "packages/dashboard/{index.html,package.json,vite.config.ts}",
  "packages/dashboard/{src,public}/**/*",
  "packages/i18n/{package.json,src/**/*}",
  "packages/operations/src/contract/causes.ts",
  "pnpm-lock.yaml",
];

/** @returns the absolute path of every file that affects the built page */
export function listPageSources(): string[] {
  return SOURCES.flatMap((pattern) => globSync(pattern, { cwd: root, withFileTypes: true }))
    .filter((entry) => entry.isFile() && !/\.test\.tsx?$/.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
}

/**
 * Builds the page with Vite, unless a build of the same sources is cached. Vite runs at low
 * priority, so that it does not delay the first events.
 *
 * @param cache where builds are kept, by the hash of their sources
 * @returns the folder with `index.html`
 * @throws Error with Vite's output
 */
export async function buildPage(cache: string): Promise<string> {
  const hash = createHash("sha256");
  for (const file of listPageSources()) {
    hash.update(`\n${relative(root, file)}\n`).update(readFileSync(file));
  }
  const built = join(cache, hash.digest("hex").slice(0, 16));
  if (existsSync(built)) return built;
  // Renamed when complete, so that a killed run leaves no partial build.
  const partial = `${built}.${process.pid}`;
  mkdirSync(cache, { recursive: true });
  try {
    await runVite(partial);
    // Another run may have finished the same build, and may be serving it.
    if (existsSync(built)) return built;
    // Names with a dot are builds in progress.
    for (const old of readdirSync(cache).filter((name) => !name.includes("."))) {
      rmSync(join(cache, old), { recursive: true, force: true });
    }
    renameSync(partial, built);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return built;
}

async function runVite(outDirectory: string): Promise<void> {
  const vite = createRequire(join(dashboard, "package.json")).resolve("vite/package.json");
  const args = [join(dirname(vite), "bin/vite.js"), "build", "--outDir", outDirectory];
  const child = spawnOwn(process.execPath, args, {
    cwd: dashboard,
    env: { ...process.env, NODE_ENV: "production", NO_COLOR: "1" },
    stdio: ["ignore", "pipe", "pipe"],
  });
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8").on("data", (text: string) => {
      output = `${output}${text}`.slice(-8_000);
    });
  }
  const status = await new Promise((ended) => child.once("close", ended));
  if (status !== 0) throw new Error(output.trim() || `vite build ended with status ${status}`);
}
