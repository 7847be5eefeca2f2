// The isolation level that Todoke chooses. A second session writes at a planned moment, so each race
// has one order. wallets.rehearsals.test.ts has real processes that race freely.
import { randomUUID } from "node:crypto";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { handleNotification, type NotificationHandler } from "@todoke/core/subscriber/subscriber";
import { startPgBouncer, usesPgBouncer } from "@todoke/testing/postgres/pgbouncer";
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { drizzle } from "drizzle-orm/node-postgres";
import { Client as PgClient, Pool, type PoolClient } from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { transaction as withDrizzle } from "../src/drizzle.ts";
import { readLocks } from "../src/locks.ts";
import { transaction } from "../src/pg.ts";
import type { TransactionOptions } from "../src/write.ts";
import { clients, openPrisma } from "./clients.ts";
import { invoice, type SqlWorld, startSqlWorld, summarizeOutcomes } from "./world.ts";

let world: SqlWorld;
let pool: Pool;
beforeAll(async () => {
  world = await startSqlWorld();
  pool = new Pool({ connectionString: world.relay.url, max: 1 });
});
beforeEach(async () => {
  await world.postgres.query("drop schema if exists own cascade; create schema own");
  await world.reset();
});
afterAll(async () => {
  await pool?.end();
  await world?.stop();
});

const READ = "select yen from balances where id = 'taro'";
const ADD = "update balances set yen = yen + 1 where id = 'taro'";
const UPSERT =
  "insert into balances values ('taro', 1) on conflict (id) do update set yen = balances.yen + 1";

/** In each of its first calls, another session adds 1,000 yen, unless the row is locked. */
function topUp(times: number) {
  let left = times;
  return async () => {
    if (left-- > 0)
      await world.postgres.query(`set local lock_timeout = 500; ${ADD.replace("+ 1", "+ 1000")}`);
  };
}

/** One instance, which gets the same notification in each call. */
function createSubscriber() {
  const options = { ...world.inbox, name: "fees", component: "shop/Invoices#fees", claimed: true };
  const recorder = withSql(createRecorder(options), options);
  const notification = { eventId: randomUUID(), eventType: "invoice.paid", subject: undefined };
  return (handler: NotificationHandler) =>
    handleNotification({ ...notification, body: { amounts: [1, 2, 3] } }, handler, () => 30_000, {
      ...options,
      recorder,
      clock: Date.now,
    });
}

describe.runIf(hasRealPostgres).each(clients)("$name", ({ open }) => {
  test.for(["on the server", "behind PgBouncer"])(
    "no lost update: a function reads a row and then changes it, %s",
    async (place, { skip }) => {
      const isPooled = place === "behind PgBouncer";
      skip(isPooled && !usesPgBouncer);
      const pooler = isPooled ? await startPgBouncer(world.postgres.url) : undefined;
      const client = await open((pooler ?? world.postgres).url, !isPooled);
      onTestFinished(() => client.end().then(pooler?.stop));
      const meanwhile = topUp(3);
      const deliver = world.consumer(() => client.charge("taro", 300, meanwhile));
      expect(summarizeOutcomes(await deliver([invoice(), invoice()]))).toEqual(["sent", "sent"]);
      expect([await world.balance(), ...deliver.alerts]).toEqual([3_000 - 600]);
    },
  );

  test("no lost update in once()", async () => {
    const client = await open(world.postgres.url);
    onTestFinished(client.end);
    const meanwhile = topUp(2);
    const outcome = await createSubscriber()((_, { once }) =>
      once(client.charge("taro", 300, meanwhile)),
    );
    expect([outcome, await world.balance()]).toEqual([{ kind: "done" }, 2_000 - 300]);
  });
});

test.runIf(hasRealPostgres)(
  "Prisma: the queries in the method of an extension count too",
  async () => {
    const client = await openPrisma(world.postgres.url, true);
    onTestFinished(client.end);
    const meanwhile = topUp(2);
    await world.consumer(() => client.chargeInExtension("", meanwhile))([invoice()]);
    expect(await world.balance()).toBe(2_000 - 300);
    // The lock is on a table with a foreign key, so only its text shows it.
    let runs = 0;
    await world.consumer(() => client.chargeInExtension(`${READ} for update`, () => runs++))([
      invoice(),
    ]);
    expect(runs).toBe(1);
  },
);

