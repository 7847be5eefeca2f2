// Follows docs/postgres.md in a Drizzle app that has tables, migrations and data before Todoke.

import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { block, readDocsPage, writeInto } from "@todoke/testing/manual";
import { startPostgres, type TestPostgres } from "@todoke/testing/postgres/server";
import { installPackages, shell } from "@todoke/testing/shell";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ofType, runDeployed } from "./deployed.ts";
import { checkTypes, installInto } from "./install.ts";
import { openAccount } from "./sst/deploy.ts";

const PACKAGES = "pg@8.23.1 @types/pg@8.23.1 @electric-sql/pglite@0.6.4";

/** What SST does is slow, and does not depend on Drizzle's version. */
const VERSIONS = [
  { name: "0.x", drizzle: "drizzle-orm@0.45.4 drizzle-kit@0.31.11", withSst: true },
  { name: "1.0", drizzle: "drizzle-orm@1.0.0-rc.6 drizzle-kit@1.0.0-rc.6", withSst: false },
];

/** Todoke's tables have the types of the app's own Drizzle. */
const QUERIES = `import { lt } from "drizzle-orm";
  import { todokeNotifications, todokeReceipts } from "todoke/drizzle";
  import { db } from "./db";
  const rows = await db.select().from(todokeReceipts);
  rows satisfies { eventId: string; digest: string | null; recordedAt: Date }[];
  // @ts-expect-error: it can be null
  rows satisfies { digest: string }[];
  db.insert(todokeNotifications).values({ component: "c", eventId: "e", notification: "n" });
  // @ts-expect-error: a column is missing
  db.insert(todokeNotifications).values({ component: "c", eventId: "e" });
  db.delete(todokeReceipts).where(lt(todokeReceipts.recordedAt, new Date()));`;

