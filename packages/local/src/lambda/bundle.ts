import { existsSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { version } from "@todoke/core/base/version";
import { type BuildOptions, build, type Metafile, type Plugin } from "esbuild";
import type { NodeSettings } from "../base/app.ts";

export interface BundleOptions {
  /** The module that exports the handler. */
  readonly entry: string;
  /** Where `bundle.mjs` is written; one directory per function. */
  readonly outDirectory: string;
  /** The lab replaces sources with these. A deployed bundle has none. */
  readonly plugins?: readonly Plugin[];
  readonly nodejs?: NodeSettings | undefined;
  /** Writes `bundle.mjs.map`, from which errors get the file and line. @default false */
  readonly sourceMaps?: boolean;
}

export interface Bundle {
  readonly file: string;
  /** What a cold start has to read. */
  readonly bytes: number;
  /** Bytes that each package put into the bundle, largest first. */
  readonly inputs: Readonly<Record<string, number>>;
  /** The source files outside of `node_modules`. */
  readonly sources: readonly string[];
  /** The folder of each installed package that it imports and does not contain, by name. */
  readonly externals: Readonly<Record<string, string>>;
  /** All files that its build has written. */
  readonly outputs: readonly string[];
}

/**
 * CommonJS dependencies, the AWS SDK's among them, call `require` and read `__dirname`, which an
 * ES module does not have. SST gives every bundle the same three names.
 */
export const commonJsBindings = [
  'import { createRequire as bundleCreateRequire } from "module";',
  'import { fileURLToPath as bundleFileUrlToPath, URL as BundleUrl } from "url";',
  "const require = bundleCreateRequire(import.meta.url);",
  "const __filename = bundleFileUrlToPath(import.meta.url);",
  'const __dirname = bundleFileUrlToPath(new BundleUrl(".", import.meta.url));',
].join("\n");

/**
 * Bundles a handler with the esbuild options that SST v4 uses for a deploy. A dependency that
 * breaks only when it is bundled therefore breaks locally too.
 *
 * esbuild's process keeps running, with about 300 MB, until its `stop()` is called.
 *
 * @throws esbuild's `BuildFailure` if the entry or one of its imports does not resolve
 * @see https://github.com/sst/sst/blob/dev/pkg/runtime/node/build.go
 * @see https://sst.dev/docs/component/aws/function#nodejs
 */
export async function bundleHandler({ entry, ...options }: BundleOptions): Promise<Bundle> {
  return (await bundleHandlers({ ".": entry }, options))["."];
}

/** Bundles each handler into a folder of its name. One build takes half the time of separate ones. */
export async function bundleHandlers<Name extends string>(
  entries: Readonly<Record<Name, string>>,
  { outDirectory, plugins = [], nodejs = {}, sourceMaps = false }: Omit<BundleOptions, "entry">,
): Promise<Readonly<Record<Name, Bundle>>> {
  const names = Object.keys(entries) as Name[]; // The keys of `entries`.
  const root = process.cwd();
  const { extension, ...settings } = await loadBuildSettings(nodejs);
  const { metafile } = await build({
    ...settings,
    absWorkingDir: root,
    entryPoints: names.map((name) => ({ in: resolve(entries[name]), out: join(name, "bundle") })),
    outdir: resolve(outDirectory),
    outExtension: { ".js": extension },
    bundle: true,
    platform: "node",
    target: "es2024",
    minify: true,
    keepNames: true,
    metafile: true,
    sourcemap: sourceMaps,
    sourcesContent: false,
    plugins: [...plugins, ...(settings.plugins ?? [])],
    logLevel: "silent",
  });
  const bundles = names.map((name) => {
    const file = resolve(outDirectory, name, `bundle${extension}`);
    const output = metafile.outputs[relative(root, file).replaceAll("\\", "/")];
    const { bytes = 0, inputs = {}, entryPoint = "" } = output ?? {};
    const importedFiles = listImportedFiles(entryPoint, metafile);
    const totals: Record<string, number> = {};
    const sources = importedFiles.filter(
      (path) => !path.includes("node_modules/") && existsSync(path),
    );
    for (const [path, { bytesInOutput }] of Object.entries(inputs)) {
      // The last `node_modules` counts: pnpm's store nests one inside the other.
      const installed = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1];
      const owner = installed ?? path.split("/").slice(0, 2).join("/");
      totals[owner] = (totals[owner] ?? 0) + bytesInOutput;
    }
    const sorted = Object.entries(totals).sort(([, left], [, right]) => right - left);
    const bundle: Bundle = {
      file,
      bytes,
      inputs: Object.fromEntries(sorted),
      sources: sources.map((path) => resolve(root, path)),
      externals: findExternalPackages(importedFiles, metafile),
      outputs: Object.keys(metafile.outputs).map((path) => resolve(root, path)),
    };
    return [name, bundle] as const;
  });
  // One for each name.
  return Object.fromEntries(bundles) as Record<Name, Bundle>;
}

/**
 * Ignores the app's settings for minifying, source maps, splitting and the target, because they
 * change no result.
 */
async function loadBuildSettings(
  nodejs: NodeSettings,
): Promise<BuildOptions & { extension: string }> {
  const { loader = {}, install = [], banner, format = "esm", plugins, esbuild = {} } = nodejs;
  const isEsm = format !== "cjs";
  // Lambda's runtime has the AWS SDK. Here it is bundled, which also starts faster.
  const external = (esbuild.external ?? []).filter((name) => !name.startsWith("@aws-sdk"));
  return {
    extension: isEsm ? ".mjs" : ".cjs",
    format: isEsm ? "esm" : "cjs",
    mainFields: isEsm ? ["module", "main"] : ["main"],
    ...esbuild,
    loader,
    external: ["sharp", "pg-native", ...install, ...external],
    define: { TODOKE_VERSION: JSON.stringify(version), ...esbuild.define },
    banner: {
      js: [isEsm && commonJsBindings, banner, esbuild.banner?.js].filter(Boolean).join("\n"),
    },
    plugins: plugins ? (await import(pathToFileURL(plugins).href)).default : [],
  };
}

/** An output does not list a file whose constants were all inlined, so this follows the imports. */
function listImportedFiles(entryPoint: string, { inputs }: Metafile): string[] {
  const files = new Set([entryPoint]);
  for (const file of files) {
    for (const { path, external } of inputs[file]?.imports ?? []) if (!external) files.add(path);
  }
  return [...files];
}

/**
 * Looks each package up from the file that imports it, as Node does. With pnpm, a package can be
 * found only from there.
 */
function findExternalPackages(
  files: readonly string[],
  { inputs }: Metafile,
): Record<string, string> {
  const externals: Record<string, string> = {};
  for (const file of files) {
    for (const { path, external } of inputs[file]?.imports ?? []) {
      const name = external && !isBuiltin(path) && /^(@[^/]+\/)?\w[^/:]*(?=\/|$)/.exec(path)?.[0];
      const folder = name && (externals[name] ?? findPackage(name, dirname(resolve(file))));
      if (name && folder) externals[name] = folder;
    }
  }
  return externals;
}

function findPackage(name: string, from: string): string | undefined {
  const folder = join(from, "node_modules", name);
  if (existsSync(folder)) return realpathSync(folder);
  return dirname(from) === from ? undefined : findPackage(name, dirname(from));
}
