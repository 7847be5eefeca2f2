import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { asObject } from "@todoke/core/base/object";
import type { Declared, Owners } from "./names.ts";
import { findProcess } from "./own-process.ts";
import { messageOf, UsageError } from "./usage-error.ts";

/**
 * The folder in which a local system keeps its tables, queues and logs between runs. It does not
 * depend on `--stage`: two stages share their data, unless each has its own `--state`.
 */
export type State = Awaited<ReturnType<typeof openState>>;

export type Variables = Readonly<Record<string, string>>;

const LOCK = "lock";
const ENVIRONMENT = "environment.json";
/** The same variables, for `node --env-file`. */
const ENV_FILE = "local.env";
const SOURCES = "sources.json";
const DATABASE = "database.json";
const COMPONENTS = "components.json";

/** What the runs so far have known about the app's components. */
export interface StoredComponents {
  readonly owners: Owners;
  /** In the last run. */
  readonly declared: Declared;
}

/** The Postgres database of a running system. It holds no password of the user's. */
export type StoredDatabase =
  | { readonly kind: "none" }
  | { readonly kind: "embedded"; readonly url: string }
  /** `address` is `HOST:PORT/DATABASE`. */
  | { readonly kind: "named"; readonly address: string };

/** With the hosts of `--database-host`, which also apply to `todoke exec`. */
type DatabaseFile = StoredDatabase & { readonly allowedHosts?: readonly string[] | undefined };

/**
 * Locks a state folder for this process, replacing a stale lock. Only the current user can read the
 * folder, because events may hold personal data.
 *
 * @param fresh deletes everything that earlier runs stored
 * @throws UsageError if another run uses the folder, or it cannot be a state folder
 */
export async function openState(directory: string, fresh: boolean) {
  const path = (name: string) => join(directory, name);
  const owner = readLockOwner(directory);
  if (owner !== undefined && owner !== process.pid) {
    throw new UsageError(
      `${directory} is in use by process ${owner}. Stop it (Ctrl-C in its terminal), choose another folder with --state DIR, or delete ${path(LOCK)} if that process is not Todoke.`,
    );
  }
  try {
    mkdirSync(directory, { recursive: true });
    const stored = readdirSync(directory).filter((name) => name !== LOCK);
    if (fresh && stored.length > 0 && !stored.includes("queues")) {
      throw new Error("it holds files that are not Todoke's, and --fresh would delete them");
    }
    writeFileSync(path(LOCK), `${process.pid}\n${findProcess(process.pid)?.started}`);
    rmSync(path(DATABASE), { force: true });
    await stopOrphanedEngine(directory);
    if (fresh) for (const name of stored) rmSync(path(name), { recursive: true, force: true });
    // Marks the folder as Todoke's, even if the start fails before the queues exist.
    mkdirSync(path("queues"), { recursive: true });
    chmodSync(directory, 0o700);
  } catch (error) {
    const causes: Variables = { EEXIST: "it is a file", ENOTDIR: "its parent is a file" };
    throw new UsageError(
      `${directory} cannot be the state folder: ${causes[String(asObject(error).code)] ?? messageOf(error)}. Choose another: --state DIR`,
    );
  }
  const variables: Record<string, string> = {};
  const readJson = (name: string) =>
    existsSync(path(name)) ? JSON.parse(readFileSync(path(name), "utf8") || "null") : undefined;
  return {
    directory,
    path,
    /** Whether an earlier run has stored queues here. */
    hasRun: readdirSync(path("queues")).length > 0,
    /** The variables of the last run. Call it before `rememberEnvironment`. */
    lastEnvironment: (): Variables => readJson(ENVIRONMENT) ?? {},
    /** @returns undefined in a new folder, and in one from a version that ran only one component */
    readComponents: (): StoredComponents | undefined => readJson(COMPONENTS) ?? undefined,
    rememberComponents(components: StoredComponents) {
      // Write the file atomically, because a component finds its tables only by this file.
      writeFileSync(path(`${COMPONENTS}.new`), JSON.stringify(components, undefined, 2));
      renameSync(path(`${COMPONENTS}.new`), path(COMPONENTS));
    },
    /** Stores the DynamoDB engine's process id, so that the next run can make sure it has ended. */
    rememberEngine: (pid: number | undefined) => writeFileSync(path("engine"), String(pid)),
    /** Adds to the stored variables, for commands and scripts that connect to a running system. */
    rememberEnvironment(newVariables: Variables) {
      Object.assign(variables, newVariables);
      writeFileSync(path(ENVIRONMENT), JSON.stringify(variables, undefined, 2));
      const lines = Object.entries(variables).map(([name, value]) => `${name}='${value}'\n`);
      writeFileSync(path(ENV_FILE), lines.join(""));
    },
    /** Stores the addresses of what the system runs, for `todoke exec`. */
    rememberSources: (sources: object) => writeFileSync(path(SOURCES), JSON.stringify(sources)),
    /** Call it after the migrations: `todoke exec` runs nothing before. */
    rememberDatabase: (database: DatabaseFile) =>
      writeFileSync(path(DATABASE), JSON.stringify(database)),
    /** Lets another run use the folder. */
    release: () => rmSync(path(LOCK), { force: true }),
  };
}

/** @returns the variables of the system that runs on this state folder, if one does */
export function readEnvironment(directory: string): Variables | undefined {
  const file = join(directory, ENVIRONMENT);
  if (readLockOwner(directory) === undefined || !existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, "utf8"));
}

/** Call it after `readDatabase` has found a running system. */
export function readSources(directory: string): Readonly<Record<string, string>> {
  const file = join(directory, SOURCES);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
}

/** @returns undefined if no system runs on this state folder, or it is still starting */
export function readDatabase(directory: string): DatabaseFile | undefined {
  const file = join(directory, DATABASE);
  if (readLockOwner(directory) === undefined || !existsSync(file)) return undefined;
  return JSON.parse(readFileSync(file, "utf8"));
}

/** @returns undefined if the lock is stale: its process has ended, or the id has been reused */
function readLockOwner(directory: string): number | undefined {
  const { pid, started } = readProcessFile(join(directory, LOCK));
  const lockProcess = findProcess(pid);
  if (lockProcess === undefined) return undefined;
  return started === lockProcess.started ? pid : undefined;
}

/**
 * The engine of a killed run may still hold the database file. Its id may have been reused, so the
 * process is killed only if its command line names this folder as its database.
 */
async function stopOrphanedEngine(directory: string): Promise<void> {
  const { pid } = readProcessFile(join(directory, "engine"));
  const database = new RegExp(`(--db-path|-dbPath)[\0 ]${RegExp.escape(directory)}[/\0 ]`);
  if (pid === undefined || !database.test(findProcess(pid)?.commandLine ?? "")) return;
  process.kill(pid, "SIGKILL");
  while (findProcess(pid)) await wait(10);
}

function readProcessFile(file: string): { pid: number | undefined; started: string | undefined } {
  const [id, started] = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return { pid: Number(id) > 0 ? Number(id) : undefined, started };
}
