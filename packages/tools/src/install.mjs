// Installs the repository's dependencies with pnpm, and repairs what another installer has changed.
// run.mjs imports this file, so its syntax must also be old enough for Node 14.
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

export const root = resolve(dirname(fileURLToPath(import.meta.url)), "../../..");
// The tests also install apps with it. From 12.30 on, pnpm fails if the registry lacks an optional
// dependency, and a mirror can lack the DynamoDB emulator of other platforms.
const PNPM = "pnpm@12.29.0";
const ENGINE = `@dynoxide/${process.platform}-${process.arch}`;
/** Holds the result of `describeInstall()` after the last install. */
const STAMP = "node_modules/.todoke-installed";

const exists = (path) => existsSync(join(root, path));
const read = (path) => (exists(path) ? readFileSync(join(root, path), "utf8") : "");
const remove = (path) => rmSync(join(root, path), { recursive: true, force: true, maxRetries: 5 });
const print = (line) => process.stderr.write(`${line}\n`);
const listPackages = () =>
  readdirSync(join(root, "packages"))
    .map((name) => `packages/${name}`)
    .filter((folder) => exists(`${folder}/package.json`));

/** @throws Error with a message for the user */
export function ensureInstalled() {
  const installer = findInstaller();
  // `npm install` removes the links to the workspace's packages, and pnpm 9 does not create them.
  const lacksLinks = installer !== undefined && !exists("node_modules/@todoke/core");
  if (!lacksLinks && read(STAMP) === describeInstall()) return;

  const isOtherPnpm = installer !== undefined && majorOf(installer) !== majorOf(PNPM);
  // pnpm 9 does not read this setting in pnpm-workspace.yaml, and rewrites the lock file. Our pnpm
  // would then choose all versions anew.
  if (
    isOtherPnpm &&
    read("pnpm-lock.yaml").includes("autoInstallPeers: true") &&
    isLockFileChanged()
  )
    throw new Error(
      `${installer} has changed pnpm-lock.yaml. Undo that with: git restore pnpm-lock.yaml`,
    );
  if (lacksLinks || isOtherPnpm) {
    print(`Another installer has written node_modules. Installing it again with ${PNPM} …`);
    // If pnpm cannot be downloaded, the present install must stay.
    runPnpm("--version");
    for (const folder of [...listPackages(), "."]) remove(`${folder}/node_modules`);
  } else print("Installing dependencies, which can take a minute …");

  // In CI, pnpm fails if the lock file is out of date. Elsewhere it updates the lock file.
  runPnpm("install", "--reporter=append-only");
  installEngine();
  writeFileSync(join(root, STAMP), describeInstall());
}

/** @returns the pnpm that has last finished an install here, such as `pnpm@9.15.9` */
const findInstaller = () =>
  /packageManager\W+(pnpm@[\d.]+)/.exec(read("node_modules/.modules.yaml"))?.[1];

const isLockFileChanged = () =>
  spawnSync("git", ["diff", "--quiet", "--", "pnpm-lock.yaml"], { cwd: root }).status === 1;

const majorOf = (installer) => installer.split(".")[0];

/** If this text changes, the dependencies must be installed again. */
function describeInstall() {
  const files = [
    "pnpm-lock.yaml",
    "pnpm-workspace.yaml",
    ".pnpmfile.cjs",
    "package.json",
    ...listPackages().map((folder) => `${folder}/package.json`),
  ];
  // A later `pnpm install` can remove these without a change of any file, for example with `--prod`.
  const missing = [ENGINE, "vitest"].filter((name) => !exists(`node_modules/${name}`));
  return [`missing: ${missing}`, ...files.map((file) => `${file}\n${read(file)}`)].join("\n");
}

/**
 * Installs the DynamoDB emulator on a platform that the lock file lacks (see .pnpmfile.cjs), in the
 * version that it has for Linux. Many scripts need no emulator, so a failure is only a warning.
 */
function installEngine() {
  const { optionalDependencies = {} } = JSON.parse(read("package.json"));
  if (!(ENGINE in optionalDependencies)) return;
  const version = /@dynoxide\/linux-x64@([\d.]+)/.exec(read("pnpm-lock.yaml"))?.[1];
  const target = `node_modules/${ENGINE}`;
  if (JSON.parse(read(`${target}/package.json`) || "{}").version === version) return;

  // npm cannot install into pnpm's node_modules, so it gets a folder of its own.
  const scratch = `node_modules/.engine-${process.pid}`;
  mkdirSync(join(root, scratch), { recursive: true });
  writeFileSync(join(root, scratch, "package.json"), "{}");
  // It may name the team's registry.
  writeFileSync(join(root, scratch, ".npmrc"), read(".npmrc"));
  try {
    runInstaller("npm", ["install", `${ENGINE}@${version}`, "--no-audit"], scratch);
    remove(target);
    mkdirSync(join(root, dirname(target)), { recursive: true });
    renameSync(join(root, scratch, target), join(root, target));
  } catch (error) {
    print(
      `${error.message}\nWarning: the DynamoDB emulator ${ENGINE} was not installed. To try again, delete node_modules.`,
    );
  } finally {
    remove(scratch);
  }
}

function runPnpm(...args) {
  try {
    runInstaller("npx", ["--yes", PNPM, ...args], ".");
  } catch (error) {
    throw new Error(
      `${error.message}\nThe installation failed. Fix the error above and run the command again.`,
    );
  }
}

/** @throws Error with the program's output */
function runInstaller(program, args, folder) {
  // npm passes its settings as variables, and pnpm warns about each that it does not know.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_(config_|package_|lifecycle)/.test(name)),
  );
  const options = { cwd: join(root, folder), env, encoding: "utf8" };
  // On Windows, npm and npx are scripts that only a shell can start. No argument needs quotes.
  const { status, stdout, stderr, error } =
    process.platform === "win32"
      ? spawnSync([program, ...args].join(" "), { ...options, shell: true })
      : spawnSync(program, args, options);
  if (error?.code === "ENOENT")
    throw new Error(`${program} is not on the PATH. It comes with Node from https://nodejs.org.`);
  if (status !== 0) throw new Error(`${stdout ?? ""}${stderr ?? ""}${error?.message ?? ""}`.trim());
}
