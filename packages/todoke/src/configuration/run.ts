// Runs `sst.config.ts` without AWS, and explains why it fails.
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { asObject } from "@todoke/core/base/object";
import { sourceLocation } from "@todoke/core/diagnostics/source-location";
import type { AppSettings } from "@todoke/local/base/app";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { print } from "@todoke/local/commands/terminal";
import { commonJsBindings } from "@todoke/local/lambda/bundle";
import { build, type Plugin } from "esbuild";
import { createDeclarations, type Declarations } from "./declarations.ts";
import { createGlobals } from "./globals.ts";
import { APPLY_MILLISECONDS } from "./outputs.ts";
import { isEnvFile, listEnvFiles } from "./secrets.ts";
import { countAwaitedCalls } from "./stand-ins.ts";

export interface Configuration {
  /** The app's folder. */
  readonly root: string;
  readonly stage: string;
  readonly app: AppSettings;
  /** The source files of the configuration, and the `.env` files that are read if they exist. */
  readonly files: readonly string[];
  readonly declarations: Declarations;
}

const FILE = "sst.config.ts";
const STILL_RUNNING = `${FILE} has not finished yet. It cannot await a callback of apply here, because those run later.`;

/**
 * Runs `sst.config.ts` with stand-ins for SST's globals: objects that note what is declared, and
 * create nothing. These globals stay defined afterwards.
 *
 * @throws UsageError
 */
export async function runConfiguration(root: string, stage: string): Promise<Configuration> {
  if (!existsSync(join(root, FILE)))
    throw new UsageError(`There is no ${FILE} in ${root}. Run this in your app's folder.`);
  const bundle = await bundleConfiguration(root).catch((error: unknown) => {
    throw new UsageError(`${FILE} cannot be bundled. ${messageOf(error)}`);
  });
  // A variable that is already set is kept, so the first file wins.
  for (const file of listEnvFiles(root, stage).filter(isEnvFile)) process.loadEnvFile(file);
  const slowTimer = setTimeout(print, APPLY_MILLISECONDS, STILL_RUNNING);
  return runBundle(bundle, root, stage, new Map()).finally(() => {
    clearTimeout(slowTimer);
    rmSync(bundle.file);
  });
}

/**
 * Runs `work` with `folder` as the current directory, because `sst.config.ts` may read files by
 * their path from the app's folder.
 */
export async function runInFolder<Result>(
  folder: string,
  work: () => Promise<Result>,
): Promise<Result> {
  const before = process.cwd();
  process.chdir(folder);
  return work().finally(() => process.chdir(before));
}

/**
 * The name of the global function from which the bundle gets the stand-ins for `todoke/sst` and
 * `@pulumi/…`.
 */
const MODULES_GLOBAL = "$todokeModules";

/**
 * Runs `app()` and `run()` of the bundled configuration. SST gives each provider a global, whose
 * name only SST knows. So if the configuration fails on a global that is not defined, it runs again
 * with a stand-in for that name.
 *
 * @param undefinedNames the globals that were not defined in earlier runs, each with its error
 */
async function runBundle(
  bundle: Bundle,
  root: string,
  stage: string,
  undefinedNames: ReadonlyMap<string, unknown>,
): Promise<Configuration> {
  const declarations = createDeclarations(bundle.locate);
  for (const warning of bundle.warnings) declarations.warnings.add(warning);
  const { variables, moduleOf, providerOf } = createGlobals(declarations, root);
  const provide = (name: string) => Object.assign(globalThis, { [name]: providerOf(name) });
  Object.assign(globalThis, variables, { [MODULES_GLOBAL]: moduleOf });
  for (const name of undefinedNames.keys()) provide(name);
  const awaitedBefore = countAwaitedCalls();
  try {
    const { default: config } = await import(`${pathToFileURL(bundle.file)}?${randomUUID()}`);
    const app: AppSettings = await config.app({ stage });
    Object.assign(globalThis, { $app: { protect: false, removal: "remove", ...app, stage } });
    const providers = readProviderNames(app, root);
    for (const name of providers) if (!(name in globalThis)) provide(name);
    for (const [name, error] of undefinedNames) {
      if (providers.some((provider) => provider.includes(name.toLowerCase()))) continue;
      declarations.warn(
        `${name} is not defined, and is no provider in app(). A deploy fails`,
        error,
      );
    }
    await config.run();
    const files = [...bundle.sources, ...listEnvFiles(root, stage)];
    return { root, stage, app, files, declarations };
  } catch (error) {
    // The missing global may be a provider's. Learn its name from the error, and run again.
    const name = /^(\S+) is not defined$/.exec(String(asObject(error).message))?.[1];
    if (error instanceof ReferenceError && name && !undefinedNames.has(name))
      return runBundle(bundle, root, stage, new Map([...undefinedNames, [name, error]]));
    const cause =
      error instanceof UsageError
        ? error.message
        : declarations.located(`${FILE} has failed: ${error}`, error) +
          chooseAdvice(error, stage, countAwaitedCalls() > awaitedBefore);
    throw new UsageError([...declarations.warnings, cause].join("\n"));
  }
}

/**
 * The providers' names in lower case, without punctuation. The name of a provider's global is such
 * a name, or a part of it.
 */
function readProviderNames({ providers = {} }: AppSettings, root: string): string[] {
  const names = Object.keys(providers).map((name) => name.replace(/^@pulumi\w*\//, ""));
  const lock = join(root, ".sst/provider-lock.json");
  const installed = existsSync(lock) ? readFileSync(lock, "utf8") : "";
  const aliases = [...installed.matchAll(/"alias":\s*"(\w+)"/g)].map(([, alias = ""]) => alias);
  return [...names, ...aliases].map((name) => name.replace(/\W/g, "").toLowerCase());
}

/**
 * @param hasAskedAws the configuration has awaited a call to AWS, and has got a stand-in as the
 * result
 */
function chooseAdvice(error: unknown, stage: string, hasAskedAws: boolean): string {
  if (error instanceof TypeError && /Todoke\d* is not a constructor/.test(error.message))
    return '\nThe component is in "todoke/sst": const { Todoke } = await import("todoke/sst");';
  const { name, $metadata } = asObject(error);
  const mayNeedAws = hasAskedAws || $metadata !== undefined || name === "CredentialsProviderError";
  return mayNeedAws
    ? `\nIf that code needs AWS, put it behind \`if ($app.stage !== "${stage}")\`.`
    : "";
}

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

type Bundle = Awaited<ReturnType<typeof bundleConfiguration>>;

async function bundleConfiguration(root: string) {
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

  let map: SourceMap | undefined;
  /** Finds the place in the app's sources that an error's stack points to. */
  const locate = (at: unknown) => {
    if (!(at instanceof Error)) return undefined;
    map ??= new SourceMap(JSON.parse(findOutput(".map") ?? ""));
    // Only the frames of the configuration, by a path without the query and without links.
    const frames = [...(at.stack ?? "").matchAll(/(sst\.config\.\d+\.mjs)\?[\w-]+(:\d+:\d+)/g)];
    const stack = frames.map(([, name, position]) => `    at ${name}${position}`).join("\n");
    return sourceLocation(Object.assign(new Error(), { stack }), new Map([[basename(file), map]]));
  };
  const sources = Object.keys(metafile.inputs)
    .filter((path) => !/node_modules\/|^stand-in:/.test(path))
    .map((path) => join(root, path));
  return { file, sources, warnings, locate };
}
