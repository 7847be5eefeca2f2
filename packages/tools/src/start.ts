// `npm start`: runs this repository's app on the local system, without AWS.
import { resolve } from "node:path";
import { buildVersion } from "@todoke/local/build-version";
import type { Program } from "@todoke/local/commands/run";

const repository = resolve(import.meta.dirname, "../../..");

// A build would define the version. It must be set before the modules that read it are loaded.
Object.assign(globalThis, { TODOKE_VERSION: buildVersion(repository) });
const { run } = await import("@todoke/local/commands/run");
const { buildPage } = await import("./build-page.ts");

// The modules of the app are loaded late, so that `run` reports a missing file of the domain in one line.
const program: Program = {
  command: "npm start",
  hasDemo: true,
  app: async (flags, leftOut) =>
    (await import("./repository-app.ts")).readRepository(repository, flags, leftOut),
  page: () => buildPage(resolve(".todoke/dashboard")),
  requests: async (system, demo) => (await import("./webhooks.ts")).sendWebhooks(system, demo),
};
await run(program, process.argv.slice(2));
