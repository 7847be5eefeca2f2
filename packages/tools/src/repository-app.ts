// What `npm start` runs: the app of `sst.config.ts`, or the plain example if that cannot be loaded.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { catchBackgroundErrors } from "@todoke/core/hooks/background-errors";
import { type App, type AppIdentity, defaultIdentity, toAppIdentity } from "@todoke/local/base/app";
import { messageOf, OtherComponentFailed } from "@todoke/local/base/usage-error";
import type { Flags } from "@todoke/local/commands/flags";
import { print } from "@todoke/local/commands/terminal";
import { runConfiguration, runInFolder } from "../../todoke/src/configuration/run.ts";
import { readApp } from "../../todoke/src/configuration/start.ts";
import { Undeployable } from "../../todoke/src/configuration/undeployable.ts";
import { domain } from "./domain.ts";
import { listExampleFirst, SUBSCRIBER, withExample } from "./example.ts";
import { provideWebhookSecret, routes } from "./webhooks.ts";

/**
 * @param leftOut linked components that must not run
 * @throws Undeployable if no deploy accepts the configuration
 * @throws OtherComponentFailed with `--once`. The caller then starts without that component.
 */
export async function readRepository(
  root: string,
  flags: Flags,
  leftOut: readonly string[],
): Promise<App> {
  const originalEnv = { ...process.env };
  try {
    const read = () =>
      catchBackgroundErrors(() => readDeclared(root, flags, leftOut), warnOfLateError);
    return await runInFolder(root, () => withoutExit(read));
  } catch (error) {
    if (flags.once && error instanceof OtherComponentFailed) throw error;
    if (mustStop(error instanceof OtherComponentFailed ? error.cause : error, flags)) throw error;
    // A released clone may have a configuration that needs AWS, and it must still start.
    print(
      `Warning: sst.config.ts cannot be loaded, so nothing that you have added in infra/ runs. This run has only the domain's consumer, tables and subscriber, and the example's API. The missing subscribers will not get this run's events, not even after you fix this. The error is:\n${messageOf(error)}\n`,
    );
    for (const name of Object.keys(process.env))
      if (!(name in originalEnv)) delete process.env[name];
    const identity = await readIdentity(root, flags.stage);
    return { ...domain, routes, identity, configurationError: messageOf(error) };
  }
}

/** If a flag leaves out the subscriber whose file is missing, the plain example runs instead. */
function mustStop(error: unknown, { noSubscribers, skipSubscribers }: Flags): boolean {
  if (!(error instanceof Undeployable)) return false;
  const { subscriber } = error;
  if (subscriber === undefined) return true;
  const { shownAs = subscriber } = subscriber === SUBSCRIBER ? domain.subscribers.Subscriber : {};
  return !noSubscribers && !skipSubscribers.some((name) => name === subscriber || name === shownAs);
}

/**
 * Reports the failure of work that the configuration did not await, such as a call to AWS whose
 * promise is the argument of a resource. That work can fail after the start.
 */
const warnOfLateError = (error: unknown): void =>
  print(`Warning: work that sst.config.ts has not awaited has failed: ${messageOf(error)}`);

/** Unlike `todoke start`, it does not write `sst-env.d.ts`, because that file is in git. */
async function readDeclared(root: string, flags: Flags, leftOut: readonly string[]): Promise<App> {
  provideWebhookSecret(flags.stage);
  const configuration = await runConfiguration(root, flags.stage);
  const componentNames = listExampleFirst(configuration.declarations.components);
  // `--once` and `--fifo` apply to only one component.
  const names = flags.once || flags.fifo ? componentNames.slice(0, 1) : componentNames;
  return withExample(
    await readApp(configuration, componentNames.length > 0 ? names : undefined, flags, leftOut),
  );
}

/** @throws if the configuration calls `process.exit`, or awaits something that never comes */
async function withoutExit<Result>(load: () => Promise<Result>): Promise<Result> {
  const stuck = Promise.withResolvers<never>();
  // Node emits `beforeExit` when it has no work left, so nothing could resolve the awaited promise.
  const onStuck = () => stuck.reject(new Error("It awaits a value that only a deploy has."));
  const { exit } = process;
  process.once("beforeExit", onStuck);
  process.exit = (status) => {
    // A status above 128 comes from a signal, such as Ctrl-C.
    if (Number(status) > 128) exit(status);
    throw new Error("It has called process.exit");
  };
  try {
    return await Promise.race([load(), stuck.promise]);
  } finally {
    process.exit = exit;
    process.off("beforeExit", onStuck);
  }
}

/** Runs only `app()`. Receipts in Postgres have the app's name in their key. */
async function readIdentity(root: string, stage: string): Promise<AppIdentity> {
  Object.assign(globalThis, { $config: (config: unknown) => config });
  try {
    const { default: config } = await import(pathToFileURL(join(root, "sst.config.ts")).href);
    return toAppIdentity(await config.app({ stage }), stage);
  } catch {
    // The caller's warning already shows this error.
    return { ...defaultIdentity, stage };
  }
}
