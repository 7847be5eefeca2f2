// A local run migrates its database, sends test events and kills functions in their transactions. So
// none of its processes may get a remote database, unless `--database-host` names the host.
import { readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { parseEnv } from "node:util";
import { LINK_PREFIX } from "@todoke/lambda/variables";
import { isLocalHost, normalizeHost } from "../base/hosts.ts";
import { UsageError } from "../base/usage-error.ts";
import { type DatabaseHost, type Environment, findDatabaseHosts } from "./database-hosts.ts";

/** Variables that a process of the run would get. */
export interface ReceivedVariables {
  readonly environment: Environment;
  /** Where a variable is from, in words that follow its name, such as "of the subscriber Mail". */
  describeOrigin(variable: string): string;
}

/**
 * @param received if several have the same host, the error names the first as its origin
 * @param allowedHosts from `--database-host`, normalized
 * @param command where the user must add the flag, if that is not the current command
 * @throws UsageError that lists each remote host that is not allowed. It has no other part of a URL.
 */
export function refuseRemoteDatabases(
  received: readonly ReceivedVariables[],
  allowedHosts: readonly string[],
  command?: string,
): void {
  const refused = received.flatMap(({ environment, describeOrigin }) =>
    findDatabaseHosts(environment)
      .filter(({ host }) => !isLocalHost(host) && !allowedHosts.includes(normalizeHost(host) ?? ""))
      .map((found) => ({
        host: found.isUnclear ? undefined : normalizeHost(found.host),
        origin: `${formatPath(found)} ${describeOrigin(found.path[0] ?? "")}`,
      })),
  );
  if (refused.length === 0) return;

  const firstOfEach = refused.filter(
    ({ host }, index) => refused.findIndex((other) => other.host === host) === index,
  );
  const lines = firstOfEach.map(({ host, origin }) =>
    host === undefined
      ? `  an unclear host, from ${origin}. Check its spelling. In a URL, percent-encode each @, / and ? of the user and the password.`
      : `  ${host}, from ${origin}`,
  );
  const flags = firstOfEach.map(({ host = "HOST" }) => `--database-host ${host}`).join(" ");
  throw new UsageError(
    [
      "Todoke has stopped before any connection, because this local run would get a remote database:",
      ...lines,
      `Remove that value, or set it to a local database. If test events and migrations may change that database, ${command ? `restart ${command} with` : "add"}: ${flags}`,
    ].join("\n"),
  );
}

/** Such as `DIRECT_URL` or `Resource.Database.host`. */
const formatPath = ({ path }: DatabaseHost): string =>
  path.join(".").replace(LINK_PREFIX, "Resource.");

/**
 * Says where a variable of this process is from. The `.env` files are already loaded into it.
 *
 * @param configurationFiles the files that the app was read from, which include its `.env` files
 */
export function describeOwnVariable(
  name: string,
  configurationFiles: readonly string[] = [],
): string {
  const value = process.env[name];
  const file = configurationFiles
    .filter((path) => basename(path).startsWith(".env"))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .find((path) => value !== undefined && parseEnv(readFileSync(path, "utf8"))[name] === value);
  return `in ${file ? basename(file) : "your shell"}`;
}