describe("Prisma", () => {
  async function open() {
    const client = await openPrisma(world.postgres.url, true);
    onTestFinished(client.end);
    return client;
  }

  test.each([
    ["an upsert without a change", 2],
    ["a write that includes its wallet", 2],
    ["a wrapper that sets the tenant", 2],
    ["an extension that replaces upsert with a read", 2],
    ["a lock in a fragment", 1],
    ["the usual upsert", 1],
    ["a helper with a private field", 1],
  ])("%s runs %i times", async (name, runCount) => {
    const client = await open();
    let runs = 0;
    const outcomes = await world.consumer(() => client.readAndWrite(name, () => runs++))([
      invoice(),
    ]);
    expect([summarizeOutcomes(outcomes), runs]).toEqual([["sent"], runCount]);
  });
});

test.each([undefined, "serializable" as const])(
  "an event waits if a wrapper drops the level that it needs: %s",
  async (isolationLevel) => {
    const db = drizzle({ client: pool });
    const begin = db.transaction.bind(db);
    db.transaction = (body) => begin(body);
    const deliver = world.consumer(() =>
      withDrizzle(db, (tx) => tx.execute(`${READ}; ${ADD}`), { isolationLevel }),
    );
    expect(await deliver([invoice()])).toMatchObject([
      { why: "unavailable", error: expect.stringContaining("passes on its options") },
    ]);
    expect(await world.balance()).toBe(0);
  },
);

describe("a subscriber's function that runs again", () => {
  async function addAll(tx: PoolClient, amounts: Iterable<number>): Promise<void> {
    await tx.query(READ);
    for (const yen of amounts) await tx.query(ADD.replace("+ 1", `* 10 + ${yen}`));
  }

  test("gets the body as it was sent", async () => {
    const outcome = await createSubscriber()(({ body }, { once }) => {
      const { amounts } = Object(body);
      return once(transaction(pool, (tx) => addAll(tx, amounts.reverse().splice(0))));
    });
    expect([outcome, await world.balance()]).toEqual([{ kind: "done" }, 321]);
  });

  test("is not committed if it has used up an iterator of its handler, and succeeds in the redelivery", async () => {
    const deliver = createSubscriber();
    const handler: NotificationHandler = ({ body }, { once }) => {
      const amounts = Object(body).amounts.values();
      return once(transaction(pool, (tx) => addAll(tx, amounts)));
    };
    expect(await deliver(handler)).toMatchObject({
      error: expect.stringContaining("fewer queries"),
    });
    expect([await deliver(handler), await world.balance()]).toEqual([{ kind: "done" }, 123]);
  });
});

/** A consumer whose SQL function sends the statements of an invoice's note, and notes each run's level. */
function createLevelConsumer(options?: TransactionOptions) {
  const levels: string[] = [];
  const deliver = world.consumer(({ note }) =>
    transaction(
      pool,
      async (tx) => {
        levels.push((await tx.query("show transaction_isolation")).rows[0].transaction_isolation);
        for (const statement of note.split(" | ")) await tx.query(statement);
      },
      options,
    ),
  );
  /** @returns the first word of each run's level, and the event's result */
  return async (...statements: string[]) => {
    levels.length = 0;
    const [result] = summarizeOutcomes(await deliver([invoice({ note: statements.join(" | ") })]));
    return [...levels.map((level) => level.split(" ")[0]), result].join(" ");
  };
}

const defineFunction = (name: string, body: string, result = "void") =>
  `create function own.${name}() returns ${result} language plpgsql as $$ begin ${body}; end $$;`;
const defineTrigger = (body: string, kind = "trigger", timing = "") =>
  `${defineFunction("on_change", body, "trigger")}
  create ${kind} own after insert or update on balances ${timing} for each row execute function own.on_change();`;
const LOCK_PARENT = "perform from balances where id = 'hanako' for update";
const INSERT_CHILD = "insert into invoices values (gen_random_uuid(), 'taro', 1)";
const CHECK_KEYS = "set constraints all immediate";

