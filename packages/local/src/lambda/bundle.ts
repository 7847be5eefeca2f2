import { join, relative, resolve } from "node:path";
import { version } from "@todoke/core/base/version";
import { build, type Plugin } from "esbuild";

export interface BundleOptions {
  /** The module that exports the handler. */
  readonly entry: string;
  /** Where `bundle.mjs` is written; one directory per function. */
  readonly outDirectory: string;
  /** The lab replaces sources with these. A deployed bundle has none. */
  readonly plugins?: readonly Plugin[];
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
  { outDirectory, plugins = [], sourceMaps = false }: Omit<BundleOptions, "entry">,
): Promise<Readonly<Record<Name, Bundle>>> {
  const names = Object.keys(entries) as Name[]; // The keys of `entries`.
  const root = process.cwd();
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: names.map((name) => ({ in: resolve(entries[name]), out: join(name, "bundle") })),
    outdir: resolve(outDirectory),
    outExtension: { ".js": ".mjs" },
    bundle: true,
    platform: "node",
    format: "esm",
    target: "es2024",
    mainFields: ["module", "main"],
    external: ["sharp", "pg-native"],
    define: { TODOKE_VERSION: JSON.stringify(version) },
    minify: true,
    keepNames: true,
    metafile: true,
    sourcemap: sourceMaps,
    sourcesContent: false,
    plugins: [...plugins],
    banner: { js: commonJsBindings },
    logLevel: "silent",
  });
  const bundles = names.map((name) => {
    const file = resolve(outDirectory, name, "bundle.mjs");
    const { bytes = 0, inputs = {} } = metafile.outputs[relative(root, file)] ?? {};
    const totals: Record<string, number> = {};
    const sources = Object.keys(inputs).filter((path) => !path.includes("node_modules/"));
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
    };
    return [name, bundle] as const;
  });
  // One for each name.
  return Object.fromEntries(bundles) as Record<Name, Bundle>;
}
