import { once } from "node:events";
import { constants } from "node:os";
import { delimiter } from "node:path";
import { isatty } from "node:tty";
import { asObject } from "@todoke/core/base/object";
import { spawn } from "cross-spawn";
import { messageOf } from "../base/usage-error.ts";

/**
 * Runs a command with this process's input and output, and passes signals on to it.
 *
 * @param programFolders are searched before `PATH`
 * @returns its exit status, as a shell reports it
 */
export async function runChild(
  command: string,
  args: readonly string[],
  variables: NodeJS.ProcessEnv,
  programFolders: readonly string[],
): Promise<number> {
  const env = { ...variables, PATH: [...programFolders, process.env.PATH].join(delimiter) };
  const child = spawn(command, args, { env, stdio: "inherit" });
  for (const signal of ["SIGTERM", "SIGHUP", "SIGQUIT", "SIGUSR2"] as const) {
    process.on(signal, () => child.kill(signal));
  }
  // A terminal sends Ctrl-C to the child too. Many servers skip their clean-up on a second one.
  const hasTerminal = [0, 1, 2].some(isatty);
  process.on("SIGINT", () => hasTerminal || child.kill("SIGINT"));
  try {
    await once(child, "exit");
  } catch (error) {
    const isMissing = asObject(error).code === "ENOENT";
    process.stderr.write(
      isMissing
        ? `There is no command "${command}" in node_modules/.bin or on the PATH. Check its name, or install it. For a line of shell code, use: npx todoke exec -- sh -c 'LINE'\n`
        : `The command "${command}" cannot be run: ${messageOf(error)}. If it is a script, put node before it.\n`,
    );
    return isMissing ? 127 : 126;
  }
  return child.signalCode ? 128 + constants.signals[child.signalCode] : (child.exitCode ?? 1);
}
