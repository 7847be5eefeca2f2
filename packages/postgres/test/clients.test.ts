import { execFileSync } from "node:child_process";
import type { EmbeddedPostgres } from "@todoke/local/engines/pglite";
import { startPgBouncer, usesPgBouncer } from "@todoke/testing/postgres/pgbouncer";
import { hasRealPostgres } from "@todoke/testing/postgres/server";
import { Client as PgClient } from "pg";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { type Client, clients, openPrisma, type Query } from "./clients.ts";
import { checkPrismaTypes } from "./prisma.ts";
import {
  type Invoice,
  invoice,
  type SqlWorld,
  shortFirstTry,
  startSqlWorld,
  summarizeOutcomes,
} from "./world.ts";

let world: SqlWorld;
beforeAll(async () => {
  world = await startSqlWorld();
  await world.postgres.query(`create role clerk; create schema branch;
    create table notes (position serial, note text); grant all on notes, notes_position_seq to clerk`);
});
beforeEach(() => Promise.all([world.reset(), world.postgres.query("delete from notes")]));
afterAll(() => world?.stop());

const raise = (code: string) => `do $$ begin raise sqlstate '${code}'; end $$`;

describe.each(clients)("$name", ({ open, isGuarded, roundTrips }) => {
  let client: Client;
  beforeAll(async () => {
    client = await open(world.relay.url);
  });
  afterAll(() => client?.end());

  /** A consumer that also calls `then` for invoices with a note. */
  const consumer = (then?: (query: Query, one: Invoice) => unknown) =>
    world.consumer((one) => client.pay(one, (query) => one.note && then?.(query, one)));
  const marked = () => invoice({ note: "private words" });

  test("one effect: commits each event in its own transaction, and skips its redelivery", async () => {
    const batch = [invoice(), invoice({ id: `'); \\ $1 ? "請求書" ${invoice().id}` }), invoice()];
    expect(summarizeOutcomes(await consumer()(batch))).toEqual(["sent", "sent", "sent"]);
    expect(await world.postgres.query("select distinct xmin::text from invoices")).toHaveLength(3);
    expect(summarizeOutcomes(await consumer()(batch))).toEqual(["skipped", "skipped", "skipped"]);
    expect(await world.balance()).toBe(300);
    expect(world.aws.asked).toHaveLength(3);
  });

  test(`takes ${roundTrips} round trips to Postgres for one event`, async () => {
    await consumer()([invoice()]);
    world.relay.sent.length = 0;
    await consumer()([invoice()]);
    expect(world.relay.sent.length).toBe(roundTrips);
  });

  test("correct code gets no warning", async () => {
    const deliver = consumer((query) => query("set local shop.branch = 'kyoto'"));
    await deliver([marked()]);
    expect([...deliver.warnings]).toEqual([]);
  });

  test.runIf(hasRealPostgres)(
    "replaces a connection that the server closed while Lambda was frozen",
    async () => {
      const direct = await open(`${world.postgres.url}?application_name=frozen`);
      onTestFinished(direct.end);
      const deliver = world.consumer((one) => direct.pay(one));
      await deliver([invoice()]);
      // A synchronous call keeps this process from seeing the connection close.
      const program = `const pool = new (require("pg").Pool)({ connectionString: process.argv[1] });
      pool.query("select pg_terminate_backend(pid, 5000) from pg_stat_activity where application_name = 'frozen'")
        .then(({ rowCount }) => process.exit(rowCount === 1 ? 0 : 1))`;
      execFileSync(process.execPath, ["--eval", program, world.postgres.url], {
        cwd: import.meta.dirname,
      });
      expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
    },
  );

  test("isolation: each failing event gets its own reason, without payload", async () => {
    const taken = invoice();
    await world.postgres.query("insert into invoices (id) values ($1)", [taken.id]);
    const outcomes = await consumer((query, { note, yen }) => {
      if (yen === 1) throw new RangeError(`Cannot use ${note}`);
      return query(`select '${note.toUpperCase()}'::int`);
    })([
      invoice(),
      taken,
      invoice({ customer: "stranger" }),
      invoice({ yen: -98_765 }),
      marked(),
      { ...marked(), yen: 1 },
      invoice(),
    ]);
    expect(summarizeOutcomes(outcomes)).toEqual([
      "sent",
      "business_conflict",
      "row_missing",
      "write_refused",
      "write_refused",
      "definition_failed",
      "sent",
    ]);
    expect(outcomes[1]).toMatchObject({ detail: expect.stringContaining("invoices_pkey") });
    expect(JSON.stringify(outcomes)).not.toMatch(/private|stranger|98765|hanako/i);
    expect([await world.balance(), await world.receipts()]).toEqual([200, 2]);
  });

  test("no ghosts: an SQL error that the function catches is not taken for a commit", async () => {
    const deliver = consumer((query) => query("select 1 / 0").catch(() => undefined));
    expect(await deliver([invoice(), marked()])).toMatchObject([
      { kind: "sent" },
      { reason: "definition_failed", detail: expect.stringContaining("caught an SQL error") },
    ]);
    expect(await world.balance()).toBe(100);
  });

  test("no ghosts: a function that rolls back itself is refused", async () => {
    expect(await consumer((query) => query("rollback"))([marked()])).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining("ends a transaction") },
    ]);
  });

  test("explains a query through db instead of tx, and does not repeat it", async () => {
    const deliver = consumer(() =>
      client.outside("update balances set yen = yen + 1 where id = 'taro'"),
    );
    expect(await deliver([marked(), invoice()])).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining("`db` instead of `tx`") },
      { kind: "sent" },
    ]);
    await client.outside("select 1");
    expect([await world.balance(), ...deliver.alerts]).toEqual([100]);
  });

  test.runIf(isGuarded)("refuses a function that catches the error of such a query", async () => {
    const deliver = consumer(async () => {
      try {
        await client.outside("update balances set yen = yen + 1 where id = 'taro'");
      } catch {}
    });
    expect(await deliver([marked()])).toMatchObject([
      { reason: "definition_failed", detail: expect.stringContaining("`db` instead of `tx`") },
    ]);
    expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
  });

  test.each(["40001", "40P01", "55P03", "25006", "57P01"])(
    "retries at once after %s",
    async (code) => {
      let tries = 0;
      const deliver = consumer((query) => tries++ === 0 && query(raise(code)));
      expect(summarizeOutcomes(await deliver([marked()]))).toEqual(["sent"]);
      expect([tries, await world.balance()]).toEqual([2, 100]);
    },
  );

  test.each([
    ["disconnect", /begin/i],
    ["disconnect", /select 7/],
    ["disconnect", /commit/i],
    ["lose-answer", /commit/i],
    ["hang", /begin/i],
    ["late", /commit/i],
  ] as const)("outages are not the event's fault: %s at %s", async (fault, at) => {
    const deliver = consumer((query) => query("select 7"));
    world.relay.plan(at, fault);
    const time = fault === "hang" || fault === "late" ? shortFirstTry(world.relay) : {};
    expect(summarizeOutcomes(await deliver([marked(), invoice()], time))).toEqual(["sent", "sent"]);
    expect(world.relay.hasUnusedFault()).toBe(false);
    expect(await world.balance()).toBe(200);
  });

  test("a function that continues after its timeout writes nothing", async () => {
    const resume = Promise.withResolvers<void>();
    let late: Promise<unknown> | undefined;
    const deliver = consumer((query) => {
      late = resume.promise.then(() => query("update balances set yen = 5"));
      return late;
    });
    expect(summarizeOutcomes(await deliver([marked()], { timeLeft: () => 5_000 }))).toEqual([
      "unavailable",
    ]);
    expect(summarizeOutcomes(await deliver([invoice()]))).toEqual(["sent"]);
    resume.resolve();
    await expect(late).rejects.toThrow();
    expect(await world.balance()).toBe(100);
  });

  test("survives the loss of an idle connection, and recovers after an outage", async () => {
    const deliver = consumer();
    await deliver([invoice()]);
    world.relay.isDown = true;
    world.relay.disconnectAll();
    const batch = [invoice(), invoice()];
    const waits = { why: "unavailable", error: expect.stringMatching(/^Postgres/) };
    expect(await deliver(batch, { timeLeft: () => 5_000 })).toMatchObject([waits, waits]);
    world.relay.isDown = false;
    expect(summarizeOutcomes(await deliver(batch))).toEqual(["sent", "sent"]);
    expect(await world.balance()).toBe(300);
  });
});

