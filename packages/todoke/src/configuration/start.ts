import { createRequire } from "node:module";
import { dirname } from "node:path";
import { run } from "@todoke/local/commands/run";
import { print } from "@todoke/local/commands/terminal";
import { toApp } from "./app.ts";
import { writeResourceTypes } from "./resource-types.ts";
import { runConfiguration } from "./run.ts";

/** @throws UsageError */
async function readApp(name: string | undefined, stage: string, servesRoutes: boolean) {
  const configuration = await runConfiguration(process.cwd(), stage);
  try {
    // Before the checks of the app, because the user needs the types to write a missing handler.
    writeResourceTypes(configuration);
    return await toApp(configuration, name, servesRoutes);
  } finally {
    for (const warning of configuration.declarations.warnings) print(warning);
  }
}

/** `todoke start [COMPONENT]`: runs the app of the current folder on the local system. */
export function startApp(args: readonly string[]): Promise<void> {
  const [first = "", ...rest] = args;
  const name = /^\w/.test(first) ? first : undefined;
  const program = {
    command: "npx todoke start",
    app: (stage: string, servesRoutes: boolean) => readApp(name, stage, servesRoutes),
    page: async () => dirname(createRequire(import.meta.url).resolve("#page/index.html")),
  };
  return run(program, name === undefined ? args : rest);
}
