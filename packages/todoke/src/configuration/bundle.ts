// Bundles `sst.config.ts`, and finds the app's source lines in the errors of that bundle.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { basename, join } from "node:path";
import { asObject } from "@todoke/core/base/object";
import { sourceLocation } from "@todoke/core/diagnostics/source-location";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { commonJsBindings } from "@todoke/local/lambda/bundle";
import { build, type Plugin } from "esbuild";
import type { Locator } from "./declarations.ts";
import { Undeployable } from "./undeployable.ts";

export const FILE = "sst.config.ts";

/**
 * The name of the global function from which the bundle gets the stand-ins for `todoke/sst` and
 * `@pulumi/…`.
 */
export const MODULES_GLOBAL = "$todokeModules";

/** Replaces the modules that would call AWS. */
const standIn: Plugin = {
  name: "stand-in",
  setup(build) {
    build.onResolve({ filter: /^(todoke\/sst|@pulumi\/.+)$/ }, ({ path }) => ({
      path,
      namespace: "stand-in",
    }));
    build.onLoad({ filter: /./, namespace: "stand-in" }, ({ path }) => ({
      contents: `module.exports = ${MODULES_GLOBAL}(${JSON.stringify(path)});`,
    }));
  },
};

export type Bundle = Awaited<ReturnType<typeof bundleConfiguration>>;

/** @throws Undeployable for a syntax error, and UsageError for any other failure */
export async function bundleConfiguration(root: string) {
  const scratch = join(root, ".todoke");
  mkdirSync(scratch, { recursive: true });
  writeFileSync(join(scratch, ".gitignore"), "*\n");
  // Several components of one app may start at the same time.
  const file = join(scratch, `sst.config.${process.pid}.mjs`);
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [FILE],
    outfile: file,
    write: false,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "es2024",
    banner: { js: commonJsBindings },
    sourcemap: "external",
    sourcesContent: false,
    metafile: true,
    logLevel: "silent",
    plugins: [standIn],
  }).catch(async (error: unknown) => {
    const message = `${FILE} cannot be bundled. ${messageOf(error)}`;
    throw (await hasSyntaxError(error, root)) ? new Undeployable(message) : new UsageError(message);
  });
  const findOutput = (ending: string) =>
    outputFiles.find(({ path }) => path.endsWith(ending))?.text;
  writeFileSync(file, findOutput(".mjs") ?? "");

  const source = readFileSync(join(root, FILE), "utf8");
  const warnings = (metafile.inputs[FILE]?.imports ?? []).flatMap(
    ({ kind, path, original = path }) => {
      const index = source.search(
        new RegExp(`(from|import)\\s*["']${RegExp.escape(original)}["']`),
      );
      // esbuild also lists an import of types, as external, although it removes that.
      const isKept = findOutput(".mjs")?.includes(`"${original}"`) || path in metafile.inputs;
      if (kind !== "import-statement" || index < 0 || !isKept) return [];
      const line = source.slice(0, index).split("\n").length;
      return `Warning: SST refuses a top-level import, so a deploy fails. Use await import("${original}") inside run() (at ${FILE}:${line})`;
    },
  );

  const sources = Object.keys(metafile.inputs)
    .filter((path) => !/node_modules\/|^stand-in:/.test(path))
    .map((path) => join(root, path));
  return { file, sources, warnings, locator: createLocator(file, findOutput(".map") ?? "") };
}

/** In JavaScript, the import of a name that a file does not export is a syntax error too. */
const MISSING_EXPORT = /^No matching export in "(?![^"]*node_modules\/)/;

/**
 * esbuild's errors have no kind, and some do not happen in a deploy: an imported file may be missing
 * only here, because git ignores it. So this parses each failed file alone, without its imports.
 * Libraries are left out, because SST does not bundle all of them.
 */
async function hasSyntaxError(failure: unknown, root: string): Promise<boolean> {
  const errors = [asObject(failure).errors].flat().flatMap((error) => {
    const { text, location } = asObject(error);
    const { file } = asObject(location);
    return typeof file === "string" && !file.includes("node_modules/") ? { file, text } : [];
  });
  if (errors.some(({ text }) => MISSING_EXPORT.test(String(text)))) return true;
  const parse = (file: string) =>
    build({
      absWorkingDir: root,
      entryPoints: [join(root, file)],
      write: false,
      logLevel: "silent",
    });
  const results = await Promise.allSettled(errors.map(({ file }) => parse(file)));
  return results.some(({ status }) => status === "rejected");
}

function createLocator(file: string, sourceMap: string): Locator {
  let map: SourceMap | undefined;
  const search = (at: unknown, maxFrames: number) => {
    if (!(at instanceof Error)) return undefined;
    map ??= new SourceMap(JSON.parse(sourceMap));
    // Only the frames of the configuration, by a path without the query and without links.
    const frames = [...(at.stack ?? "").matchAll(/(sst\.config\.\d+\.mjs)\?[\w-]+(:\d+:\d+)/g)];
    const stack = frames
      .slice(0, maxFrames)
      .map(([, name, position]) => `    at ${name}${position}`)
      .join("\n");
    return sourceLocation(Object.assign(new Error(), { stack }), new Map([[basename(file), map]]));
  };
  return { findAppLine: (at) => search(at, Infinity), findThrowingLine: (at) => search(at, 1) };
}
