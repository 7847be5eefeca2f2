import { spawnSync } from "cross-spawn";

/**
 * Like `execFileSync`, but it can also start npm and npx on Windows, where they are scripts.
 *
 * @returns the program's standard output
 * @throws Error with the field `stderr`, if the program fails or cannot start
 */
export function runProgram(
  program: string,
  args: readonly string[],
  options: { readonly cwd?: string; readonly input?: string },
): string {
  const { error, status, stdout, stderr } = spawnSync(program, args, {
    ...options,
    encoding: "utf8",
  });
  if (status === 0 && error === undefined) return stdout;
  const message = `Command failed: ${[program, ...args].join(" ")}\n${stderr ?? ""}`.trim();
  throw Object.assign(error ?? new Error(message), { stderr });
}
