// These tests only read text. They open no connection.
import { expect, test } from "vitest";
import { parseFlags } from "../commands/flags.ts";
import type { Environment } from "./database-hosts.ts";
import { refuseRemoteDatabases } from "./remote-databases.ts";

/** @returns the error's message, or undefined if the variables are accepted */
function check(environment: Environment, ...hosts: string[]): string | undefined {
  const args = hosts.flatMap((host) => ["--database-host", host]);
  const { databaseHosts } = parseFlags(args, "npm start");
  try {
    refuseRemoteDatabases([{ environment, describeOrigin: () => "in .env" }], databaseHosts);
    return undefined;
  } catch (error) {
    return String(error);
  }
}

test.each([
  ...["localhost", "LOCALHOST:5432", "localhost.", "db.localhost", "localhost.localdomain"],
  ...["127.0.0.1", "127.9.8.7:5432", "127.1", "2130706433", "0x7f.0.0.1", "0.0.0.0"],
  ...["[::1]", "[0:0:0:0:0:0:0:1]:5432", "[::ffff:127.0.0.1]", "[::]"],
  ...["postgres", "shop_db-1:5432", "Host.Docker.Internal", "one:5432,[::1]:5433,two"],
  ...["", "%2Fvar%2Frun%2Fpg.d"],
])("the host %j needs no flag", (host) => {
  expect(check({ URL: `postgres://first.last:a@b.c@${host}/shop.v2` })).toBeUndefined();
});

test.each<Environment>([
  { URL: "postgres:///shop?host=/var/run/pg.d" },
  { URL: "postgres://localhost/shop?hostaddr=::1&user=me@shop.invalid" },
  { URL: "postgres://[::1]:5432/shop?user=me@shop.invalid" },
  { URL: "postgres://me:50%off#1@localhost/shop" },
  { URL: "postgres:///shop", PGHOST: "/tmp,C:\\pg.d,@pg.socket,db", PGHOSTADDR: "" },
  { URL: `postgres://\${DB_HOST}/shop`, DB_HOST: "localhost" },
  { URL: `postgres://me:sesame@\${DB_HOST:-localhost}:\${DB_PORT:-5432}/shop` },
  { URL: "postgres://me:se$HOME@$DB_HOST/shop", DB_HOST: "localhost", HOME: "/home/me" },
  { SITE: "https://shop.invalid", NOTE: "Moved to postgres://db.invalid/shop", TEXT: "{ no JSON" },
  { SST_RESOURCE_Mail: '{"host":"smtp.invalid","port":25}' },
])("%j is accepted", (environment) => {
  expect(check(environment)).toBeUndefined();
});

test.each([
  ["postgres://me:sesame@db.invalid:5432/shop", "db.invalid"],
  [" POSTGRESQL://me:sesame@DB.Invalid./shop", "db.invalid"],
  ["postgres://me:sesame@localhost.db.invalid", "localhost.db.invalid"],
  ["postgres://me:sesame@127.0.0.1.db.invalid", "127.0.0.1.db.invalid"],
  ["postgres://me:sesame@db%2Einvalid/shop", "db.invalid"],
  ["postgres://me:sesame@db。invalid/shop", "db.invalid"],
  ["postgres://me:open#sesame@db.invalid/shop", "db.invalid"],
  ["postgres://me:sesame@localhost/shop?host=db.invalid", "db.invalid"],
  ["postgres://me:sesame@db.invalid/shop?host=localhost", "db.invalid"],
  ["postgres://me:sesame@/shop?host=localhost&host=db,db.invalid", "db.invalid"],
  ["postgres://localhost?password=sesame&hostaddr=192.0.2.1", "192.0.2.1"],
  ["postgres://me:sesame@localhost:5432,db.invalid:5432/shop", "db.invalid"],
  ["postgres://me:sesame@3221225985/shop", "192.0.2.1"],
  ["postgres://me:sesame@0xc0000201/shop", "192.0.2.1"],
  ["postgres://me:sesame@[2001:DB8:0::1]:5432/shop", "2001:db8::1"],
  ["postgres://me:sesame@[::ffff:192.0.2.1]/shop", "::ffff:c000:201"],
  ["pg://me:sesame@db.invalid/shop", "db.invalid"],
  ["jdbc:postgresql://db.invalid/shop?password=sesame", "db.invalid"],
  ["postgresql+psycopg://me:sesame@db.invalid/shop", "db.invalid"],
  ["prisma+postgres://db.invalid/?api_key=sesame", "db.invalid"],
])("%s needs --database-host %s", (URL, host) => {
  const message = check({ URL }, "other.invalid");
  expect(message).toContain(`\n  ${host}, from URL in .env\n`);
  expect(message).toContain(`add: --database-host ${host}`);
  expect(message).not.toContain("sesame");
  expect(check({ URL }, "other.invalid", host.toUpperCase())).toBeUndefined();
});

test.each<[Environment, string]>([
  [{ URL: "postgres:///shop", PGHOST: "db.invalid" }, "PGHOST"],
  [{ PGHOSTADDR: "127.0.0.1,192.0.2.1" }, "PGHOSTADDR"],
  [{ URL: `postgres://\${DB_HOST}/shop`, DB_HOST: "db.invalid" }, "URL"],
  [{ SST_RESOURCE_Db: '{"type":"sst.aws.Aurora","host":"db.invalid"}' }, "Resource.Db.host"],
  [{ SST_RESOURCE_Db: '{"host":"db.invalid","database":"shop"}' }, "Resource.Db.host"],
  [{ SST_RESOURCE_Db: '{"urls":["postgres://db.invalid"]}' }, "Resource.Db.urls.0"],
  [
    { SST_RESOURCE_Db: JSON.stringify({ value: '{"host":"db.invalid","dbname":"shop"}' }) },
    "Resource.Db.value.host",
  ],
])("%j is refused, and the error names %s", (environment, origin) => {
  expect(check(environment)).toContain(`, from ${origin} in .env\n`);
});

test.each([
  "postgres://me:sesame/1@db.invalid/shop",
  "postgres://me:sesame?1@db.invalid/shop",
  "postgres://me:open@sesame.now/1@db.invalid/shop",
])("no part of the password of %s is printed as a host", (URL) => {
  expect(check({ URL })).toContain("an unclear host, from URL in .env");
  expect(check({ URL })).not.toContain("sesame");
});

test("one error lists each host once", () => {
  const urls = { A: "postgres://a.invalid", B: "postgres://b.invalid", C: "postgres://a.invalid" };
  expect(check(urls)).toMatch(
    /:\n {2}a.invalid, from A in .env\n {2}b.invalid, from B in .env\n.*add: --database-host a.invalid --database-host b.invalid$/,
  );
});

test.each([
  "",
  "*.invalid",
  "a.invalid,b.invalid",
  "db.invalid:5432",
  "postgres://me:sesame@db.invalid",
])("--database-host refuses %j, and does not repeat it", (host) => {
  expect(() => check({}, host)).toThrow(/^--database-host takes one host name .* no port or URL$/);
});