test.each([
  ["plain statements", "", [READ, ADD]],
  ["an upsert after the read", "", [READ, UPSERT]],
  ["a delete after the read", "", [READ, "delete from balances where id = 'none'"]],
  [
    "a read in a join",
    "",
    ["update invoices set yen = 1 from balances returning balances.yen", ADD],
  ],
  ["one statement", "", [`update balances set yen = (${READ}) + 1`]],
  ["a view", "create view own.wallets as table balances", ["select * from own.wallets", ADD]],
  [
    "a read in a stored function",
    defineFunction("look", "perform from balances"),
    ["select own.look()", ADD],
  ],
  ["the check of a foreign key", "", [CHECK_KEYS, INSERT_CHILD, READ, ADD]],
  [
    "a trigger without a lock",
    defineTrigger("-- it's for update\n/* for share */ raise debug 'for update'; return null"),
    [READ, ADD],
  ],
  [
    "a lock in a function that is not called",
    defineFunction("other", LOCK_PARENT),
    [CHECK_KEYS, INSERT_CHILD, READ, ADD],
  ],
  [
    "a trigger that catches errors, and only adds rows",
    defineTrigger(`${INSERT_CHILD}; return null; exception when others then return null`),
    [READ, ADD],
  ],
  ["a temporary table", "", ["create temp table lines () on commit drop", READ, ADD]],
])("the level is raised once, and remembered: %s", async (_, setup, statements) => {
  await world.postgres.query(setup);
  const run = createLevelConsumer();
  expect([await run(...statements), await run(...statements)]).toEqual([
    "read repeatable sent",
    "repeatable sent",
  ]);
});

test.each([
  ["a row lock", "", [`${READ} for update`, ADD]],
  ["an advisory lock", "", ["select pg_advisory_xact_lock(1)", READ, ADD]],
  ["a table lock", "", ["lock table invoices", READ, ADD]],
  ["a DO block", "", [`do $$ begin ${LOCK_PARENT}; end $$`, READ, ADD]],
  ["its own level", "", ["set transaction isolation level read committed", READ, ADD]],
  [
    "a row lock in a stored function",
    defineFunction('"Hold"', LOCK_PARENT),
    ['select own."Hold"()', READ, ADD],
  ],
  ["a row lock in a trigger", defineTrigger(`${LOCK_PARENT}; return null`), [READ, ADD]],
  [
    "a row lock in a function that a trigger calls",
    defineFunction("hold", LOCK_PARENT) + defineTrigger("perform own.HOLD (); return null"),
    [READ, ADD],
  ],
  [
    "a lock in a deferred trigger",
    defineTrigger(
      "perform pg_advisory_xact_lock(1); return null",
      "constraint trigger",
      "initially deferred",
    ),
    [READ, ADD],
  ],
  [
    "a row lock in a view, on a table with a foreign key",
    "create view own.held as select from balances for update",
    ["table own.held", READ, ADD],
  ],
  [
    "a row lock between two texts that look like comments",
    defineFunction("hold", `perform '--', '/*'; ${LOCK_PARENT}; perform '*/'`),
    ["select own.hold()", READ, ADD],
  ],
  [
    "a row lock in a view",
    "create table own.seats (); create view own.held as select from own.seats for update",
    ["table own.held", READ, ADD],
  ],
  [
    "an advisory lock in a view",
    "create view own.held as select pg_try_advisory_xact_lock(1)",
    ["table own.held", READ, ADD],
  ],
  [
    "a trigger that would hide a conflict",
    defineTrigger(
      "update invoices set yen = yen + 1; return null; exception when others then return null",
    ),
    [READ, ADD],
  ],
])("the database's level stays, and returns: %s", async (_, setup, statements) => {
  const run = createLevelConsumer();
  expect(await run(READ, ADD)).toBe("read repeatable sent");
  await world.postgres.query(setup);
  expect([await run(...statements), await run(...statements)]).toEqual([
    "repeatable read sent",
    "read sent",
  ]);
});

