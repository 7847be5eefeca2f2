import { hash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { FunctionCode } from "@todoke/local/base/app";
import { buildVersion } from "@todoke/local/build-version";
import { bundleFunctions } from "@todoke/local/lambda/build";
import type { Bundle } from "@todoke/local/lambda/bundle";
import { root } from "../root.ts";

const cache = join(root, "node_modules/.cache/bundles");
const cacheFile = (module: string) => join(cache, hash("sha256", module));
const read = (file: string) => (existsSync(file) ? readFileSync(file, "utf8") : "");

/** Other modules belong to one test, and may have a new path in each run. */
const isShared = (module: string) =>
  dirname(module) === import.meta.dirname || module.startsWith(join(root, "packages/functions"));

/** Bundles a shared function once for all tests, and again when a source or a dependency changes. */
export const cachedBundler: typeof bundleFunctions = async (functions, outDirectory) => {
  const version = buildVersion(root);
  // The version does not cover the sources of this package.
  const stampOf = ({ sources }: Bundle) => hash("sha256", [version, ...sources.map(read)].join());
  const bundles: Record<string, Bundle> = {};
  const missing: Record<string, FunctionCode> = {};
  for (const [name, one] of Object.entries(functions)) {
    const { bundle, stamp, code, map } = JSON.parse(read(cacheFile(one.module)) || "{}");
    if (bundle && stamp === stampOf(bundle)) {
      const file = join(outDirectory, name, "bundle.mjs");
      write(file, code);
      write(`${file}.map`, map);
      bundles[name] = { ...bundle, file };
    } else missing[name] = one;
  }
  if (Object.keys(missing).length === 0) return bundles;

  const built = await bundleFunctions(missing, outDirectory);
  for (const [name, { module }] of Object.entries(missing)) {
    const bundle = built[name];
    if (!bundle || !isShared(module)) continue;
    const [code, map] = [read(bundle.file), read(`${bundle.file}.map`)];
    write(cacheFile(module), JSON.stringify({ bundle, stamp: stampOf(bundle), code, map }));
  }
  return { ...bundles, ...built };
};

/** Another process never reads a partial file. */
function write(file: string, text: string): void {
  const partial = `${file}.${randomUUID()}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(partial, text);
  renameSync(partial, file);
}
