import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import type { EmbeddedPostgres } from "@todoke/local/engines/pglite";
import { findFreePort } from "../free-port.ts";
import { hasRealPostgres, startServer } from "./server.ts";

const binary = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"]
  .map((folder) => join(folder, "pgbouncer"))
  .find((file) => existsSync(file));

/** With TODOKE_TEST_POSTGRES=real, a missing PgBouncer fails its tests instead of skipping them. */
export const usesPgBouncer =
  hasRealPostgres && (binary !== undefined || process.env.TODOKE_TEST_POSTGRES === "real");

/** Starts PgBouncer in transaction mode. Like many poolers, it does not keep prepared statements. */
export async function startPgBouncer(target: string): Promise<EmbeddedPostgres> {
  if (binary === undefined) throw new Error("pgbouncer is not on the PATH. Install PgBouncer.");
  const directory = mkdtempSync(join(tmpdir(), "todoke-pgbouncer-"));
  chmodSync(directory, 0o755);
  const port = await findFreePort();
  const minorVersion = Number(String(execFileSync(binary, ["-V"])).split(".")[1]);
  const settings = `[databases]
postgres = host=127.0.0.1 port=${new URL(target).port} user=postgres
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = any
pool_mode = transaction
server_login_retry = 1
${minorVersion >= 21 ? "max_prepared_statements = 0" : ""}
`;
  writeFileSync(join(directory, "pgbouncer.ini"), settings);
  return startServer(binary, ["pgbouncer.ini"], {
    directory,
    port,
    ready: "process up",
    signal: "SIGKILL",
  });
}
