import { spawn } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as wait } from "node:timers/promises";
import { goSettings } from "@todoke/testing/go";
import { account, type Resource } from "@todoke/testing/iam/resource";
import { isPrepared, preparePlatform } from "../../../../infra/platform.ts";
import { startAws } from "./aws.ts";

export const repository = resolve(import.meta.dirname, "../../../..");

export interface Deployment {
  readonly succeeded: boolean;
  /** What SST's CLI has printed. */
  readonly said: string;
  readonly resources: readonly Resource[];
  /** Of the stage's previous deploy: those that were replaced, deleted, or dropped and retained. */
  readonly removed: readonly Resource[];
  /** The regions that it called. */
  readonly regions: readonly (string | undefined)[];
}

/** A simulated new AWS account, with an empty home folder. */
export interface Account {
  /**
   * Runs SST's own `deploy` command to its end. A deploy that fails changes nothing.
   *
   * @param options as for the command, e.g. `--stage production`
   */
  deploy(...options: readonly string[]): Promise<Deployment>;
  /** Runs `sst diff`. The result has the resources that it could plan. */
  diff(...options: readonly string[]): Promise<Deployment>;
  refresh(...options: readonly string[]): Promise<Deployment>;
  /** What the last `sst deploy` or `sst remove` has done, also if a test has run it itself. */
  lastChange(): Pick<Deployment, "resources" | "removed">;
  /** What SST's CLI keeps in Parameter Store and S3: names, and paths with the bucket. */
  stored(): readonly string[];
  /** Adds a resource that no deploy has made, so that `get` finds it. */
  addExisting(inputs: Resource["inputs"] & { readonly name: string }): void;
  /** For other commands, such as `sst secret set`. */
  readonly environment: Readonly<Record<string, string>>;
  close(): void;
}

/**
 * Opens an account on this machine: SST's AWS calls go to a local server, and `engine.ts` replaces
 * Pulumi.
 *
 * @param app the folder to deploy. It gets the repository's copy of SST's components
 * @param options.hasOwnSst the app has installed another version, and gets the components of that
 */
export async function openAccount(app: string, { hasOwnSst = false } = {}): Promise<Account> {
  await (hasOwnSst ? preparePlatform(app) : sharePlatform(app));
  const sstRoot = hasOwnSst ? app : repository;
  const home = mkdtempSync(join(tmpdir(), "todoke-account-"));
  const resources = join(home, "resources.json");
  const existing = join(home, "existing");
  mkdirSync(existing);
  const aws = await startAws(account);
  installEngine(home);
  const environment = {
    PATH: `${dirname(process.execPath)}:${process.env.PATH}`,
    // The user's AWS profile and SST settings must not be used.
    HOME: home,
    XDG_CONFIG_HOME: join(home, ".config"),
    AWS_ENDPOINT_URL: aws.url,
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
    // Not the app's region, which must win.
    AWS_REGION: "us-west-2",
    AWS_REQUEST_CHECKSUM_CALCULATION: "when_required",
    NODE_COMPILE_CACHE: join(repository, "node_modules/.cache/node"),
    ...goSettings,
    SST_TELEMETRY_DISABLED: "1",
    SST_NO_BUN: "1",
    SST_SKIP_DEPENDENCY_CHECK: "1",
    SST_TEST_PLATFORM: join(sstRoot, ".sst/platform"),
    SST_TEST_RESOURCES: resources,
    SST_TEST_EXISTING: existing,
    // Another version of SST would bundle differently.
    ...(!hasOwnSst && { SST_TEST_CACHED_APP: realpathSync(app) }),
  };
  const lastChange: Account["lastChange"] = () => JSON.parse(readFileSync(resources, "utf8"));
  async function run(command: string, options: readonly string[]): Promise<Deployment> {
    rmSync(resources, { force: true });
    const child = spawn(process.execPath, [join(sstRoot, CLI), command, ...options], {
      cwd: app,
      stdio: ["ignore", "pipe", "pipe"],
      env: environment,
    });
    const [status, ...streams] = await Promise.all([
      new Promise((ended) => child.once("close", ended)),
      text(child.stdout),
      text(child.stderr),
    ]);
    const made = status === 0 ? lastChange() : { resources: [], removed: [] };
    const said = streams.join("");
    return { succeeded: status === 0, said, ...made, regions: [...aws.regions] };
  }
  return {
    environment,
    lastChange,
    stored: aws.stored,
    deploy: (...options) => run("deploy", options),
    diff: (...options) => run("diff", options),
    refresh: (...options) => run("refresh", options),
    addExisting: (inputs) => writeFileSync(join(existing, inputs.name), JSON.stringify(inputs)),
    close() {
      aws.stop();
      rmSync(home, { recursive: true, force: true });
    },
  };
}

async function sharePlatform(app: string): Promise<void> {
  while (!isPrepared()) await wait(500);
  // Not one link to the folder: SST bundles the configuration into it, under a name that has only
  // the time. Two deploys in the same millisecond would run the same app.
  const [shared, own] = [join(repository, ".sst/platform"), join(app, ".sst/platform")];
  mkdirSync(own, { recursive: true });
  for (const name of readdirSync(shared).filter((one) => !one.startsWith("sst.config.")))
    symlinkSync(join(shared, name), join(own, name));
  // Without this file, SST installs the components again, while other tests use them.
  copyFileSync(join(repository, ".sst/provider-lock.json"), join(app, ".sst/provider-lock.json"));
}

const CLI = "node_modules/sst/bin/sst.mjs";

/** SST's CLI, as npm has installed it. */
export const sst = join(repository, CLI);

/** Where SST looks for its own copy of Pulumi, and would otherwise download one. */
function installEngine(home: string): void {
  const config = process.platform === "darwin" ? "Library/Application Support" : ".config";
  const pulumi = join(home, config, "sst/bin/pulumi");
  mkdirSync(dirname(pulumi), { recursive: true });
  const engine = join(import.meta.dirname, "engine.ts");
  writeFileSync(pulumi, `#!/bin/sh\nexec "${process.execPath}" "${engine}" "$@"\n`, {
    mode: 0o755,
  });
}
