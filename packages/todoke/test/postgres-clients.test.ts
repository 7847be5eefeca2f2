// Follows docs/recipes/test-postgres.md with each client other than Drizzle, which postgres.test.ts covers.
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { spawnOwn } from "@todoke/local/base/own-process";
import { findFreePort } from "@todoke/testing/free-port";
import { block, writeInto } from "@todoke/testing/manual";
import { installPackages, shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { installInto } from "./install.ts";

const PACKAGES =
  "pg@8.23.1 postgres@3.4.11 kysely@0.29.10 prisma@7.10.1 @prisma/client@7.10.1 @prisma/adapter-pg@7.10.1";

// The app's own packages are one folder above, where they do not meet the linked ones.
const root = mkdtempSync(join(tmpdir(), "todoke-clients-"));
const app = join(root, "shop");
const code = (start: string) => block("recipes/test-postgres.md", start);

/** The developer's own DATABASE_URL must never be used. */
const env = { ...process.env, DATABASE_URL: "" };

/** Each adds an invoice to its balance. Two find the database in the link, and two in the variable. */
const CLIENTS = [
  {
    name: "pg",
    setup: `import { Pool } from "pg";
      import { transaction } from "todoke/pg";
      const { host, port, username: user, password, database } = Resource.Database;
      const db = new Pool({ host, port, user, password, database, max: 1 });`,
    add: 'tx.query("insert into balances values ($1, $2) on conflict (id) do update set yen = balances.yen + $2", [id, yen])',
  },
  {
    name: "postgres.js",
    setup: `import postgres from "postgres";
      import { transaction } from "todoke/postgres";
      const { host, port, username, password, database } = Resource.Database;
      const db = postgres({ host, port, username, password, database, max: 1 });`,
    add: `tx\`insert into balances values (\${id}, \${yen}) on conflict (id) do update set yen = balances.yen + \${yen}\``,
  },
  {
    name: "Kysely",
    setup: `import { Kysely, PostgresDialect } from "kysely";
      import { Pool } from "pg";
      import { guardPool, transaction } from "todoke/kysely";
      const pool = guardPool(new Pool({ connectionString: process.env.DATABASE_URL, max: 1 }));
      const db = new Kysely({ dialect: new PostgresDialect({ pool }) });`,
    add: `tx.insertInto("balances").values({ id, yen })
      .onConflict((conflict) => conflict.column("id").doUpdateSet((column) => ({ yen: column("balances.yen", "+", yen) })))
      .execute()`,
  },
  {
    name: "Prisma 7",
    setup: `import { PrismaPg } from "@prisma/adapter-pg";
      import { Pool } from "pg";
      import { guardPool, transaction } from "todoke/prisma";
      import { PrismaClient } from "../generated/client.ts";
      const pool = guardPool(new Pool({ connectionString: process.env.DATABASE_URL, max: 1 }));
      const db = new PrismaClient({ adapter: new PrismaPg(pool) });`,
    add: "tx.balances.upsert({ where: { id }, create: { id, yen }, update: { yen: { increment: yen } } })",
  },
] as const;

const writeEvents = ({ setup, add }: (typeof CLIENTS)[number]) =>
  writeInto(
    app,
    "src/events.ts",
    `import { Resource } from "sst";
    import { defineEvent } from "todoke";
    import * as z from "zod";
    ${setup}
    export const invoicePaid = defineEvent({
      type: "invoice.paid",
      schema: z.object({ invoiceId: z.string(), customerId: z.string(), yen: z.int() }),
      eventId: ({ invoiceId }) => invoiceId,
      write: ({ customerId: id, yen }) => transaction(db, async (tx) => { await ${add}; }),
    });`,
  );

const FILES = {
  "schema.prisma": `generator client {
      provider = "prisma-client"
      output = "generated"
      importFileExtension = "ts"
    }
    datasource db {
      provider = "postgresql"
    }
    model balances {
      id String @id
      yen Int
    }`,
  "migrate.mjs": `import { readFileSync } from "node:fs";
    import { Pool } from "pg";
    const pool = new Pool({ connectionString: process.env.DATABASE_URL });
    await pool.query("create table balances (id text primary key, yen integer not null)");
    await pool.query(readFileSync("todoke.sql", "utf8"));
    await pool.end();`,
  "package.json":
    '{ "name": "shop", "type": "module", "scripts": { "migrate": "node migrate.mjs" } }',
  "sst.config.ts": block("postgres.md", "// sst.config.ts"),
  "src/migrator.ts": "export const handler = async () => ({});",
  "src/consumer.ts": block("getting-started.md", "// src/consumer.ts"),
  "src/balance.test.ts": code("// src/balance.test.ts"),
};

let stop: (() => Promise<unknown>) | undefined;

beforeAll(async () => {
  await installPackages(root, PACKAGES);
  await installInto(app, ["vitest"]);
  symlinkSync("../vitest/vitest.mjs", join(app, "node_modules/.bin/vitest"));
  for (const [file, text] of Object.entries(FILES)) writeInto(app, file, text);
  writeEvents(CLIENTS[0]);
  // Generating needs no schema engine. With this variable set, Prisma does not download one.
  await shell(app, "node ../node_modules/prisma/build/index.js generate", {
    ...env,
    CHECKPOINT_DISABLE: "1",
    PRISMA_SCHEMA_ENGINE_BINARY: process.execPath,
  });
  await shell(app, "node_modules/.bin/todoke sql > todoke.sql", env);

  // Without npx, and with `exec`, so that the signal reaches Todoke.
  const start = code("npx todoke start").trim().replace("npx ", "exec node_modules/.bin/");
  const system = spawnOwn("sh", ["-c", `${start} --port ${await findFreePort()}`], {
    cwd: app,
    env,
  });
  const ended = once(system, "exit");
  stop = () => {
    system.kill("SIGTERM");
    return ended;
  };
  let output = "";
  for (const stream of [system.stdout, system.stderr]) {
    stream?.on("data", (chunk) => {
      output += chunk;
    });
  }
  await vi.waitFor(() => expect(output).toMatch(/embedded PGlite.*is running/s), 100_000);
});
afterAll(async () => {
  await stop?.();
  rmSync(root, { recursive: true, force: true });
});

// All share one database, so these runs also show that the test can be repeated.
test.each(CLIENTS)("the page's test passes with $name", async (client) => {
  writeEvents(client);
  expect(await shell(app, code("npx todoke exec"), env)).toMatch(/Tests +1 passed/);
});

test("the page's test is skipped outside `todoke exec`", async () => {
  writeEvents(CLIENTS[0]);
  const command = code("npx todoke exec").replace("npx todoke exec -- ", "");
  // If the test did run, its clients would look for a socket in the app's folder.
  expect(await shell(app, command, { ...env, PGHOST: app })).toMatch(/Tests +1 skipped/);
});