test.each([
  ["the upsert", [UPSERT]],
  ["a read of another table", ["select from invoices", ADD]],
  ["a read after the change", [ADD, READ]],
  ["an insert after the read", ["select count(*) from invoices", INSERT_CHILD]],
])("the level is not raised for %s", async (_, statements) => {
  expect(await createLevelConsumer()(...statements)).toBe("read sent");
});

test("the app's level wins, and so does a stricter one of the database", async () => {
  expect(await createLevelConsumer({ isolationLevel: "read committed" })(READ, ADD)).toBe(
    "read sent",
  );
  expect(
    await createLevelConsumer({ isolationLevel: "repeatable read" })(`${READ} for update`, ADD),
  ).toBe("repeatable sent");
  await pool.query("set default_transaction_isolation = serializable");
  onTestFinished(async () => void (await pool.query("reset default_transaction_isolation")));
  expect(await createLevelConsumer()(READ, ADD)).toBe("serializable sent");
});

test("the planner's cost of the question for locks is far below that at which Postgres compiles it", async () => {
  await readLocks(
    async (text) => {
      const [row] = await world.postgres.query(`explain (format json) ${text}`);
      const [limit] = await world.postgres.query("show jit_above_cost");
      expect(Object(row)["QUERY PLAN"][0].Plan["Total Cost"]).toBeLessThan(
        Number(limit?.jit_above_cost) / 10,
      );
      return world.postgres.query(text);
    },
    ["any"],
  );
});

test("a refusal at Todoke's level counts only if it happens again at the database's", async () => {
  const run = createLevelConsumer();
  await run(READ, ADD);
  expect(await run(READ, "select 1 / 0")).toBe("repeatable read write_refused");
});

test.each([
  ["an upsert", [UPSERT], 0],
  ["an upsert for a tenant", ["select set_config('shop.tenant', 'a', true)", UPSERT], 0],
  ["a locked read", [`${READ} for update`, ADD], 0],
  ["a read without a lock", [READ, ADD], 1],
])("further round trips for %s", async (_, statements, further) => {
  const run = createLevelConsumer();
  await run(...statements);
  world.relay.sent.length = 0;
  await run(...statements);
  // BEGIN with the receipt, SHOW and COMMIT.
  expect(world.relay.sent.length).toBe(3 + statements.length + further);
});

describe.runIf(hasRealPostgres)(
  "a function that waits for a lock sees what its holder has written",
  () => {
    /** Adds an invoice, and writes the number of invoices into each. */
    async function addAndCount(tx: PoolClient, lock: string, leastCount: number): Promise<void> {
      await tx.query(lock);
      const [{ count }] = (await tx.query("select count(*)::int from invoices")).rows;
      if (count < leastCount) throw new Error("An invoice is missing");
      await tx.query(INSERT_CHILD);
      await tx.query("update invoices set yen = $1", [count + 1]);
    }

    test.each([
      ["an advisory lock", "select pg_advisory_xact_lock(1)", 0],
      ["a lock of the parent", "select from balances where id = 'hanako' for update", 0],
      ["a lock in a stored function", "select own.hold()", 0],
      ["a lock in a stored function, and an error for the old count", "select own.hold()", 2],
    ])("%s, in a type that Todoke has raised", async (_, lock, leastCount) => {
      await world.postgres.query(defineFunction("hold", LOCK_PARENT));
      const deliver = world.consumer(({ note, yen }) =>
        transaction(pool, (tx) => addAndCount(tx, note, yen)),
      );
      await deliver([invoice({ note: "select 1", yen: 0 })]);
      const other = new PgClient(world.postgres.url);
      await other.connect();
      onTestFinished(() => other.end());
      await other.query(`begin; ${lock}; ${INSERT_CHILD}`);
      const outcomes = deliver([invoice({ note: lock, yen: leastCount })]);
      await expect
        .poll(() => world.postgres.query("select from pg_locks where not granted"), {
          interval: 10,
        })
        .toHaveLength(1);
      await other.query("commit");
      expect(summarizeOutcomes(await outcomes)).toEqual(["sent"]);
      expect(await world.postgres.query("select yen from invoices")).toEqual(
        Array(3).fill({ yen: 3 }),
      );
    });
  },
);