const ADD = "update balances set yen = yen + 1 where id = 'taro'";
const note = (value: string) => `insert into public.notes (note) select ${value}`;
const notes = async () =>
  (await world.postgres.query("select note from notes order by position")).map((row) => row.note);
const ignore = () => undefined;

/** Delivers one batch, with one event for each function. */
async function runEach(client: Client, ...bodies: Parameters<Client["run"]>[0][]) {
  const deliver = world.consumer(({ yen }) => client.run((...given) => bodies[yen]?.(...given)));
  const outcomes = await deliver(bodies.map((_, yen) => invoice({ yen })));
  return {
    results: summarizeOutcomes(outcomes),
    outcomes,
    warned: deliver.warnings,
    alerts: deliver.alerts,
  };
}

/** A function that sends these statements in order. */
const sends =
  (...statements: string[]) =>
  async (query: Query) => {
    for (const statement of statements) await query(statement);
  };

for (const isPooled of [false, true]) {
  const title = isPooled ? "$name behind PgBouncer" : "$name on its own connection";
  describe.runIf(!isPooled || usesPgBouncer).each(clients)(title, ({ name, open }) => {
    let client: Client;
    let pooler: EmbeddedPostgres | undefined;
    beforeAll(async () => {
      pooler = isPooled ? await startPgBouncer(world.postgres.url) : undefined;
      client = await open((pooler ?? world.postgres).url);
    });
    afterAll(async () => {
      await client?.end();
      await pooler?.stop();
    });

    /** Takes the server connection that the client used last. */
    async function takeServerConnection(): Promise<void> {
      const other = new PgClient(pooler?.url);
      await other.connect();
      onTestFinished(() => other.end());
      await other.query("begin");
    }

    if (isPooled) {
      test("no ghosts: commits and rolls back when each transaction gets another server connection", async () => {
        for (const balance of [1, 2, 3]) {
          const { results } = await runEach(client, sends(ADD), sends(ADD, "select 1 / 0"));
          expect([results, await world.balance()]).toEqual([["sent", "write_refused"], balance]);
          await takeServerConnection();
        }
      });

      test("an event whose prepared statement the pooler has lost waits, with advice", async () => {
        const deliver = world.consumer((one) => client.pay(one));
        await deliver([invoice()]);
        await takeServerConnection();
        const prepares = /^(pg|postgres.js)/.test(name);
        const waits = { why: "unavailable", error: expect.stringContaining("prepare: false") };
        expect(await deliver([invoice()])).toMatchObject([prepares ? waits : { kind: "sent" }]);
        expect(await world.balance()).toBe(prepares ? 100 : 200);
      });
    }

    test.each([
      ["caught", "definition_failed"],
      ["unhandled", "write_refused"],
    ])(
      "no ghosts: a failed query that is not awaited and %s fails its event",
      async (kind, reason) => {
        const { results } = await runEach(
          client,
          async (query) => {
            await query(ADD);
            const background = sends("select 1", "select 1 / 0")(query);
            if (kind === "caught") background.catch(ignore);
          },
          sends(ADD),
        );
        expect([results, await world.balance(), await world.receipts()]).toEqual([
          [reason, "sent"],
          1,
          1,
        ]);
      },
    );

    test("waits for queries that the function did not await, and warns", async () => {
      const { results, warned } = await runEach(
        client,
        (query) => void sends(ADD, ADD, ADD)(query),
      );
      expect([results, await world.balance()]).toEqual([["sent"], 3]);
      expect(warned).toContain("sql_not_awaited");
    });

    test.each([
      ["commit", "select 1", "sent", "sql_late_query"],
      ["rollback", "select 1 / 0", "write_refused", "sql_failed_late"],
    ])("tx refuses a query after the %s, and warns", async (_, statement, result, warning) => {
      const [resume, tried] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const { results, warned } = await runEach(
        client,
        (query) => {
          void resume.promise.then(() => query(ADD)).finally(tried.resolve);
          return query(statement);
        },
        async (query) => {
          resume.resolve();
          await tried.promise;
          await query("select 1");
        },
      );
      expect([results, await world.balance()]).toEqual([[result, "sent"], 0]);
      expect(warned).toContain(warning);
    });

    test.each([
      ["commit", "select 1", true],
      ["rollback", "select 1 / 0", false],
    ])(
      "a promise that fails after the %s gets an alert only if its work is lost",
      async (_, statement, isLost) => {
        const late = Promise.withResolvers<void>();
        const { alerts, warned } = await runEach(client, (query) => {
          void late.promise.then(() => Promise.reject(new Error("Too late")));
          return query(statement);
        });
        late.resolve();
        await expect.poll(() => [...warned]).toEqual(["sql_failed_late"]);
        expect([...alerts]).toEqual(isLost ? ["sql_failed_late"] : []);
      },
    );

    test("atomic: a function cannot end its transaction, in a script or with a caught error", async () => {
      const { outcomes } = await runEach(
        client,
        sends(`/* monthly */ begin; ${ADD}; commit`),
        (query) =>
          query("rollback")
            .catch(ignore)
            .then(() => query(ADD)),
      );
      const refused = { detail: expect.stringContaining("ends a transaction") };
      expect(outcomes).toMatchObject([refused, refused]);
      expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
    });

    test.each(["local", "session"])(
      "independent of the batch: SET %s ends with its event",
      async (kind) => {
        await client.outside("set shop.branch = 'head office'");
        const look = note(
          "concat_ws(' ', current_user, current_setting('search_path') = 'branch', current_setting('shop.branch'))",
        );
        const changes = ["shop.branch = 'kyoto'", "search_path = branch", "role clerk"];
        await runEach(
          client,
          sends(...changes.map((one) => `set ${kind} ${one}`), look),
          sends(look),
        );
        expect(await notes()).toEqual(["clerk t kyoto", "postgres f head office"]);
      },
    );

    test.each(["", "on commit drop"])(
      "independent of the batch: a temporary table %s",
      async (clause) => {
        const fill = sends(
          `create temp table if not exists lines (yen int) ${clause}`,
          "insert into lines values (7)",
          note("sum(yen) from lines"),
        );
        await runEach(client, fill, fill);
        expect(await notes()).toEqual(["7", "7"]);
      },
    );

    test("the function's role and search path do not keep Todoke from its receipt", async () => {
      const deliver = world.consumer((_, { message }) =>
        client.run((query) =>
          sends(
            "set local role clerk",
            "set local search_path = branch",
            note(`'${message.body.till}'`),
          )(query),
        ),
      );
      expect(summarizeOutcomes(await deliver([invoice()], { envelope: { till: "east" } }))).toEqual(
        ["sent"],
      );
      expect(await notes()).toEqual(["east"]);
    });

    test("RESET ALL does not fail the event, and gets a warning", async () => {
      const { results, warned } = await runEach(client, sends(ADD, "reset all"));
      expect([results, await world.balance(), ...warned]).toEqual([
        ["sent"],
        1,
        "sql_session_state",
      ]);
    });

    test("independent of the batch: SET SESSION AUTHORIZATION ends with its event", async () => {
      const look = note("session_user");
      await runEach(client, sends("set session authorization clerk", look), sends(look));
      expect(await notes()).toEqual(["clerk", "postgres"]);
    });

    test("refuses a session setting with a computed name, which the next event does not see", async () => {
      const set = (isLocal: boolean) => `select set_config('shop.' || 'till', 'east', ${isLocal})`;
      const look = note("coalesce(current_setting('shop.till', true), '')");
      const { outcomes } = await runEach(
        client,
        sends(set(false), ADD),
        sends(look),
        sends(set(true), look),
      );
      expect(outcomes).toMatchObject([
        { reason: "definition_failed", detail: expect.stringContaining("computed name") },
        { kind: "sent" },
        { kind: "sent" },
      ]);
      expect([await notes(), await world.balance()]).toEqual([["", "east"], 0]);
    });

    test("a statement in finally does not hide the first error", async () => {
      const { results } = await runEach(client, (query) =>
        sends(raise("23503"))(query).finally(() => query("select 1")),
      );
      expect(results).toEqual(["row_missing"]);
    });

    test("takes an isolation level, and explains one that the function sets", async () => {
      const levels = ["serializable", undefined, "repeatable read"] as const;
      const look = sends(note("current_setting('transaction_isolation')"));
      await world.consumer(({ yen }) => client.run(look, { isolationLevel: levels[yen] }))(
        levels.map((_, yen) => invoice({ yen })),
      );
      expect(await notes()).toEqual(["serializable", "read committed", "repeatable read"]);
      const { outcomes } = await runEach(
        client,
        sends("set transaction isolation level serializable"),
      );
      expect(outcomes).toMatchObject([
        { reason: "definition_failed", detail: expect.stringContaining("third argument") },
      ]);
    });

    test("a function may send nothing", async () => {
      const { results, warned } = await runEach(client, ignore);
      expect([results, ...warned]).toEqual([["sent"]]);
    });

    // pg sends each query at once.
    test.runIf(name !== "pg")(
      "refuses a write that is only built, whatever else is sent",
      async () => {
        const upsert =
          "insert into balances values ('taro', 1) on conflict (id) do update set yen = 1";
        const { outcomes } = await runEach(client, (query, build) => {
          build();
          return sends("select from balances for update", upsert)(query);
        });
        expect(outcomes).toMatchObject([
          { reason: "definition_failed", detail: expect.stringContaining("never sent it") },
        ]);
        expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
      },
    );

    /** Like a function that takes any error for "already done". */
    const catching = (query: Query, statement: string) =>
      sends("savepoint s", statement)(query).catch(() => query("rollback to s"));

    test.each([
      ["55P03", "sent", 2],
      ["40001", "sent", 2],
      ["40P01", "sent", 2],
      ["57014", "unavailable", 0],
    ])("a %s that a savepoint has swallowed is not committed", async (code, result, balance) => {
      const statements = [raise(code)];
      const { results } = await runEach(client, async (query) => {
        await catching(query, statements.pop() ?? ADD);
        await catching(query, "select 1 / 0");
        await query(ADD);
      });
      expect([results, await world.balance()]).toEqual([[result], balance]);
    });

    test.runIf(hasRealPostgres).each([
      ["NOWAIT", "select 1", "nowait"],
      ["its own lock timeout", "set local lock_timeout = 20", ""],
      ["its own statement timeout", "select set_config('statement_timeout', '1200', true)", ""],
    ])("a function may catch the error of %s", async (_, setting, clause) => {
      const other = new PgClient(world.postgres.url);
      await other.connect();
      onTestFinished(() => other.end());
      await other.query("begin; select from balances where id = 'hanako' for update");
      const { results } = await runEach(client, async (query) => {
        await query(setting);
        await catching(query, `select from balances where id = 'hanako' for update ${clause}`);
        await query(ADD);
      });
      expect([results, await world.balance()]).toEqual([["sent"], 1]);
    });
  });
}

