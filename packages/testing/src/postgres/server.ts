import { execFile } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { spawnOwn } from "@todoke/local/base/own-process";
import type { EmbeddedPostgres } from "@todoke/local/engines/pglite";
import { notificationsTable } from "@todoke/postgres/notifications";
import { receiptsTable } from "@todoke/postgres/receipts";
import { Pool } from "pg";
import { findFreePort } from "../free-port.ts";
import { startEmptyPglite } from "./empty-pglite.ts";

export interface TestPostgres extends EmbeddedPostgres {
  /** False for PGlite, which runs one transaction at a time and has no timeouts or passwords. */
  readonly isReal: boolean;
  /** @returns the rows of the last statement */
  query(text: string, values?: unknown[]): Promise<Record<string, unknown>[]>;
  /** Stops a real server without a checkpoint, and waits until it has recovered. */
  crash(): Promise<void>;
}

/** TODOKE_TEST_POSTGRES=real requires an installed server, and =pglite ignores it. */
function findBinaries(): string | undefined {
  const choice = process.env.TODOKE_TEST_POSTGRES;
  if (choice === "pglite") return undefined;
  const binFolder = [
    ...(process.env.PATH ?? "").split(delimiter),
    ...globSync("/usr/lib/postgresql/*/bin"),
  ].find((folder) => ["initdb", "postgres"].every((name) => existsSync(join(folder, name))));
  if (binFolder === undefined && choice === "real") {
    throw new Error(
      "TODOKE_TEST_POSTGRES is real, but initdb is not on the PATH. Install Postgres.",
    );
  }
  return binFolder;
}

const binaries = findBinaries();
export const hasRealPostgres = binaries !== undefined;

/**
 * Starts a temporary database on loopback, with Todoke's table. Each PGlite is a copy of one database,
 * with the same system identifier. A test in which Todoke must tell two apart needs `hasRealPostgres`.
 */
export async function startPostgres(): Promise<TestPostgres> {
  const real = binaries === undefined ? undefined : await startReal(binaries);
  const server = real ?? (await startEmptyPglite());
  const openPool = () =>
    new Pool({ connectionString: server.url, max: 1, application_name: "test" }).on(
      "error",
      () => undefined,
    );
  let pool = openPool();
  await pool.query(receiptsTable + notificationsTable);
  return {
    url: server.url,
    isReal: hasRealPostgres,
    query: async (text, values) => [await pool.query(text, values)].flat().at(-1)?.rows ?? [],
    async crash() {
      if (real === undefined) throw new Error("PGlite cannot crash. Check hasRealPostgres");
      // Otherwise the next query could get a connection whose end the pool has not seen yet.
      await pool.end();
      pool = openPool();
      await real.restart("SIGQUIT");
    },
    async stop() {
      await pool.end();
      await server.stop();
    },
  };
}

const NOBODY = 65_534;
const isRoot = process.getuid?.() === 0;
/** Postgres and PgBouncer refuse to run as root. */
const buildSpawnOptions = (cwd: string) => ({
  cwd,
  env: { LC_ALL: "C" },
  ...(isRoot && { uid: NOBODY, gid: NOBODY }),
});

async function startReal(folder: string): Promise<Server> {
  const directory = mkdtempSync(join(tmpdir(), "todoke-postgres-"));
  if (isRoot) chownSync(directory, NOBODY, NOBODY);
  await promisify(execFile)(
    join(folder, "initdb"),
    ["--username=postgres", "--auth=trust", "--encoding=UTF8", "--no-sync", directory],
    buildSpawnOptions(directory),
  );
  const port = await findFreePort();
  const args = ["-D", directory, "-h", "127.0.0.1", "-p", String(port), "-k", "", "-F"];
  return startServer(join(folder, "postgres"), args, {
    directory,
    port,
    ready: "ready to accept connections",
    signal: "SIGINT",
  });
}

interface ServerOptions {
  /** This directory is deleted when the server stops. */
  readonly directory: string;
  readonly port: number;
  /** What the server logs when it has started. */
  readonly ready: string;
  /** The signal that stops the server without waiting for clients. */
  readonly signal: NodeJS.Signals;
}

interface Server extends EmbeddedPostgres {
  /** Ends the server with this signal, and starts it again with the same files and port. */
  restart(signal: NodeJS.Signals): Promise<void>;
}

export async function startServer(
  file: string,
  args: string[],
  options: ServerOptions,
): Promise<Server> {
  let end = await startProcess(file, args, options);
  return {
    url: `postgres://postgres:postgres@127.0.0.1:${options.port}/postgres`,
    async restart(signal) {
      await end(signal);
      end = await startProcess(file, args, options);
    },
    async stop() {
      await end(options.signal);
      rmSync(options.directory, { recursive: true, force: true });
    },
  };
}

/** @returns the function that ends the process */
async function startProcess(file: string, args: string[], { directory, ready }: ServerOptions) {
  const child = spawnOwn(file, args, {
    ...buildSpawnOptions(directory),
    stdio: ["ignore", "ignore", "pipe"],
  });
  const exited = once(child, "exit");
  await new Promise<void>((resolve, reject) => {
    let log = "";
    child.stderr?.on("data", (chunk) => {
      log = log.slice(-1_000) + chunk;
      if (log.includes(ready)) resolve();
    });
    exited.then(() => reject(new Error(`${file} did not start: ${log}`)), reject);
  });
  return async (signal: NodeJS.Signals) => {
    child.kill(signal);
    await exited;
  };
}
