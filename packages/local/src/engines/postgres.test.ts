// No function runs here, and the migration only writes a file. So nothing connects to these hosts.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type App, type AppFunction, defaultIdentity } from "../base/app.ts";
import type { Variables } from "../base/state.ts";
import { findDatabaseHosts } from "./database-hosts.ts";
import { providePostgres } from "./postgres.ts";

const REMOTE = "postgres://me:sesame@db.invalid/shop";
const LOCAL = "postgres://me@127.0.0.1:1/shop";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "todoke-postgres-"));
  // The developer's shell can have databases of its own.
  for (const { path } of findDatabaseHosts(process.env)) vi.stubEnv(path[0] ?? "", undefined);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

const withVariables = (environment: Variables = {}): AppFunction => ({ module: "", environment });
const withDev = (host: string): Variables => ({
  SST_RESOURCE_Db: JSON.stringify({ type: "sst.aws.Postgres", host, port: 1, database: "shop" }),
});
const withSecret = withVariables({ SST_RESOURCE_Url: JSON.stringify({ value: REMOTE }) });
const plain: App = {
  consumer: withVariables(),
  sweeper: withVariables(),
  subscribers: {},
  tables: {},
};
const hasMigrated = (): boolean => existsSync(join(directory, "migrated"));

const provide = (app: Partial<App>, { migrates = true, databaseHosts = ["other.invalid"] } = {}) =>
  providePostgres({
    app: { ...plain, ...app },
    files: [],
    directory: join(directory, "pglite"),
    migrate: migrates ? `echo > "${join(directory, "migrated")}"` : undefined,
    databaseHosts,
    onProblem: () => {},
  });

test.each<[string, Partial<App>, Variables]>([
  ["DATABASE_URL in your shell", {}, { DATABASE_URL: REMOTE }],
  [
    "DIRECT_URL in your shell, which the --migrate command inherits",
    {},
    { DATABASE_URL: LOCAL, DIRECT_URL: REMOTE },
  ],
  [
    "PGHOST in your shell, which the --migrate command inherits",
    {},
    { DATABASE_URL: "postgres:///shop", PGHOST: "db.invalid" },
  ],
  [
    "Resource.Db.host of the consumer of Events",
    { consumer: withVariables(withDev("db.invalid")) },
    {},
  ],
  [
    "REPLICA of the consumer of Events",
    { consumer: withVariables({ DATABASE_URL: LOCAL, REPLICA: REMOTE }) },
    {},
  ],
  ["Resource.Url.value of the subscriber Mail", { subscribers: { Mail: withSecret } }, {}],
  ["Resource.Url.value of the route Api", { routes: { Api: withSecret } }, { DATABASE_URL: LOCAL }],
  [
    "DATABASE_URL of the consumer of Ledger",
    {
      otherComponents: [
        {
          ...plain,
          identity: { ...defaultIdentity, component: "Ledger" },
          consumer: withVariables({ DATABASE_URL: REMOTE }),
        },
      ],
    },
    {},
  ],
])("%s stops the migration, until its host is named", async (origin, app, shell) => {
  for (const [name, value] of Object.entries(shell)) vi.stubEnv(name, value);
  await expect(provide(app)).rejects.toThrow(`\n  db.invalid, from ${origin}\n`);
  expect(hasMigrated()).toBe(false);
  await provide(app, { databaseHosts: ["db.invalid"] });
  expect(hasMigrated()).toBe(true);
});

test("a URL is checked in a link that also has a value of the local database", async () => {
  vi.stubEnv("DATABASE_URL", LOCAL);
  const template = [
    "postgres://localhost/",
    { source: "database.database" },
    "?host=db.invalid",
  ] as const;
  const Api = { module: "", late: [{ variable: "SST_RESOURCE_Db", path: ["url"], template }] };
  await expect(provide({ routes: { Api } })).rejects.toThrow("Resource.Db.url of the route Api");
});

test("an empty DATABASE_URL stands for PGlite, and the other URLs are still checked", async () => {
  vi.stubEnv("DATABASE_URL", "");
  vi.stubEnv("DIRECT_URL", REMOTE);
  await expect(provide({})).rejects.toThrow("db.invalid, from DIRECT_URL");
});

test("a function's URL is checked even if the app has no transaction()", async () => {
  const providing = provide({ subscribers: { Mail: withSecret } }, { migrates: false });
  await expect(providing).rejects.toThrow("of the subscriber Mail");
});

test("the shell's URLs do not stop an app without Postgres", async () => {
  vi.stubEnv("DATABASE_URL", REMOTE);
  expect((await provide({}, { migrates: false })).database).toEqual({ kind: "none" });
});

test("without --migrate, only DATABASE_URL of the shell reaches an app with transaction()", async () => {
  const bundle = join(directory, "bundle.mjs");
  writeFileSync(bundle, "select 1 from todoke_receipts");
  const options = { app: plain, files: [bundle], directory, onProblem: () => {} };
  vi.stubEnv("DATABASE_URL", REMOTE);
  await expect(providePostgres(options)).rejects.toThrow("from DATABASE_URL in your shell");
  vi.stubEnv("DATABASE_URL", LOCAL);
  vi.stubEnv("DIRECT_URL", REMOTE);
  expect((await providePostgres(options)).database).toMatchObject({ address: "127.0.0.1:1/shop" });
});

test.each(["localhost", "postgres", "/var/run/pg.d"])(
  "values that dev settings for %s replace do not stop the run",
  async (host) => {
    vi.stubEnv("DATABASE_URL", REMOTE);
    vi.stubEnv("SST_RESOURCE_Db", withDev("stage.invalid").SST_RESOURCE_Db);
    const consumer = withVariables({ ...withDev(host), DATABASE_URL: REMOTE });
    const { app } = await provide({ consumer, sweeper: withSecret });
    expect(JSON.stringify(app.consumer)).not.toContain("invalid");
    expect(hasMigrated()).toBe(true);
  },
);
