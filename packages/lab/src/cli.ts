// What the lab's commands share: flags, exit status, the working folder and text output.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { type ParseArgsOptionsConfig, parseArgs } from "node:util";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";

/** A lab command. It takes the arguments after its name and returns the exit status. */
export type Command = (args: readonly string[]) => Promise<number>;

/** Runs a command and exits with its status. Child processes end with this process. */
export async function runCommandAndExit(command: Command): Promise<never> {
  process.exit(await command(process.argv.slice(2)).catch(reportError));
}

/** An error that the user can fix gets one line and status 2. Any other error gets its stack. */
function reportError(error: unknown): number {
  const text = messageOf(error);
  // The messages of Node, SQLite and dynoxide for a full disk.
  const isFull = /\bENOSPC\b|no space left on device|disk is full/i.test(text);
  const line = isFull ? "The disk is full. Free some space and run the command again." : text;
  const isExpected = error instanceof UsageError || isFull;
  process.stderr.write(`${isExpected || !(error instanceof Error) ? line : error.stack}\n`);
  return isExpected ? 2 : 1;
}

/**
 * Reads the flags of one command. With `--help`, it prints `usage` and exits.
 *
 * @param name the command as it is typed, such as `lab -- matrix`
 * @throws UsageError with one line that names the flag
 */
export function readFlags<Options extends ParseArgsOptionsConfig>(
  name: string,
  usage: string,
  args: readonly string[],
  options: Options,
) {
  try {
    const help = { type: "boolean" } as const;
    const { values } = parseArgs({ args: [...args], options: { ...options, help } });
    if (!args.includes("--help")) return values;
    process.stdout.write(usage);
    process.exit(0);
  } catch (error) {
    // Node's first sentence names the flag. The rest is about positional arguments.
    const [sentence = ""] = messageOf(error).split(/[.\n] ?/);
    throw new UsageError(`${sentence}. See npm run ${name} --help`);
  }
}

/** @throws UsageError if `value` is not in `values` */
export function parseChoice<Value extends string>(
  flag: string,
  value: string,
  values: readonly Value[],
): Value {
  const match = values.find((choice) => choice === value);
  if (match !== undefined) return match;
  throw new UsageError(`${flag} takes ${values.join(" or ")}, not "${value}"`);
}

/** @throws UsageError if `text` is not a whole number, or has more than nine digits */
export function parseWholeNumber(flag: string, text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new UsageError(`${flag} takes a whole number, not "${text}"`);
}

/**
 * Runs an experiment in a new folder. A folder that the user named is kept if the experiment
 * finishes, whatever its result. In all other cases the folder is deleted.
 *
 * @throws UsageError if the folder exists or cannot be created
 */
export async function runInNewFolder(
  requestedPath: string | undefined,
  experiment: (folder: string) => Promise<number>,
): Promise<number> {
  const folder =
    requestedPath === undefined
      ? mkdtempSync(join(tmpdir(), "todoke-lab-"))
      : createFolder(requestedPath);
  let isKept = false;
  process.once("exit", () => isKept || rmSync(folder, { recursive: true, force: true }));
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(signal, () => process.exit(130));
  }
  const status = await experiment(folder);
  isKept = requestedPath !== undefined;
  return status;
}

/** Fails if the folder exists, so that the user's files are never overwritten or deleted. */
function createFolder(requestedPath: string): string {
  const folder = resolve(requestedPath);
  try {
    mkdirSync(dirname(folder), { recursive: true });
    mkdirSync(folder);
    return folder;
  } catch (error) {
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code === "EEXIST")
      throw new UsageError(`${requestedPath} already exists. Choose a new folder.`);
    throw new UsageError(
      `${requestedPath} cannot be created (${code ?? error}). Choose another folder.`,
    );
  }
}

export const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Text in columns; every cell but the last is padded. */
export function formatColumns(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  const formatRow = (row: readonly string[]) =>
    row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ");
  return rows.map((row) => `${formatRow(row).trimEnd()}\n`).join("");
}

/** A text of the report, in English and Japanese. */
export interface Translated {
  readonly en: string;
  readonly ja: string;
}
