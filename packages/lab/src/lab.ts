// The command `npm run lab`.
import { UsageError } from "@todoke/local/base/usage-error";
import { type Command, runCommandAndExit } from "./cli.ts";

/** Each command is loaded on demand, because the commands need different engines. */
const commands: Readonly<Record<string, readonly [summary: string, load: () => Promise<Command>]>> =
  {
    boundaries: [
      "kill a worker in seven cases, and deliver the same input again",
      async () => (await import("./boundaries/command.ts")).runBoundariesCommand,
    ],
    matrix: [
      "kill real processes at each step, and count lost and duplicated events",
      async () => (await import("./matrix/command.ts")).runMatrixCommand,
    ],
    explore: [
      "search the interleavings of consumers, sweeper and operators for a broken guarantee",
      async () => (await import("./explore/command.ts")).runExploreCommand,
    ],
    mutants: [
      "plant bugs one at a time, and check that the explorer finds each",
      async () => (await import("./mutants/command.ts")).runMutantsCommand,
    ],
    soak: [
      "send thousands of events while calls fail and processes are killed",
      async () => (await import("./soak.ts")).runSoakCommand,
    ],
    report: [
      "run boundaries and matrix, and write the results as an HTML page",
      async () => (await import("./report/command.ts")).runReportCommand,
    ],
  };

await runCommandAndExit(async ([name, ...args]) => {
  if (name === undefined || name === "help" || name.startsWith("-")) {
    const lines = Object.entries(commands).map(
      ([command, [summary]]) => `  npm run lab -- ${command.padEnd(12)}${summary}\n`,
    );
    process.stdout.write(
      `The lab tests Todoke's guarantees under crashes and outages.\n\n${lines.join("")}
  npm run lab -- NAME --help   print the flags of a command\n`,
    );
    return name === "--help" || name === "help" ? 0 : 2;
  }
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (command === undefined) {
    throw new UsageError(
      `The lab has no command "${name}". Choose one of: ${Object.keys(commands).join(", ")}`,
    );
  }
  return (await command[1]())(args);
});