test("Prisma: tx has the types of the generated client", async () => {
  expect(await checkPrismaTypes()).toBe("");
});

test("Prisma: guardPool refuses an extension that writes outside the transaction", async () => {
  const client = await openPrisma(world.postgres.url, true, 2);
  onTestFinished(client.end);
  expect(await world.consumer(client.addThroughExtension)([invoice()])).toMatchObject([
    { reason: "definition_failed", detail: expect.stringContaining("extensions") },
  ]);
  expect(await world.balance()).toBe(0);
});

test("Prisma: nested transactions and field references work without a warning", async () => {
  const client = await openPrisma(world.postgres.url, true);
  onTestFinished(client.end);
  const deliver = world.consumer(client.addNested);
  expect(await deliver([invoice()])).toEqual([{ kind: "sent" }]);
  expect([await world.balance(), ...deliver.warnings]).toEqual([1]);
});

test("Prisma: without guardPool, events wait and the function does not run", async () => {
  const client = await openPrisma(world.postgres.url, false, 2);
  onTestFinished(client.end);
  expect(await world.consumer(client.addThroughExtension)([invoice()])).toMatchObject([
    { why: "unavailable", error: expect.stringContaining("guardPool()") },
  ]);
  expect([await world.balance(), await world.receipts()]).toEqual([0, 0]);
});
