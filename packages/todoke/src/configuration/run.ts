// Runs `sst.config.ts` without AWS, and explains why it fails.
import { randomUUID } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { asObject } from "@todoke/core/base/object";
import { catchBackgroundErrors, keepCatchingErrors } from "@todoke/core/hooks/background-errors";
import type { AppSettings } from "@todoke/local/base/app";
import { UsageError } from "@todoke/local/base/usage-error";
import { print } from "@todoke/local/commands/terminal";
import { type Bundle, bundleConfiguration, FILE, MODULES_GLOBAL } from "./bundle.ts";
import { createDeclarations, type Declarations } from "./declarations.ts";
import { createGlobals } from "./globals.ts";
import { APPLY_MILLISECONDS } from "./outputs.ts";
import { readProviderNames } from "./providers.ts";
import { isEnvFile, listEnvFiles } from "./secrets.ts";
import { countAwaitedCalls } from "./stand-ins.ts";
import {
  describeCertainMistake,
  findUndefinedName,
  listMissingMembersAt,
  Undeployable,
} from "./undeployable.ts";

export interface Configuration {
  /** The app's folder. */
  readonly root: string;
  readonly stage: string;
  readonly app: AppSettings;
  /** The app has no other provider. So a global that is not defined here is missing in a deploy too. */
  readonly hasOnlyAws: boolean;
  /** The source files of the configuration, and the `.env` files that are read if they exist. */
  readonly files: readonly string[];
  readonly declarations: Declarations;
}

const STILL_RUNNING = `${FILE} has not finished yet. It cannot await a callback of apply here, because those run later.`;

/**
 * Runs `sst.config.ts` with stand-ins for SST's globals: objects that note what is declared, and
 * create nothing. These globals stay defined afterwards.
 *
 * @throws UsageError, which is an `Undeployable` if a deploy is certain to fail too
 */
export async function runConfiguration(root: string, stage: string): Promise<Configuration> {
  if (!existsSync(join(root, FILE)))
    throw new UsageError(`There is no ${FILE} in ${root}. Run this in your app's folder.`);
  const bundle = await bundleConfiguration(root);
  // A variable that is already set is kept, so the first file wins.
  for (const file of listEnvFiles(root, stage).filter(isEnvFile)) process.loadEnvFile(file);
  const slowTimer = setTimeout(print, APPLY_MILLISECONDS, STILL_RUNNING);
  return runBundle(bundle, root, stage, new Map(), new Map()).finally(() => {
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
 * Runs `app()` and `run()` of the bundled configuration. SST gives each provider a global, whose
 * name only SST knows. So if the configuration fails on a global that is not defined, it runs again
 * with a stand-in for that name. The same happens if it fails on a member that Todoke lacks, as in
 * `events.qeue.url`, so that its subscribers still run.
 *
 * @param undefinedNames the globals that were not defined in earlier runs, each with its error
 * @param unknownMembers the same for the members of Todoke
 */
async function runBundle(
  bundle: Bundle,
  root: string,
  stage: string,
  undefinedNames: ReadonlyMap<string, unknown>,
  unknownMembers: ReadonlyMap<string, unknown>,
): Promise<Configuration> {
  const declarations = createDeclarations(bundle.locator);
  for (const warning of bundle.warnings) declarations.warnings.add(warning);
  for (const name of unknownMembers.keys()) declarations.replacedMembers.add(name);
  const { variables, moduleOf, providerOf } = createGlobals(declarations, root);
  const provide = (name: string) => Object.assign(globalThis, { [name]: providerOf(name) });
  Object.assign(globalThis, variables, { [MODULES_GLOBAL]: moduleOf });
  for (const name of undefinedNames.keys()) provide(name);
  const awaitedBefore = countAwaitedCalls();
  let hasOnlyAws = false;
  try {
    const { default: config } = await import(`${pathToFileURL(bundle.file)}?${randomUUID()}`);
    const app: AppSettings = await config.app({ stage });
    Object.assign(globalThis, { $app: { protect: false, removal: "remove", ...app, stage } });
    const providers = readProviderNames(app, root);
    hasOnlyAws = providers.every((provider) => provider === "aws");
    for (const name of providers) if (!(name in globalThis)) provide(name);
    for (const [name, error] of undefinedNames) {
      // This happens if `app()` itself has used the name, before the providers were known.
      if (describeCertainMistake(error, hasOnlyAws, declarations)) throw error;
      if (providers.some((provider) => provider.includes(name.toLowerCase()))) continue;
      declarations.warn(
        `${name} is not defined, and is no provider in app(). A deploy fails`,
        error,
      );
    }
    await runWithUnawaitedWork(
      () => config.run(),
      (error) => describeCertainMistake(error, hasOnlyAws, declarations) !== undefined,
    );
    // Only now is it known that these members have caused the earlier failures.
    for (const [name, error] of unknownMembers)
      declarations.warn(`Todoke has no member ${name}. A deploy fails`, error);
    const files = [...bundle.sources, ...listEnvFiles(root, stage)];
    return { root, stage, app, hasOnlyAws, files, declarations };
  } catch (error) {
    const mistake = describeCertainMistake(error, hasOnlyAws, declarations);
    if (mistake) throw new Undeployable([...declarations.warnings, mistake].join("\n"));
    // The missing global may be a provider's. Learn its name from the error, and run again.
    const name = findUndefinedName(error);
    if (name && !undefinedNames.has(name))
      return runBundle(
        bundle,
        root,
        stage,
        new Map([...undefinedNames, [name, error]]),
        unknownMembers,
      );
    const member = listMissingMembersAt(error, declarations).at(-1);
    if (member !== undefined) {
      const withMember = new Map([...unknownMembers, [member, error]]);
      return runBundle(bundle, root, stage, undefinedNames, withMember);
    }
    const cause =
      error instanceof UsageError
        ? error.message
        : declarations.located(`${FILE} has failed: ${error}`, error) +
          chooseAdvice(error, stage, countAwaitedCalls() > awaitedBefore);
    throw new UsageError([...declarations.warnings, cause].join("\n"));
  }
}

/**
 * Also throws a mistake in work that the configuration has not awaited, such as a call in
 * `forEach(async …)`. Any other error of such work stays unhandled, as does one that comes later.
 */
async function runWithUnawaitedWork(
  run: () => unknown,
  isMistake: (error: unknown) => boolean,
): Promise<void> {
  const leaveUnhandled = keepCatchingErrors((error: unknown) => void Promise.reject(error));
  const mistakes: unknown[] = [];
  let hasEnded = false;
  try {
    await catchBackgroundErrors(run, (error) =>
      !hasEnded && isMistake(error) ? mistakes.push(error) : leaveUnhandled(error),
    );
    // Node reports an unhandled rejection before the next turn of the event loop.
    await nextTurn();
  } finally {
    hasEnded = true;
  }
  if (mistakes.length > 0) throw mistakes[0];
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
