// Finds the database hosts that a process can learn from its environment variables.
import { unescape as unescapeUrlPart } from "node:querystring";
import { asObject } from "@todoke/core/base/object";

export type Environment = Readonly<Record<string, string | undefined>>;

export interface DatabaseHost {
  /** As it is written, without a port. It can be the folder of a Unix socket. */
  readonly host: string;
  /** Set if the URL has no clear end of its password, so that `host` may be a part of that. */
  readonly isUnclear?: boolean;
  /** The variable's name, and then the keys inside its JSON. */
  readonly path: readonly string[];
}

/** Migration tools also have `jdbc:postgresql`, `postgresql+psycopg` and `prisma+postgres`. pg accepts `pg`. */
const POSTGRES_SCHEME = /^\s*(jdbc:|\w+\+)?(postgres(ql)?|pg)(\+\w+)?:\/\//i;

/** Clients use these for a URL without a host, and if they get no URL at all. */
const HOST_VARIABLES = ["PGHOST", "PGHOSTADDR"];

export function findDatabaseHosts(environment: Environment): DatabaseHost[] {
  return Object.entries(environment).flatMap(([name, value = ""]) => {
    const expanded = expand(value, environment);
    return HOST_VARIABLES.includes(name)
      ? splitHosts(expanded).map((host) => ({ host, path: [name] }))
      : findInValue(parseJsonObject(value) ?? expanded, [name]);
  });
}

/**
 * Node leaves `${DB_HOST}`, `${DB_HOST:-localhost}` and `$DB_HOST` of a `.env` file as they are, but
 * Prisma and dotenv-expand replace them. A plain `$` counts only as the host, because a password can have one.
 */
const expand = (value: string, environment: Environment): string =>
  value
    .replace(
      /\$\{(\w+)(?::?-([^}]*))?\}/g,
      (_, name: string, fallback = "") => environment[name] || fallback,
    )
    .replace(/(?<=@)\$(\w+)/g, (text, name: string) => environment[name] ?? text);

/** A link is JSON, and the value of a secret in it can be JSON again. */
function findInValue(value: unknown, path: readonly string[]): DatabaseHost[] {
  if (typeof value === "string") {
    return POSTGRES_SCHEME.test(value)
      ? readUrlHosts(value).map((found) => ({ ...found, path }))
      : findInValue(parseJsonObject(value), path);
  }
  if (typeof value !== "object" || value === null) return [];
  // A host alone could be that of a mail server. `dbname` is the name in a secret of RDS.
  const { type, database, dbname } = asObject(value);
  const isDatabase =
    type === "sst.aws.Postgres" || type === "sst.aws.Aurora" || Boolean(database ?? dbname);
  return Object.entries(value).flatMap(([key, child]) =>
    isDatabase && key === "host" && typeof child === "string" && !child.includes("://")
      ? splitHosts(child).map((host) => ({ host, path: [...path, key] }))
      : findInValue(child, [...path, key]),
  );
}

function parseJsonObject(text: string): unknown {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Every host that some client would take from the URL. They disagree: `?host=` replaces the host in
 * pg, but postgres.js 3 ignores it. `URL` and pg's parser cannot do this work, because they reject
 * `a:5432,b:5432`, which libpq and postgres.js accept.
 *
 * @see https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING-URIS
 */
function readUrlHosts(url: string): Omit<DatabaseHost, "path">[] {
  const afterScheme = url.replace(POSTGRES_SCHEME, "").trim();
  const [authority = ""] = afterScheme.split(/[/?]/);
  const rest = afterScheme.slice(authority.length);
  const hostList = authority.slice(authority.lastIndexOf("@") + 1);
  const query = new URLSearchParams(/\?.*/s.exec(rest)?.[0]);
  const inQuery = [...query.getAll("host"), ...query.getAll("hostaddr")].flatMap(splitHosts);
  // In `me:pass/word@db.example.com`, the password has a slash that is not encoded. What looks like
  // the host and the port is then `me:pass`. It is kept whole, so that it is no valid host.
  const isUnclear = rest.includes("@");
  const hasInvalidPort = /:\d*[^\d,][^:\]]*$/.test(hostList.replace(/\[.*?\]/g, ""));
  const inAuthority =
    isUnclear && hasInvalidPort ? [hostList] : splitHosts(unescapeUrlPart(hostList));
  return [...inAuthority, ...inQuery].map((host) => ({ host, isUnclear }));
}

/** `a:5432,[::1]:5433` has the hosts `a` and `[::1]`. An IPv6 address without brackets has no port. */
const splitHosts = (list: string): string[] =>
  list
    .split(",")
    .map((entry) => entry.trim().replace(/^(\[.*\]|[^:]*):[^:\\]*$/, "$1"))
    .filter(Boolean);
