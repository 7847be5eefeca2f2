import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { type App, identityOf } from "@todoke/local/base/app";
import { buildVersion } from "@todoke/local/build-version";
import type { Program } from "@todoke/local/commands/run";

const repository = resolve(import.meta.dirname, "../../..");

// A build would define the version. It must be set before the modules that read it are loaded.
Object.assign(globalThis, { TODOKE_VERSION: buildVersion(repository) });
const { run } = await import("@todoke/local/commands/run");
const { buildPage } = await import("./build-page.ts");

async function app({ stage }: { readonly stage: string }): Promise<App> {
  // Loaded here, so that `run` reports a missing file of the domain in one line.
  const { domain } = await import("./domain.ts");
  Object.assign(globalThis, { $config: (config: unknown) => config });
  const { default: config } = await import(pathToFileURL(join(repository, "sst.config.ts")).href);
  const { routes } = await import("./webhooks.ts");
  return { ...domain, routes, identity: identityOf(await config.app({ stage }), stage) };
}

const page = () => buildPage(resolve(".todoke/dashboard"));
const requests: Program["requests"] = async (system, demo) =>
  (await import("./webhooks.ts")).sendWebhooks(system, demo);
await run({ command: "npm start", app, page, requests }, process.argv.slice(2));
