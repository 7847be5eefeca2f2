// `npm run test:mutations`: changes core's source in one place at a time, and counts how many
// changes the tests find.
import { execSync } from "node:child_process";
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { availableParallelism } from "node:os";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import type { Mutation } from "./plugins.ts";

const STRYKER_VERSION = "10.1.1";
const GOAL_PERCENT = 90;
const SOURCE = "packages/core/src";

/** The code that the guarantees depend on. */
const DEFAULT_PATHS = [
  ...["recording", "inbox/receipt.ts", "dynamodb/transaction.ts", "dynamodb/get-items.ts"],
  ...["consumer", "definition/get.ts", "definition/guard.ts", "sending"],
  ...["messages/fingerprint.ts", "messages/message-group.ts"],
  ...["publishing", "sweeper", "subscriber", "upgrades/receipt-migration.ts"],
  ...["items", "row", "send", "store", "table"].map((name) => `dead-letters/${name}.ts`),
];

const usage = `npm run test:mutations -- [PATH …] [--sample PERCENT] [--seed TEXT]

  PATH       a folder, a file or FILE:FROM-TO in ${SOURCE}
             (default: the code that the guarantees depend on)
  --sample   run only this percentage of the mutations (default 100)
  --seed     the same seed draws the same sample from the same source (default 1)

It prints the mutations that no test found, and exits with 1 below ${GOAL_PERCENT} %.`;

function toPattern(argument: string): string {
  const [path = "", lines] = argument.split(":");
  const found = [resolve(SOURCE, path), resolve(path)].find(existsSync);
  if (!found?.startsWith(resolve(SOURCE))) throw new UsageError(`${path} is not in ${SOURCE}.`);
  const suffix = statSync(found).isDirectory() ? "/**/*.ts" : lines ? `:${lines}` : "";
  return relative(".", found).replaceAll("\\", "/") + suffix;
}

/**
 * Stryker brings about 150 packages, so it is not part of every install.
 *
 * @returns a function that gives the URL of one of its packages
 */
function installStryker(): (name: string) => string {
  const cwd = resolve(`.todoke/stryker-${STRYKER_VERSION}`);
  if (!existsSync(join(cwd, "package-lock.json"))) {
    mkdirSync(cwd, { recursive: true });
    writeFileSync(join(cwd, "package.json"), "{}");
    const names = ["core", "vitest-runner"].map(
      (name) => `@stryker-mutator/${name}@${STRYKER_VERSION}`,
    );
    // Without its peers, it uses the repository's vitest.
    execSync(`npm install --legacy-peer-deps --no-audit ${names.join(" ")}`, {
      cwd,
      stdio: "inherit",
    });
  }
  const { resolve: find } = createRequire(join(cwd, "package.json"));
  return (name) =>
    new URL("dist/src/index.js", pathToFileURL(find(`@stryker-mutator/${name}/package.json`))).href;
}

type Result = Mutation & { readonly status: string };

async function runStryker(patterns: readonly string[]): Promise<Result[]> {
  const resolvePackageUrl = installStryker();
  const { Stryker } = await import(resolvePackageUrl("core"));
  return new Stryker({
    mutate: [...patterns, "!**/*.test.ts"],
    plugins: [resolvePackageUrl("vitest-runner"), join(import.meta.dirname, "plugins.ts")],
    // plugins.ts defines these two. "messages" skips the mutations of message texts. "sample"
    // reports each mutation outside the sample as a compile error, so that it is not run.
    ignorers: ["messages"],
    checkers: ["sample"],
    testRunner: "vitest",
    vitest: { configFile: "packages/tools/vitest.mutations.ts", pool: "forks" },
    concurrency: availableParallelism(),
    // A timeout counts as found, so a busy machine must not cause one.
    timeoutMS: 60_000,
    dryRunTimeoutMinutes: 20,
    // It changes a copy, so an interrupted run leaves the working tree as it was.
    tempDirName: ".todoke/mutations",
    cleanTempDir: "always",
    ignorePatterns: [".todoke", ".sst", "dist"],
    // Both would need the API of TypeScript 5.
    tsconfigFile: "none",
    disableTypeChecks: false,
    reporters: ["progress", "json"],
    jsonReporter: { fileName: ".todoke/mutations.json" },
  }).runMutationTest();
}

/** @returns whether the goal is reached */
function report(results: readonly Result[]): boolean {
  const filterByStatus = (...states: string[]) =>
    results.filter(({ status }) => states.includes(status));
  const missed = filterByStatus("Survived", "NoCoverage").sort(
    (a, b) => Number(a.id) - Number(b.id),
  );
  for (const {
    fileName,
    location: { start },
    replacement,
  } of missed) {
    console.log(
      `${relative(".", fileName)}:${start.line}:${start.column}  ${replacement.replace(/\s+/g, " ")}`,
    );
  }
  // A runtime error is a test file that failed outside its tests.
  const found = filterByStatus("Killed", "Timeout", "RuntimeError").length;
  const tried = found + missed.length;
  if (tried === 0) throw new UsageError("The sample has no mutation. Choose a larger one.");
  const percent = (100 * found) / tried;
  console.log(
    `\n${found} of ${tried} found (${percent.toFixed(1)} %), ${filterByStatus("Timeout").length} of them by a timeout.`,
  );
  console.log(
    `Not run: ${filterByStatus("CompileError").length} outside the sample, ${filterByStatus("Ignored").length} in messages.`,
  );
  return percent >= GOAL_PERCENT;
}

try {
  process.chdir(resolve(import.meta.dirname, "../../../.."));
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      sample: { type: "string", default: "100" },
      seed: { type: "string", default: "1" },
      help: { type: "boolean" },
    },
  });
  const percent = Number(values.sample.replace(/%$/, ""));
  if (!(percent > 0 && percent <= 100))
    throw new UsageError("--sample is a percentage above 0, up to 100.");
  Object.assign(process.env, { MUTATION_PERCENT: percent, MUTATION_SEED: values.seed });
  const patterns = (positionals.length > 0 ? positionals : DEFAULT_PATHS).map(toPattern);
  if (values.help) console.log(usage);
  else process.exitCode = report(await runStryker(patterns)) ? 0 : 1;
} catch (error) {
  console.error(`${messageOf(error)}\n\n${usage}`);
  process.exitCode = 2;
}