describe.each(VERSIONS)("Drizzle $name", ({ drizzle, withSst }) => {
  // The app's own packages are one folder above, where they do not meet the linked ones.
  const root = mkdtempSync(join(tmpdir(), "todoke-drizzle-"));
  const app = join(root, "shop");

  const code = (start: string) => block("postgres.md", start);
  function copy(...files: string[]): void {
    for (const file of files) writeInto(app, file, code(`// ${file}`));
  }
  /** Commands that are not from the page start without npx, which takes a second. */
  const PATH = `${app}/node_modules/.bin:${root}/node_modules/.bin:${process.env.PATH}`;
  /** The developer's own DATABASE_URL must never be used. */
  const run = (script: string, DATABASE_URL = "") =>
    shell(app, script, { ...process.env, PATH, DATABASE_URL });
  const message = (invoiceId: string, yen: number) =>
    JSON.stringify({ type: "invoice.paid", data: { invoiceId, customerId: "C-7", yen } });

  let postgres: TestPostgres;
  const balance = async (id: string) =>
    (await postgres.query("select yen from balances where id = $1", [id]))[0]?.yen;
  const address = () => ({
    host: "127.0.0.1",
    port: Number(new URL(postgres.url).port),
    username: "postgres",
    password: "postgres",
    database: "postgres",
  });

  beforeAll(async () => {
    postgres = await startPostgres();
    await postgres.query("drop table todoke_receipts");
    copy("src/schema.ts", "src/db.ts", "drizzle.config.ts");
    await installPackages(root, `${drizzle} ${PACKAGES}`);
    await run("drizzle-kit generate; drizzle-kit migrate", postgres.url);
    await postgres.query("insert into balances values ('C-7', 1000)");

    await installInto(app, ["vitest", "@types/node"]);
    await run(code("printf"));
    copy("src/events.ts", "src/migrator.ts", "src/fees.ts", "sst.config.ts");
    writeInto(app, "src/consumer.ts", block("getting-started.md", "// src/consumer.ts"));
    writeInto(
      app,
      "src/postgres.test.ts",
      block("recipes/test-postgres.md", "// src/postgres.test.ts"),
    );
    await run(block("getting-started.md", "cat > invoices").replace(/^npx .*/m, ""));
  });
  afterAll(async () => {
    await postgres?.stop();
    rmSync(root, { recursive: true, force: true });
  });

  test("without a database it migrates an embedded PGlite, which keeps its rows", async () => {
    expect(await run(code("npx todoke start"))).toMatch(/embedded PGlite.*recorded +2/s);
    writeInto(
      app,
      "show.mjs",
      `import { db } from "./src/db.ts";
    console.error("balance " + (await db.execute("select yen from balances")).rows[0].yen);
    process.exit(3);`,
    );
    await expect(
      run('todoke start --migrate "node show.mjs" --once --input invoices.jsonl'),
    ).rejects.toThrow(/balance 5300\n--migrate: the command failed \(3\)/);
  });

  test.runIf(withSst)("a pool for a database outside SST reaches PGlite too", async () => {
    const [link] = /link: \[new sst\.Secret[^`]+/.exec(readDocsPage("postgres.md")) ?? [];
    onTestFinished(() => copy("src/db.ts", "sst.config.ts"));
    onTestFinished(() => rmSync(join(app, "src/pool.ts")));
    copy("src/pool.ts");
    writeInto(
      app,
      "src/db.ts",
      `import { drizzle } from "drizzle-orm/node-postgres";
      import { pool } from "./pool.ts";
      export const db = drizzle({ client: pool });`,
    );
    const config = code("// sst.config.ts").replace("link: [database], vpc }", `${link} }`);
    writeInto(app, "sst.config.ts", config);
    const output = await run(`${code("npx todoke start").trim()} --fresh`);
    expect(output).toMatch(/embedded PGlite.*recorded +2/s);
  });

  test("it adds to the existing data in the database of DATABASE_URL", async () => {
    rmSync(join(app, ".todoke"), { recursive: true, force: true });
    const output = await run(code("npx todoke start"), postgres.url);
    expect(output).toContain(`using your database at 127.0.0.1:${address().port}/postgres`);
    expect(await balance("C-7")).toBe(6_300);
  });

  test.runIf(withSst)("SST's `dev` wins over DATABASE_URL, also for a subscriber", async () => {
    const [subscribe] = /invoices\.subscribe\([^`]+/.exec(readDocsPage("postgres.md")) ?? [];
    const config = code("// sst.config.ts")
      .replace("{ vpc }", `{ vpc, dev: ${JSON.stringify(address())} }`)
      .replace("const migrator", `${subscribe}; $&`);
    writeInto(app, "sst.config.ts", config);
    writeInto(app, "more.jsonl", message("I-3", 20));
    await run("todoke start --once --input more.jsonl --deliveries 2", `${postgres.url}_missing`);
    expect([await balance("C-7"), await balance("fees")]).toEqual([6_320, 10]);
  });

  test("drizzle-kit push keeps the table of `todoke sql`, and the tables of other apps", async () => {
    const other = await startPostgres();
    onTestFinished(other.stop);
    await other.query(
      "create table other_app (id int); insert into todoke_receipts values ('c', 'e', 't', 'f')",
    );
    const filter = 'tablesFilter: ["invoices", "balances", "todoke_receipts"], $&';
    writeInto(app, "push.config.ts", code("// drizzle.config.ts").replace("dialect:", filter));
    const output = await run(
      "drizzle-kit push --force --verbose --config push.config.ts",
      other.url,
    );
    expect(output).toContain('CREATE TABLE "invoices"');
    expect(output).not.toMatch(/todoke_receipts|other_app/);
    expect(await other.query("table other_app; table todoke_receipts")).toHaveLength(1);
  });

  test("the example compiles, and its test with tryEvent passes", async () => {
    writeInto(app, "src/receipts.ts", QUERIES);
    await checkTypes(app, { target: "esnext" });
    // For one test, optimizing PGlite's WebAssembly takes longer than it saves.
    const flags = "--dir src --testTimeout=150000 --execArgv=--liftoff-only";
    expect(await run(`node node_modules/vitest/vitest.mjs run ${flags}`)).toMatch(/1 passed/);
  });

  test.runIf(withSst)(
    "SST deploys it, and the deployed consumer waits for the deployed migration",
    async () => {
      writeInto(
        app,
        "sst.config.ts",
        code("// sst.config.ts").replace("{ vpc }", '{ vpc, database: "postgres" }'),
      );
      const aws = await openAccount(app);
      onTestFinished(aws.close);
      Object.assign(aws.environment, { SST_TEST_DATABASE_PORT: String(address().port) });
      const deployment = await aws.deploy("--stage", "hanako");
      expect(deployment.succeeded, deployment.said).toBe(true);
      const { resources } = deployment;
      expect(ofType(resources, "rds/instance:Instance")).toHaveLength(1);
      expect(ofType(resources, "lambda/invocation:Invocation")).toHaveLength(1);
      const inVpc = ofType(resources, "lambda/function:Function").filter(
        ({ inputs }) => inputs.vpcConfig,
      );
      expect(inVpc.map(({ name }) => name).sort()).toEqual([
        "InvoicesConsumerFunction",
        "MigratorFunction",
      ]);
      const artifact = (name: string, file: string) =>
        join(app, ".sst/artifacts", `${name}-src`, file);
      for (const name of ["InvoicesSweeperHandler", "InvoicesApi"]) {
        expect(
          readFileSync(artifact(name, "bundle.mjs")).includes("insert into todoke_receipts"),
        ).toBe(false);
      }

      await postgres.query(
        "drop table if exists todoke_receipts, invoices, balances; drop schema drizzle cascade",
      );
      cpSync(join(app, "drizzle"), artifact("Migrator", "drizzle"), { recursive: true });
      const deployed = await runDeployed(deployment, app);
      onTestFinished(deployed.stop);
      await deployed.send(message("I-9", 700));
      await expect.poll(() => [...deployed.asked].join()).toContain("BatchGetItem");
      await deployed.invoke("Migrator", {});
      await expect.poll(() => [...deployed.asked].join()).toContain("sns:Publish");
      expect(await balance("C-7")).toBe(700);
      expect(await postgres.query("select component from todoke_receipts")).toEqual([
        { component: "shop/Invoices" },
      ]);
      expect([...deployed.refused]).toEqual([]);
    },
  );
});
