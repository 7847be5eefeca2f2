// What only one client or driver does. clients.test.ts has what all of them must do.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { PGlite } from "@electric-sql/pglite";
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { drizzle as drizzleOverHttp } from "drizzle-orm/pg-proxy";
import { drizzle as drizzle1OnPg } from "drizzle-orm1/node-postgres";
import { procedure } from "drizzle-orm1/pg-core";
import { drizzle as drizzle1OverHttp } from "drizzle-orm1/pg-proxy";
import { drizzle as drizzle1OnOwnDriver } from "drizzle-orm1/postgres";
import { Kysely, PGliteDialect, PostgresDialect, type Transaction } from "kysely";
import { Client, Pool } from "pg";
import postgres from "postgres";
import postgres3 from "postgres3";
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from "vitest";
import { transaction as withDrizzle } from "../src/drizzle.ts";
import { transaction as withKysely } from "../src/kysely.ts";
import { transaction as withPg } from "../src/pg.ts";
import { guardPool } from "../src/pool.ts";
import { transaction as withPostgres } from "../src/postgres.ts";
import { receiptsTable } from "../src/receipts.ts";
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

const UNSENT = { reason: "definition_failed", detail: expect.stringContaining("never sent it") };
const SENT = { kind: "sent" };

describe("Kysely's builders", () => {
  type Tx = Transaction<{ balances: { id: string; yen: number } }>;
  const update = (tx: Tx) => tx.updateTable("balances").set({ yen: 1 });
  const merge = (tx: Tx) =>
    tx.mergeInto("balances").using("balances as old", "old.id", "balances.id").whenMatched();

  test.each<[string, object, (tx: Tx) => unknown]>([
    [
      "an update without execute()",
      UNSENT,
      async (tx) => void (await update(tx).where("id", "=", "")),
    ],
    ["a delete in another schema", UNSENT, (tx) => tx.withSchema("public").deleteFrom("balances")],
    ["a merge", UNSENT, (tx) => merge(tx).thenDelete().whenNotMatched().thenDoNothing()],
    ["a merge that is sent", SENT, (tx) => merge(tx).thenDoNothing().execute()],
    [
      "an update that never gets a value",
      SENT,
      (tx) => tx.updateTable("balances").where("id", "=", ""),
    ],
    ["a write that is only compiled", SENT, (tx) => update(tx).compile()],
    ["a write that $call sends", SENT, (tx) => update(tx).$call((query) => query.execute())],
    [
      "a write that $if changes",
      SENT,
      (tx) =>
        update(tx)
          .$if(true, (query) => query.returningAll())
          .execute(),
    ],
    [
      "a write inside WITH",
      SENT,
      (tx) =>
        tx
          .with("new", () => update(tx).returningAll())
          .selectFrom("new")
          .selectAll()
          .execute(),
    ],
  ])("%s", async (_, outcome, writeRows) => {
    const db = new Kysely<Tx extends Transaction<infer Tables> ? Tables : never>({
      dialect: new PostgresDialect({ pool: guardPool(pool) }),
    });
    expect(await world.consumer(() => withKysely(db, writeRows))([invoice()])).toMatchObject([
      outcome,
    ]);
  });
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

const UNSUPPORTED = {
  why: "unavailable",
  error: expect.stringContaining("does not support this driver"),
};

test("with a client like the Data API's, events wait and the function does not run", async () => {
  const execute = (text: string) => world.postgres.query(text);
  const db = {
    $client: { send: execute },
    async transaction(body: (tx: { execute: typeof execute }) => Promise<void>) {
      await execute("begin");
      await body({ execute }).then(
        () => execute("commit"),
        (error) => execute("rollback").then(() => Promise.reject(error)),
      );
    },
  };
  const writeRows = vi.fn();
  expect(await world.consumer(() => withDrizzle(db, writeRows))([invoice()])).toMatchObject([
    UNSUPPORTED,
  ]);
  expect([writeRows.mock.calls, await world.receipts()]).toEqual([[], 0]);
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

  test("Drizzle on a pool of pg works, with a warning", async () => {
    const deliver = addWithDrizzle(pool);
    expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
    expect([await world.balance(), ...deliver.warnings]).toEqual([1, "unsupported_driver"]);
  });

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

describe.each(drizzles)("$name", ({ onPg, core, orm }) => {
  type Tx = Parameters<Parameters<ReturnType<typeof onPg>["transaction"]>[0]>[0];
  const balances = core.pgTable("balances", { id: core.text(), yen: core.integer() });
  const update = (tx: Pick<Tx, "update">) => tx.update(balances).set({ yen: 1 });

  test.each<[string, object, (tx: Tx) => unknown]>([
    [
      "an insert without await",
      UNSENT,
      (tx) => void tx.insert(balances).values({ id: "" }).returning(),
    ],
    ["plain SQL without await", UNSENT, (tx) => void tx.execute(orm.sql`delete from balances`)],
    [
      "one in a nested transaction",
      UNSENT,
      (tx) => tx.transaction(async (inner) => void update(inner)),
    ],
    [
      "one after WITH",
      UNSENT,
      (tx) => void update(tx.with(tx.$with("old").as(tx.select().from(balances)))),
    ],
    ["an insert that never gets values", SENT, (tx) => void tx.insert(balances)],
    ["a prepared statement that no row needs", SENT, (tx) => void update(tx).prepare("unused")],
    ["a write whose SQL is only logged", SENT, (tx) => update(tx).toSQL()],
    ["a builder that execute() sends", SENT, (tx) => tx.execute(update(tx))],
    [
      "the rest of a nested transaction that has failed",
      SENT,
      (tx) =>
        tx
          .transaction(async (inner) => {
            const writes = [inner.insert(balances).values({ id: "taro", yen: 0 }), update(inner)];
            for (const write of writes) await write;
          })
          .catch(() => undefined),
    ],
    [
      "the rest of a nested transaction that rolls back",
      SENT,
      (tx) =>
        tx
          .transaction(async (inner) => {
            update(inner);
            inner.rollback();
          })
          .catch(() => undefined),
    ],
    ["a list of writes", SENT, (tx) => [update(tx), update(tx)]],
    [
      "a write inside WITH",
      SENT,
      (tx) => {
        const changed = tx.$with("changed").as(update(tx).returning());
        return tx.with(changed).select().from(changed);
      },
    ],
  ])("builders: %s", async (_, outcome, writeRows) => {
    const db = onPg({ client: pool });
    expect(await world.consumer(() => withDrizzle(db, writeRows))([invoice()])).toMatchObject([
      outcome,
    ]);
  });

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
    expect([await world.balance(), ...deliver.warnings]).toEqual([1]);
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

test("Drizzle 1.0: a call of a procedure that is never sent is refused", async () => {
  await world.postgres.query(`create or replace procedure add_one() language sql as $$ ${ADD} $$`);
  const db = drizzle1OnPg({ client: pool });
  const addOne = procedure("add_one", {}, () => undefined);
  const deliver = world.consumer(({ note }) =>
    withDrizzle(db, async (tx) => {
      await tx.call(addOne);
      if (note) tx.call(addOne);
    }),
  );
  expect(await deliver([invoice(), invoice({ note: "no await" })])).toMatchObject([SENT, UNSENT]);
  expect(await world.balance()).toBe(1);
});

test("with Drizzle 1.0 on its own driver, events wait", async () => {
  const db = drizzle1OnOwnDriver(world.postgres.url);
  onTestFinished(() => db.$client.end());
  const deliver = world.consumer(() => withDrizzle(db, (tx) => tx.execute(ADD)));
  expect(await deliver([invoice()])).toMatchObject([UNSUPPORTED]);
  expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
});

test("Kysely: an event waits until the pool is guarded", async () => {
  const own = new Pool({ connectionString: world.postgres.url });
  const db = new Kysely<{ balances: { yen: number } }>({
    dialect: new PostgresDialect({ pool: own }),
  });
  onTestFinished(() => db.destroy());
  const deliver = world.consumer(() =>
    withKysely(db, (tx) => tx.updateTable("balances").set({ yen: 1 }).execute()),
  );
  const batch = [invoice()];
  expect(await deliver(batch)).toMatchObject([
    { why: "unavailable", error: expect.stringContaining("guardPool()") },
  ]);
  expect(await world.balance()).toBe(0);
  guardPool(own);
  expect(await deliver(batch)).toEqual([SENT]);
});

test("Kysely on PGlite needs no guard", async () => {
  const pglite = new PGlite();
  await pglite.exec(receiptsTable);
  const db = new Kysely({ dialect: new PGliteDialect({ pglite }) });
  onTestFinished(() => db.destroy());
  const deliver = world.consumer(() =>
    withKysely(db, (tx) => tx.selectNoFrom((value) => value.lit(1).as("one")).execute()),
  );
  expect(await deliver([invoice()])).toEqual([SENT]);
});

test("pg: after RESET ALL, the next event has the settings that the app sets on connecting", async () => {
  const own = new Pool({ connectionString: world.postgres.url, max: 1 });
  own.on("connect", (client) => void client.query("set shop.fee = 7"));
  onTestFinished(() => own.end());
  const text = `update balances set yen = yen + current_setting('shop.fee')::int where id = 'taro'; reset all`;
  await world.consumer(() => withPg(own, (tx) => tx.query(text)))([invoice(), invoice()]);
  expect(await world.balance()).toBe(14);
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

test("refuses a transaction() inside another", async () => {
  const add = () => withPg(pool, (tx) => tx.query(ADD));
  const deliver = world.consumer(() => withPg(pool, (tx) => tx.query(ADD).then(add)));
  expect(await deliver([invoice()])).toMatchObject([
    { reason: "definition_failed", detail: expect.stringContaining("calls transaction() again") },
  ]);
  expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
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
        await tx`select from balances for ${tx`update nowait`}`;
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

  describe.runIf(hasRealPostgres)("a second connection", () => {
    test("a write gets an alert, and is not repeated for another mistake", async () => {
      const sql = open();
      const deliver = world.consumer(() =>
        withPostgres(sql, async (tx) => {
          await tx`select from balances`;
          await tx`update balances set yen = 0 where id = 'hanako'`;
          tx`delete from invoices`;
          await sql.unsafe(ADD);
        }),
      );
      expect(await deliver([invoice()])).toEqual([SENT]);
      expect([await world.balance(), ...deliver.alerts]).toEqual([1, "sql_second_connection"]);
    });

    test.each(drizzles)("$name: a write through db gets an alert", async ({ onPostgres }) => {
      const db = onPostgres({ client: open() });
      const deliver = world.consumer(({ note }) =>
        withDrizzle(db, (tx) => tx.transaction((inner) => (note ? db : inner).execute(ADD))),
      );
      await deliver([invoice()]);
      expect([...deliver.alerts]).toEqual([]);
      await deliver([invoice({ note: "db" })]);
      expect([...deliver.alerts]).toEqual(["sql_second_connection"]);
    });

    test.each(["select add_outside()", "select * from add_outside ()"])(
      "%s is not repeated for the level",
      async (text) => {
        await world.postgres.query(
          `create or replace function add_outside() returns void language sql as $$ ${ADD} $$`,
        );
        const sql = open();
        await world.consumer(() =>
          withPostgres(sql, async (tx) => {
            await sql.unsafe(text);
            await tx`update balances set yen = yen + 100 where id = 'hanako'`;
          }),
        )([invoice()]);
        expect(await world.balance()).toBe(101);
      },
    );

    test("a read through db loses no update", async () => {
      const sql = open();
      const topUps = [ADD, ADD];
      const deliver = world.consumer(() =>
        withPostgres(sql, async (tx) => {
          const [row] = await sql`select yen from balances where id = 'taro'`;
          await world.postgres.query(topUps.pop() ?? "select 1");
          await tx`update balances set yen = ${row?.yen + 100} where id = 'taro'`;
        }),
      );
      expect([await deliver([invoice()]), await world.balance()]).toEqual([[SENT], 102]);
    });

    test("a read, and a write of other code, get only a warning", async () => {
      const sql = open();
      const started = Promise.withResolvers<void>();
      const otherWork = started.promise.then(() => sql.unsafe(ADD));
      const deliver = world.consumer(() =>
        withPostgres(sql, async (tx) => {
          started.resolve();
          await Promise.all([tx`select 1`, sql`select 1`, otherWork]);
        }),
      );
      await deliver([invoice()]);
      expect([[...deliver.warnings], [...deliver.alerts]]).toEqual([["sql_second_connection"], []]);
    });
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
