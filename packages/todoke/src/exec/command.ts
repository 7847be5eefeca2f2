import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { withShellProofLinks } from "@todoke/local/base/links";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { runChild } from "@todoke/local/commands/child";
import { runInFolder } from "../configuration/run.ts";
import { createAccountOverrides, withoutAccount } from "./account.ts";
import { prepareLocalVariables } from "./variables.ts";

const usage = `Runs your own server or script against the local system of todoke start.

  todoke exec -- COMMAND [ARGUMENTS]
  todoke exec -- npm run dev

The command gets every link and secret of sst.config.ts, and the local database.
Its AWS clients all call the local endpoint, also for S3.
It gets a remote database only if --database-host of todoke start names the host.

Before the two dashes:
  --state DIR   the folder of the running system (default .todoke/state)
  --help        this text

Exit status: that of the command; 2 if Todoke cannot start it, 127 if there is no such command.
`;

const EXAMPLE = "npx todoke exec -- npm run dev";

/**
 * `todoke exec -- COMMAND`
 *
 * @returns the exit status
 * @throws UsageError
 */
export async function exec(args: readonly string[]): Promise<number> {
  const dashes = args.includes("--") ? args.indexOf("--") : args.length;
  const { state, help } = parseFlags(args.slice(0, dashes));
  if (help) {
    process.stdout.write(usage);
    return 0;
  }
  const [command, ...commandArgs] = args.slice(dashes + 1);
  if (!command) throw new UsageError(`Name a command after two dashes, such as: ${EXAMPLE}`);

  const folders = listFoldersUpFrom(process.cwd());
  // As with SST, the command may run in a package of the app.
  const root = folders.find((folder) => existsSync(join(folder, "sst.config.ts")));
  if (root === undefined) {
    throw new UsageError(
      `There is no sst.config.ts in ${process.cwd()}. Run this in your app's folder.`,
    );
  }
  // Copy the shell's variables before the configuration loads the .env files. The command reads
  // those files by its own rules.
  const shellVariables = withoutAccount(process.env);
  const stateDirectory = state === undefined ? join(root, ".todoke/state") : resolve(state);
  const localVariables = await runInFolder(root, () =>
    prepareLocalVariables(root, stateDirectory, shellVariables),
  );
  const appFolders = folders.slice(0, folders.indexOf(root) + 1);
  const overrides = createAccountOverrides(
    localVariables.AWS_ENDPOINT_URL ?? "",
    appFolders,
    stateDirectory,
  );
  const variables = { ...shellVariables, ...overrides, ...withShellProofLinks(localVariables) };
  const binFolders = folders.map((folder) => join(folder, "node_modules/.bin"));
  return runChild(command, commandArgs, variables, binFolders);
}

function parseFlags(args: string[]) {
  const options = { state: { type: "string" }, help: { type: "boolean" } } as const;
  try {
    return parseArgs({ args, options }).values;
  } catch (error) {
    // Node's first sentence names the argument.
    const [sentence] = messageOf(error).split(". ");
    throw new UsageError(`${sentence}. Put two dashes before your command, such as: ${EXAMPLE}`);
  }
}

const listFoldersUpFrom = (folder: string): string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...listFoldersUpFrom(dirname(folder))];
