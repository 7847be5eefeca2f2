// What only one client or driver does. clients.test.ts has what all of them must do.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { drizzle as drizzleOverHttp } from "drizzle-orm/pg-proxy";
import { drizzle as drizzle1OnPg } from "drizzle-orm1/node-postgres";
import { procedure } from "drizzle-orm1/pg-core";
import { drizzle as drizzle1OverHttp } from "drizzle-orm1/pg-proxy";
import { drizzle as drizzle1OnOwnDriver } from "drizzle-orm1/postgres";
import { Kysely, PostgresDialect } from "kysely";
import { Client, Pool } from "pg";
import postgres from "postgres";
import postgres3 from "postgres3";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { transaction as withDrizzle } from "../src/drizzle.ts";
import { transaction as withKysely } from "../src/kysely.ts";
import { transaction as withPg } from "../src/pg.ts";
import { transaction as withPostgres } from "../src/postgres.ts";
import { drizzles } from "./clients.ts";
import { failureOf, invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

let world: SqlWorld;
let pool: Pool;
beforeAll(async () => {
  world = await startSqlWorld();
  pool = new Pool({ connectionString: world.postgres.url, max: 1 });
});
beforeEach(() => world.reset());
afterAll(async () => {
  await pool?.end();
  await world?.stop();
});

const ADD = "update balances set yen = yen + 1 where id = 'taro'";

test.each([
  "create temp table open_lines as select 1; declare lines cursor for table open_lines",
  "create temp table gone (); drop table gone",
])("a temporary table that Todoke cannot drop does not fail the event: %s", async (text) => {
  const deliver = world.consumer(() => withPg(pool, (tx) => tx.query(`${text}; ${ADD}`)));
  expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
  expect(await world.balance()).toBe(1);
});

test("Kysely: a write in another schema that is never sent gets a warning", async () => {
  const db = new Kysely<{ balances: object }>({ dialect: new PostgresDialect({ pool }) });
  const deliver = world.consumer(() =>
    withKysely(db, async (tx) => {
      await tx.selectFrom("balances").selectAll().execute();
      tx.withSchema("public").deleteFrom("balances");
    }),
  );
  await deliver([invoice()]);
  expect([...deliver.warnings]).toContain("sql_unsent_write");
});

test("a driver without transactions is explained, and is no outage", async () => {
  const overHttp = async (text: string) => ({ rows: await world.postgres.query(text) });
  const queryOnly = Object({ query: world.postgres.query });
  for (const write of [
    () => withDrizzle(drizzleOverHttp(overHttp), (tx) => tx.execute(ADD)),
    () => withDrizzle(drizzle1OverHttp(overHttp), (tx) => tx.execute(ADD)),
    () => withPg(queryOnly, (tx) => tx.query(ADD)),
    () => withPostgres(queryOnly, (tx) => tx.unsafe(ADD)),
  ]) {
    const deliver = world.consumer(write);
    expect(await deliver([invoice()])).toMatchObject([
      {
        reason: "definition_failed",
        detail: expect.stringMatching(/cannot keep a transaction open.*`pg`/),
      },
    ]);
    expect(await deliver.processor.recorder.recheckDatabases(() => 30_000)).toBeUndefined();
  }
});

test("a client like the Data API's gets a warning, and its SQL errors are no outage", async () => {
  const execute = (text: string) =>
    world.postgres.query(text).catch(({ message, detail, code }) => {
      const error = new Error(`ERROR: ${message}\n  Detail: ${detail}; SQLState: ${code}`);
      throw Object.assign(error, { name: "DatabaseErrorException" });
    });
  const db = {
    $client: { send: execute },
    async transaction(body: (tx: { execute: typeof execute }) => Promise<void>) {
      await execute("begin");
      await body({ execute }).finally(() => execute("end"));
    },
  };
  const deliver = world.consumer(() =>
    withDrizzle(db, (tx) => tx.execute("insert into balances values ('jiro', 1)")),
  );
  expect(await deliver([invoice(), invoice()])).toMatchObject([
    { kind: "sent" },
    { reason: "business_conflict", detail: expect.not.stringContaining("jiro") },
  ]);
  expect([...deliver.warnings]).toEqual(["unsupported_driver"]);
});

describe("a client whose private fields have changed", () => {
  const refusal = {
    reason: "definition_failed",
    detail: expect.stringContaining("cannot see the queries of this Kysely"),
  };

  /** Its transactions have no `session`. */
  function addWithDrizzle($client: object) {
    type Body = (tx: { execute(text: string): PromiseLike<unknown> }) => Promise<void>;
    const real = drizzle1OnPg({ client: pool });
    const transaction = (body: Body) =>
      real.transaction((tx) => body({ execute: (text) => tx.execute(text) }));
    const db = { $client, transaction };
    return world.consumer(() => withDrizzle(db, (tx) => tx.execute(ADD)));
  }

  test.each(["a supported", "an unknown"])(
    "Drizzle on %s driver works, with a warning",
    async (kind) => {
      const deliver = addWithDrizzle(kind === "a supported" ? pool : {});
      expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
      expect([await world.balance(), ...deliver.warnings]).toEqual([1, "unsupported_driver"]);
    },
  );

  test.each([
    ["no executor", undefined],
    ["another executor", () => ({})],
  ])("Kysely with %s writes nothing", async (_, getExecutor) => {
    const real = new Kysely<{ balances: { yen: number } }>({
      dialect: new PostgresDialect({ pool }),
    });
    const execute = (body: (tx: object) => Promise<void>) =>
      real.transaction().execute((tx) => {
        const copy = Object.assign(tx.withoutPlugins(), { getExecutor });
        return body(Object.assign(tx, { withPlugin: () => copy }));
      });
    const db: typeof real = Object({ transaction: () => ({ execute }) });
    const deliver = world.consumer(() =>
      withKysely(db, (tx) => tx.updateTable("balances").set({ yen: 1 }).execute()),
    );
    expect(await deliver([invoice()])).toMatchObject([refusal]);
    expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
  });
});

describe.each(drizzles)("$name", ({ onPg, core }) => {
  test("tx.rollback() is a rule of the app", async () => {
    const db = onPg({ client: pool });
    const failure = await failureOf(
      withDrizzle(db, (tx) => tx.execute(ADD).then(() => tx.rollback())),
    );
    expect(failure).toMatchObject({ kind: "refused", isRule: true });
    expect(await world.balance()).toBe(0);
  });

  test("a nested transaction can fail or roll back, without a warning", async () => {
    const db = onPg({ client: pool });
    const deliver = world.consumer(() =>
      withDrizzle(db, async (tx) => {
        await tx.transaction((inner) => inner.execute("select 1 / 0")).catch(() => undefined);
        await tx
          .transaction((inner) => inner.execute(ADD).then(() => inner.rollback()))
          .catch(() => undefined);
        await tx.transaction((inner) => inner.execute(ADD));
      }),
    );
    expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
    expect([await world.balance(), ...deliver.warnings]).toEqual([1]);
  });

  test("an error of the driver is not hidden behind the text of the query", async () => {
    const db = onPg({ client: pool });
    const problem = new RangeError("No such date");
    const value = Object({
      toPostgres() {
        throw problem;
      },
    });
    const balances = core.pgTable("balances", { id: core.text() });
    const failure = await failureOf(
      withDrizzle(db, (tx) => tx.insert(balances).values({ id: value })),
    );
    expect(failure).toMatchObject({ reason: "definition_failed", error: problem });
  });

  test("with replicas, the primary's pool is guarded", async () => {
    const primary = onPg({ client: new Pool({ connectionString: world.postgres.url, max: 1 }) });
    onTestFinished(() => primary.$client.end());
    const db = core.withReplicas(primary, [onPg({ client: pool })]);
    const deliver = world.consumer(({ note }) =>
      withDrizzle(db, (tx) => (note ? db : tx).execute(ADD)),
    );
    expect(summarizeOutcomes(await deliver([invoice(), invoice({ note: "db" })]))).toEqual([
      "sent",
      "definition_failed",
    ]);
    expect([await world.balance(), ...deliver.warnings]).toEqual([1, "sql_outside_transaction"]);
  });

  test("a single Client works, with a warning", async () => {
    const client = new Client(world.postgres.url);
    await client.connect();
    onTestFinished(() => client.end());
    const db = onPg({ client });
    const deliver = world.consumer(() => withDrizzle(db, (tx) => tx.execute(ADD)));
    await deliver([invoice(), invoice()]);
    await db.execute(ADD);
    expect([await world.balance(), ...deliver.warnings]).toEqual([3, "single_client"]);
  });
});

test("Drizzle 1.0: a call of a procedure that is never sent gets a warning", async () => {
  await world.postgres.query(`create or replace procedure add_one() language sql as $$ ${ADD} $$`);
  const db = drizzle1OnPg({ client: pool });
  const addOne = procedure("add_one", {}, () => undefined);
  const deliver = world.consumer(({ note }) =>
    withDrizzle(db, async (tx) => {
      await tx.call(addOne);
      if (note) tx.call(addOne);
    }),
  );
  await deliver([invoice()]);
  expect([await world.balance(), ...deliver.warnings]).toEqual([1]);
  await deliver([invoice({ note: "forgets await" })]);
  expect([await world.balance(), ...deliver.warnings]).toEqual([2, "sql_unsent_write"]);
});

test("Drizzle 1.0 on its own driver works, with a warning", async () => {
  const db = drizzle1OnOwnDriver(world.postgres.url);
  onTestFinished(() => db.$client.end());
  const deliver = world.consumer(() => withDrizzle(db, (tx) => tx.execute(ADD)));
  expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
  expect([await world.balance(), ...deliver.warnings]).toEqual([1, "unsupported_driver"]);
});

test("Kysely without guardPool works, with a warning", async () => {
  const dialect = new PostgresDialect({ pool: new Pool({ connectionString: world.postgres.url }) });
  const db = new Kysely<{ balances: { yen: number } }>({ dialect });
  onTestFinished(() => db.destroy());
  const deliver = world.consumer(() =>
    withKysely(db, (tx) =>
      tx.withSchema("public").updateTable("balances").set({ yen: 1 }).execute(),
    ),
  );
  await deliver([invoice()]);
  expect([await world.balance(), ...deliver.warnings]).toEqual([2, "pool_not_guarded"]);
});

test("pg: only a session setting that gets a new value causes a warning", async () => {
  const deliver = world.consumer(({ note }) =>
    withPg(pool, (tx) => tx.query(`set datestyle = '${note}'`)),
  );
  await deliver([invoice({ note: "ISO" })]);
  expect([...deliver.warnings]).toEqual([]);
  await deliver([invoice({ note: "German" })]);
  expect([...deliver.warnings]).toEqual(["sql_session_state"]);
});

test("pg: queries with callbacks are part of the transaction", async () => {
  const deliver = world.consumer(() =>
    withPg(pool, (tx) => tx.query(ADD, () => tx.query(ADD, [], () => undefined))),
  );
  await deliver([invoice()]);
  expect(await world.balance()).toBe(2);
});

test("warns of a transaction() inside another", async () => {
  const add = () => withPg(pool, (tx) => tx.query(ADD));
  const deliver = world.consumer(() => withPg(pool, (tx) => tx.query(ADD).then(add)));
  await deliver([invoice()]);
  expect([await world.balance(), ...deliver.warnings]).toEqual([1, "sql_nested_transaction"]);
});

test("refuses an unknown isolation level", () => {
  // @ts-expect-error: no such level
  expect(() => withPg(pool, () => undefined, { isolationLevel: "snapshot" })).toThrow(
    "must be one of",
  );
});

describe.each<[number, typeof postgres]>([
  [3, Object(postgres3)],
  [4, postgres],
])("postgres.js %i", (_, connect) => {
  function open() {
    const sql = connect(world.postgres.url);
    onTestFinished(() => sql.end());
    return sql;
  }

  test("fragments, cursors and savepoints work without a warning", async () => {
    const sql = open();
    const deliver = world.consumer(() =>
      withPostgres(sql, async (tx) => {
        const update = tx`update ${tx("balances")} set ${tx({ yen: 5 })}`;
        await tx`${update} where id = ${"taro"}`;
        for await (const rows of tx`table balances`.cursor()) expect(rows).toHaveLength(1);
        await tx
          .savepoint((inner) => [inner.unsafe(ADD), inner`select 1 / 0`])
          .catch(() => undefined);
        await tx.savepoint("named", (inner) => inner.unsafe(ADD));
      }),
    );
    expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
    expect([await world.balance(), ...deliver.warnings]).toEqual([6]);
  });

  test.each(drizzles)(
    "$name: the tx of a nested transaction ends with the outer one",
    async ({ onPostgres }) => {
      const db = onPostgres({ client: open() });
      let late = async (): Promise<unknown> => undefined;
      await world.consumer(() =>
        withDrizzle(db, (tx) =>
          tx.transaction(async (inner) => {
            late = async () => inner.execute(ADD);
            await late();
          }),
        ),
      )([invoice()]);
      await expect(late()).rejects.toThrow();
      expect(await world.balance()).toBe(1);
    },
  );

  test.runIf(hasRealPostgres)("warns of a query through a second connection", async () => {
    const sql = open();
    const deliver = world.consumer(() =>
      withPostgres(sql, (tx) => [tx`select 1`, sql.unsafe(ADD)]),
    );
    await deliver([invoice()]);
    expect([...deliver.warnings]).toEqual(["sql_second_connection"]);
  });
});

test("only rejections of SQL functions are kept from a listener that ends the process, like Lambda's", async () => {
  const program = `import { Pool } from "pg";
    import { transaction } from "../src/pg.ts";
    process.on("unhandledRejection", (error) => { console.log(error); process.exit(); });
    const pool = new Pool({ connectionString: process.argv[1] });
    const [{ database, writeRows }] = transaction(pool, (tx) => { tx.query("select 1 / 0"); });
    const failure = await database.transact({ component: "", milliseconds: 60000 }, (_, run) => run(writeRows));
    console.log(failure.reason);
    Promise.reject("elsewhere");`;
  const args = ["--input-type=module", "--eval", program, world.postgres.url];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  expect(stdout).toBe("write_refused\nelsewhere\n");
});
