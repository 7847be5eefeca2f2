import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { buildVersion } from "@todoke/local/build-version";
import { writeInto } from "@todoke/testing/manual";
import { shell, TSC } from "@todoke/testing/shell";
import { repository, sst } from "./sst/deploy.ts";

/** The packed file of the current sources. Test files share it. */
export async function packedFile(): Promise<string> {
  const cache = join(repository, "node_modules/.cache/todoke-packed");
  const archive = join(cache, `todoke-${buildVersion(repository)}.tgz`);
  // The worker that creates this folder builds, and the others of this run wait.
  const scratch = join(cache, `build-${process.env.TODOKE_TEST_RUN}`);
  mkdirSync(cache, { recursive: true });
  while (!existsSync(archive) && !mkdirSync(scratch, { recursive: true })) await wait(200);
  if (existsSync(archive)) return archive;
  try {
    const { build, pack } = await import("../pack.ts");
    await build(join(scratch, "package"));
    renameSync(pack(join(scratch, "package"), scratch), archive);
  } finally {
    rmSync(scratch, { recursive: true });
  }
  return archive;
}

/**
 * Installs the packed file into an app without a download: the dependencies that its manifest names
 * are linked from this repository. `install-ways.ts` uses the real package managers.
 *
 * @param others packages that the app installs itself
 * @returns the folder of the installed package
 */
export async function installInto(app: string, others: readonly string[] = []): Promise<string> {
  const home = join(app, "node_modules/todoke");
  mkdirSync(home, { recursive: true });
  await shell(home, `tar xzf "${await packedFile()}" --strip-components=1`);
  const manifest = JSON.parse(readFileSync(join(home, "package.json"), "utf8"));
  const optional = Object.keys(manifest.optionalDependencies);
  // Getting started has each app install SST and Zod.
  const ofApp = ["sst", "zod", ...others];
  const names = new Set([...Object.keys(manifest.dependencies), ...optional, ...ofApp]);
  const folders = [".", ...globSync("packages/*", { cwd: repository })];
  for (const name of names) {
    const found = folders
      .map((one) => join(repository, one, "node_modules", name))
      .find(existsSync);
    // The engines for other platforms are not installed.
    if (found === undefined && optional.includes(name)) continue;
    if (found === undefined) throw new Error(`${name} is not installed in this repository`);
    link(realpathSync(found), join(app, "node_modules", name));
  }
  link(sst, join(app, "node_modules/.bin/sst"));
  link(join(home, "cli.js"), join(app, "node_modules/.bin/todoke"));
  writeInto(app, "package.json", '{ "name": "shop", "type": "module" }');
  return home;
}

/** Checks an app's types, without its configuration. @throws Error with the compiler's messages */
export function checkTypes(app: string, options: object = {}): Promise<string> {
  const compilerOptions = {
    strict: true,
    skipLibCheck: true,
    module: "preserve",
    allowImportingTsExtensions: true,
    ...options,
  };
  writeInto(app, "tsconfig.json", JSON.stringify({ compilerOptions, exclude: ["*.config.ts"] }));
  return shell(app, `${TSC} --noEmit`);
}

function link(target: string, path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}
