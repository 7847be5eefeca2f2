import { createRequire } from "node:module";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { withLinkVariables } from "@todoke/local/base/links";
import { spawnOwn } from "@todoke/local/base/own-process";
import { readEnvironment } from "@todoke/local/base/state";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";

const usage = `Publishes the notifications of pending events now.

  npm run sweep -- --now       run the sweeper once
  npm run sweep -- --dry-run   count what it would do, and change nothing
  --state DIR                  the state folder of the local system (default .todoke/state)

It connects to the system that npm start runs. For a deployed stage, use sst shell:
  npx sst shell --stage production -- npm run sweep -- --dry-run
`;

/** @returns the exit status */
async function main(args: readonly string[]): Promise<number> {
  const options = {
    now: { type: "boolean", default: false },
    "dry-run": { type: "boolean", default: false },
    state: { type: "string", default: ".todoke/state" },
  } as const;
  const { now, "dry-run": dryRun, state } = parseArgs({ args: [...args], options }).values;
  if (now === dryRun) throw new UsageError(usage);
  // Under `sst shell` the links of a stage are in the environment already.
  const isShell = withLinkVariables(process.env).SST_RESOURCE_App !== undefined;
  const links = isShell ? {} : readEnvironment(resolve(state));
  if (links === undefined) {
    throw new UsageError(
      `No local system is running in ${resolve(state)}. Start it with npm start, or run this under sst shell for a stage.`,
    );
  }
  const script = createRequire(import.meta.url).resolve("@todoke/lambda/sweep-command");
  const child = spawnOwn(process.execPath, [script, now ? "--now" : "--dry-run"], {
    env: { ...process.env, ...links },
    stdio: "inherit",
  });
  return new Promise((done) => child.on("exit", (status) => done(status ?? 1)));
}

process.exitCode = await main(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${messageOf(error)}\n`);
  return 2;
});
