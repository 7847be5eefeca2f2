// Builds the folders of the app's functions: a bundle, the packages that it leaves out, and `copyFiles`.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { stop as stopBundler } from "esbuild";
import type { FunctionCode } from "../base/app.ts";
import { type Bundle, bundleHandlers } from "./bundle.ts";

/** By function name: `consumer`, `sweeper`, `subscriber-Stock`. */
export type Bundles = Readonly<Record<string, Bundle>>;

let lastBuild: Promise<unknown> = Promise.resolve();

/** @throws esbuild's `BuildFailure`. The folders are then unchanged. */
export function bundleFunctions(
  functions: Readonly<Record<string, FunctionCode>>,
  outDirectory: string,
): Promise<Bundles> {
  // Builds run one at a time: each stops esbuild's process when it ends, which would break a build
  // that still runs.
  const built = lastBuild.then(() => build(functions, outDirectory).finally(stopBundler));
  lastBuild = built.catch(() => undefined);
  return built;
}

async function build(
  functions: Readonly<Record<string, FunctionCode>>,
  outDirectory: string,
): Promise<Bundles> {
  const bundles: Record<string, Bundle> = {};
  const groups = Map.groupBy(Object.entries(functions), ([, code]) => JSON.stringify(code.nodejs));
  for (const group of groups.values()) {
    const entries = Object.fromEntries(group.map(([name, { module }]) => [name, module]));
    const nodejs = group[0]?.[1].nodejs;
    Object.assign(
      bundles,
      await bundleHandlers(entries, { outDirectory, nodejs, sourceMaps: true }),
    );
  }
  const complete = Object.entries(bundles).map(([name, bundle]) => {
    rebaseSourceMap(`${bundle.file}.map`);
    const copied = fillFolder(bundle, functions[name]?.copyFiles ?? []);
    return [name, { ...bundle, sources: [...bundle.sources, ...copied] }];
  });
  return Object.fromEntries(complete);
}

/** Makes errors name files from the current folder, wherever the state folder is. */
function rebaseSourceMap(file: string): void {
  const map: { sources: string[] } = JSON.parse(readFileSync(file, "utf8"));
  const sources = map.sources.map((source) => relative(".", resolve(dirname(file), source)));
  writeFileSync(file, JSON.stringify({ ...map, sources }));
}

/** @returns the files and folders that were copied */
function fillFolder(bundle: Bundle, copyFiles: NonNullable<FunctionCode["copyFiles"]>): string[] {
  const folder = dirname(bundle.file);
  // A file that is no longer copied must be missing here, as it would be on AWS.
  const written = new Set(bundle.outputs.map((file) => basename(file)));
  for (const name of readdirSync(folder).filter((entry) => !written.has(entry)))
    rmSync(join(folder, name), { recursive: true });

  const present = copyFiles.filter(({ from }) => existsSync(from));
  for (const { from, to } of present)
    cpSync(from, join(folder, to), { recursive: true, dereference: true });
  // Link the packages after the copies. Otherwise a copy could be written through a link into the
  // app's own packages.
  for (const [name, installed] of Object.entries(bundle.externals)) {
    const link = join(folder, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    if (existsSync(link)) cpSync(installed, link, { recursive: true, force: false });
    else symlinkSync(installed, link, "junction");
  }
  return copyFiles.flatMap(({ from }) =>
    statSync(from, { throwIfNoEntry: false })?.isDirectory()
      ? [from, ...readdirSync(from, { recursive: true }).map((name) => join(from, String(name)))]
      : from,
  );
}
