import { createRequire } from "node:module";
import { dirname } from "node:path";
import type { App } from "@todoke/local/base/app";
import type { Flags } from "@todoke/local/commands/flags";
import { run } from "@todoke/local/commands/run";
import { print } from "@todoke/local/commands/terminal";
import { resolveApp } from "./app.ts";
import type { Choice } from "./choose.ts";
import { writeResourceTypes } from "./resource-types.ts";
import { type Configuration, runConfiguration } from "./run.ts";

function createChoice(names: Choice["names"], flags: Flags): Choice {
  if (!flags.once) return { names, flagForOne: flags.fifo ? "--fifo" : undefined };
  // With `--once`, the name says which component gets the input. Its events may lead to events of
  // the components that it links, so those run too.
  return {
    names,
    flagForOne: flags.input === undefined ? "--once" : "--input",
    followsLinksOf: (subscriber) =>
      !flags.noSubscribers && !flags.skipSubscribers.includes(subscriber),
  };
}

/**
 * If a linked component cannot run, the start reads the app again without it. The warnings must not
 * be repeated then.
 */
const printed = new Set<string>();

/**
 * Also prints the warnings of the configuration.
 *
 * @param names the components to run, by default all
 * @param leftOut linked components that must not run
 * @throws UsageError
 */
export async function readApp(
  configuration: Configuration,
  names: Choice["names"],
  flags: Flags,
  leftOut: readonly string[],
): Promise<App> {
  try {
    return await resolveApp(configuration, { ...createChoice(names, flags), leftOut }, !flags.once);
  } finally {
    for (const warning of configuration.declarations.warnings.difference(printed)) {
      print(warning);
      printed.add(warning);
    }
  }
}

/** `todoke start [COMPONENT]`: runs the app of the current folder on the local system. */
export function startApp(args: readonly string[]): Promise<void> {
  const [first = "", ...rest] = args;
  const name = /^\w/.test(first) ? first : undefined;
  const program = {
    command: "npx todoke start",
    async app(flags: Flags, leftOut: readonly string[]) {
      const configuration = await runConfiguration(process.cwd(), flags.stage);
      // Before the checks of the app, because the user needs the types to write a missing handler.
      writeResourceTypes(configuration);
      return readApp(configuration, name === undefined ? undefined : [name], flags, leftOut);
    },
    page: async () => dirname(createRequire(import.meta.url).resolve("#page/index.html")),
  };
  return run(program, name === undefined ? args : rest);
}
