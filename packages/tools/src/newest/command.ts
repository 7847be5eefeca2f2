// `npm run test:newest` tests a temporary copy of the repository with the newest libraries that the root
// manifest allows. The last line is "N passed, N failed".
import { execSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "@todoke/local/base/usage-error";
import { spawn } from "cross-spawn";
import { root } from "../tests/parts.ts";
import { type Library, libraries, testsOfLibraries } from "./libraries.ts";
import {
  findNewestVersion,
  readAllowedRange,
  readInstalledVersions,
  readPinnedVersion,
  setVersion,
} from "./versions.ts";

if (process.argv.length > 2) {
  console.error("npm run test:newest takes no arguments.");
  process.exit(2);
}

const copy = realpathSync(mkdtempSync(join(tmpdir(), "todoke-newest-")));
const env = {
  // npm's variables name the checkout.
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(config_|package_|lifecycle)|INIT_CWD)/.test(name),
    ),
  ),
  NODE_COMPILE_CACHE: join(copy, "node_modules/.cache/node"),
  // By default, pnpm holds back a version on its first day. An app that uses npm gets it at once.
  pnpm_config_minimum_release_age: "0",
};
const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => stop.abort());

let passed = 0;
const failures: string[] = [];

/** Runs a program in the copy, and shows its output. */
async function run(
  program: string,
  ...programArgs: string[]
): Promise<{ succeeded: boolean; output: string }> {
  const child = spawn(program, programArgs, {
    cwd: copy,
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  stop.signal.addEventListener("abort", () => child.kill());
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    process.stdout.write(text);
  });
  const [status] = await once(child, "close");
  stop.signal.throwIfAborted();
  return { succeeded: status === 0, output };
}

/** Copies the checkout, including the changes that are not committed. */
function copyCheckout(): void {
  const list = "git ls-files -z --cached --others --exclude-standard";
  for (const file of execSync(list, { cwd: root, encoding: "utf8" }).split("\0")) {
    if (file && existsSync(join(root, file))) cpSync(join(root, file), join(copy, file));
  }
}

interface Raised {
  readonly library: Library;
  readonly pinned: string;
  readonly newest: string;
}

function raiseToNewest(library: Library): Raised {
  const pinned = readPinnedVersion(copy, library);
  const allowed = `${library.aliasOf ?? library.name}@${readAllowedRange(copy, library)}`;
  const output = execSync(`npm view "${allowed}" version --json`, { encoding: "utf8" });
  // npm prints a single version without a list.
  const newest = findNewestVersion([JSON.parse(output || "[]")].flat());
  if (newest === undefined) throw new Error(`The registry has no release of ${allowed}.`);
  console.log(`The newest of ${allowed} is ${newest}.`);
  setVersion(copy, library, newest);
  return { library, pinned, newest };
}

async function install(): Promise<void> {
  const pnpm = /pnpm@[\d.]+/.exec(
    readFileSync(join(copy, "packages/tools/src/install.mjs"), "utf8"),
  );
  const flags = ["--no-frozen-lockfile", "--reporter=append-only"];
  const { succeeded } = await run("npx", "--yes", `${pnpm}`, "install", ...flags);
  if (!succeeded) throw new Error("the installation. See above.");
}

async function runTests(): Promise<void> {
  const { output } = await run(
    process.execPath,
    "packages/tools/src/tests/command.ts",
    ...testsOfLibraries,
  );
  const lines = output.trimEnd().split("\n");
  const totals = /^(\d+) passed, (\d+) failed$/.exec(lines.pop() ?? "");
  if (!totals) throw new Error("the tests have ended without their totals. See above.");
  passed += Number(totals[1]);
  // The lines above the totals name each failure.
  failures.push(...lines.slice(lines.length - Number(totals[2])));
}

/** After the tests, because `infra` needs SST's components, which they install. */
async function checkTypes(): Promise<void> {
  for (const project of ["tsconfig.json", "infra/tsconfig.json"]) {
    console.log(`Checking the types of ${project} …`);
    const { succeeded } = await run(
      process.execPath,
      "node_modules/typescript/bin/tsc",
      "-p",
      project,
    );
    if (!succeeded) failures.push(`Failed: the type check of ${project}. See above.`);
  }
}

function verifyVersions(raised: readonly Raised[]): void {
  const print = (name: string, pinned: string, tested: string) =>
    console.log(`${name.padEnd(24)}${pinned.padEnd(16)}${tested}`);
  console.log();
  print("library", "pinned", "tested");
  for (const { library, pinned, newest } of raised) {
    const tested = readInstalledVersions(copy, library).join(" and ") || "none";
    print(library.name, pinned, tested);
    if (tested !== newest)
      failures.push(`Failed: ${library.name} must be ${newest}, but the tests had ${tested}.`);
  }
}

try {
  copyCheckout();
  const raised = libraries.map(raiseToNewest);
  await install();
  await runTests();
  await checkTypes();
  verifyVersions(raised);
} catch (error) {
  failures.push(`Failed: ${messageOf(error)}`);
} finally {
  rmSync(copy, { recursive: true, force: true, maxRetries: 5 });
}
console.log(["", ...failures, `${passed} passed, ${failures.length} failed`].join("\n"));
process.exitCode = failures.length > 0 ? 1 : 0;
