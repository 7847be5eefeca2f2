// The same write with each client. Every pool has one connection, so a connection that is lost or
// never returned fails the next test.
import * as orm from "drizzle-orm";
import { drizzle as drizzleOnPg } from "drizzle-orm/node-postgres";
import * as core from "drizzle-orm/pg-core";
import { drizzle as drizzleOnPostgres } from "drizzle-orm/postgres-js";
import * as orm1 from "drizzle-orm1";
import { drizzle as drizzle1OnPg } from "drizzle-orm1/node-postgres";
import * as core1 from "drizzle-orm1/pg-core";
import { drizzle as drizzle1OnPostgres } from "drizzle-orm1/postgres-js";
import {
  CamelCasePlugin,
  CompiledQuery,
  Kysely,
  ParseJSONResultsPlugin,
  PostgresDialect,
} from "kysely";
import { Pool } from "pg";
import postgres from "postgres";
import postgres3 from "postgres3";
import type { SenderDatabase } from "../src/commits.ts";
import { database as drizzleDatabase, transaction as withDrizzle } from "../src/drizzle.ts";
import { database as kyselyDatabase, transaction as withKysely } from "../src/kysely.ts";
import { database as pgDatabase, transaction as withPg } from "../src/pg.ts";
import { guardPool } from "../src/pool.ts";
import { database as postgresDatabase, transaction as withPostgres } from "../src/postgres.ts";
import type { SqlTransaction, TransactionOptions } from "../src/write.ts";
import type { Invoice } from "./world.ts";

export type Query = (text: string) => Promise<unknown>;

export interface Client {
  /** Inserts the invoice, adds it to the balance, and calls `then` in the same transaction. */
  pay(invoice: Invoice, then?: (query: Query) => unknown): SqlTransaction;
  /** Reads a balance without a lock, waits for `meanwhile`, and writes it back with `yen` less. */
  charge(id: string, yen: number, meanwhile?: () => unknown): SqlTransaction;
  /** Runs only `body`. Its `build` builds a write and does not await it. */
  run(
    body: (query: Query, build: () => void) => unknown,
    options?: TransactionOptions,
  ): SqlTransaction;
  /** A transaction of the app itself. It commits unless `body` throws. */
  begin(body: (tx: object, query: Query) => Promise<unknown>): Promise<unknown>;
  /** The pool, or `db`. */
  readonly db: object;
  readonly database: SenderDatabase;
  /** Uses `db` instead of `tx`. */
  outside: Query;
  end(): Promise<void>;
}

const poolOf = (connectionString: string) => new Pool({ connectionString, max: 1 });
const options = { max: 1, backoff: () => 0, onnotice: () => undefined };

export function openPg(url: string): Client {
  const pool = poolOf(url);
  return {
    pay: ({ id, customer, yen }, then) =>
      withPg(pool, async (tx) => {
        await tx.query("insert into invoices values ($1, $2, $3)", [id, customer, yen]);
        await tx.query({ name: "add", text: "update balances set yen = yen + $1 where id = $2" }, [
          yen,
          customer,
        ]);
        await then?.((statement) => tx.query(statement));
      }),
    charge: (id, yen, meanwhile) =>
      withPg(pool, async (tx) => {
        const [row] = (await tx.query("select yen from balances where id = $1", [id])).rows;
        await meanwhile?.();
        await tx.query("update balances set yen = $2 where id = $1", [id, row.yen - yen]);
      }),
    run: (body, options) =>
      withPg(
        pool,
        (tx) =>
          body(
            (statement) => tx.query(statement),
            () => void tx.query("update balances set yen = 1"),
          ),
        options,
      ),
    async begin(body) {
      const client = await pool.connect();
      try {
        await client.query("begin");
        await body(client, (statement) => client.query(statement));
        await client.query("commit");
      } catch (error) {
        await client.query("rollback");
        throw error;
      } finally {
        client.release();
      }
    },
    db: pool,
    database: pgDatabase(pool),
    outside: (statement) => pool.query(statement),
    end: () => pool.end(),
  };
}

function openPostgres(url: string, prepare = true, connect = postgres): Client {
  const db = connect(url, { ...options, prepare });
  return {
    pay: ({ id, customer, yen }, then) =>
      withPostgres(db, async (tx) => {
        await tx`insert into invoices values (${id}, ${customer}, ${yen})`;
        await tx`update balances set yen = yen + ${yen} where id = ${customer}`;
        await then?.((statement) => tx.unsafe(statement));
      }),
    charge: (id, yen, meanwhile) =>
      withPostgres(db, async (tx) => {
        const [row] = await tx`select yen from balances where id = ${id}`;
        await meanwhile?.();
        await tx`update balances set yen = ${row?.yen - yen} where id = ${id}`;
      }),
    run: (body, options) =>
      withPostgres(
        db,
        (tx) =>
          body(
            (statement) => tx.unsafe(statement),
            () => void tx`update balances set yen = 1`,
          ),
        options,
      ),
    begin: (body) => db.begin((tx) => body(tx, (statement) => tx.unsafe(statement))),
    db,
    database: postgresDatabase(db),
    outside: (statement) => db.unsafe(statement),
    end: () => db.end({ timeout: 0 }),
  };
}

const drizzle0 = { orm, core, onPg: drizzleOnPg, onPostgres: drizzleOnPostgres };
/** With the types of 0.x. packages/todoke/test/postgres.test.ts checks its own types. */
const drizzle1: typeof drizzle0 = Object({
  orm: orm1,
  core: core1,
  onPg: drizzle1OnPg,
  onPostgres: drizzle1OnPostgres,
});
export const drizzles = [
  { name: "Drizzle 0.x", ...drizzle0 },
  { name: "Drizzle 1.0", ...drizzle1 },
];

function openDrizzle(
  db: core.PgDatabase<core.PgQueryResultHKT> & { $client: Pick<Client, "end"> },
  version: typeof drizzle0,
): Client {
  const { eq, sql } = version.orm;
  const { integer, pgTable, text } = version.core;
  const invoices = pgTable("invoices", { id: text(), customer: text(), yen: integer() });
  const balances = pgTable("balances", { id: text(), yen: integer() });
  // @ts-expect-error: tx has Drizzle's types
  withDrizzle(db, (tx) => tx.insert(invoices).values({ yen: "1" }));
  return {
    pay: ({ id, customer, yen }, then) =>
      withDrizzle(db, async (tx) => {
        await tx.insert(invoices).values({ id, customer, yen });
        await tx
          .update(balances)
          .set({ yen: sql`${balances.yen} + ${yen}` })
          .where(eq(balances.id, customer));
        await then?.((statement) => tx.execute(statement));
      }),
    charge: (id, yen, meanwhile) =>
      withDrizzle(db, async (tx) => {
        const [row] = await tx.select().from(balances).where(eq(balances.id, id));
        await meanwhile?.();
        await tx
          .update(balances)
          .set({ yen: Number(row?.yen) - yen })
          .where(eq(balances.id, id));
      }),
    run: (body, options) =>
      withDrizzle(
        db,
        (tx) =>
          body(
            (statement) => tx.execute(statement),
            () => void tx.update(balances).set({ yen: 1 }),
          ),
        options,
      ),
    begin: (body) => db.transaction((tx) => body(tx, (statement) => tx.execute(statement))),
    db,
    database: drizzleDatabase(db),
    outside: (statement) => db.execute(statement),
    end: () => db.$client.end(),
  };
}

function openKysely(url: string): Client {
  const db = new Kysely<{ invoices: Omit<Invoice, "note">; balances: { id: string; yen: number } }>(
    {
      dialect: new PostgresDialect({ pool: guardPool(poolOf(url)) }),
      plugins: [new ParseJSONResultsPlugin(), new CamelCasePlugin()],
    },
  );
  return {
    pay: ({ id, customer, yen }, then) =>
      withKysely(db, async (tx) => {
        await tx.insertInto("invoices").values({ id, customer, yen }).execute();
        await tx
          .updateTable("balances")
          .set((column) => ({ yen: column("yen", "+", yen) }))
          .where("id", "=", customer)
          .execute();
        await then?.((statement) => tx.executeQuery(CompiledQuery.raw(statement)));
      }),
    charge: (id, yen, meanwhile) =>
      withKysely(db, async (tx) => {
        const query = tx.selectFrom("balances").select("yen").where("id", "=", id);
        const row = await query.executeTakeFirstOrThrow();
        await meanwhile?.();
        await tx
          .updateTable("balances")
          .set({ yen: row.yen - yen })
          .where("id", "=", id)
          .execute();
      }),
    run: (body, options) =>
      withKysely(
        db,
        (tx) =>
          body(
            (statement) => tx.executeQuery(CompiledQuery.raw(statement)),
            () => void tx.updateTable("balances").set({ yen: 1 }),
          ),
        options,
      ),
    begin: (body) =>
      db
        .transaction()
        .execute((tx) => body(tx, (statement) => tx.executeQuery(CompiledQuery.raw(statement)))),
    db,
    database: kyselyDatabase(db),
    outside: (statement) => db.executeQuery(CompiledQuery.raw(statement)),
    end: () => db.destroy(),
  };
}

interface PrismaClient extends Client {
  /** Writes through an extension that wraps each query in a transaction of its own. */
  addThroughExtension(): SqlTransaction;
  /** Adds 1 in a nested transaction. */
  addNested(): SqlTransaction;
  /** Reads a balance in the named way, calls `meanwhile`, and writes the balance back. */
  readAndWrite(name: string, meanwhile: () => unknown): SqlTransaction;
  /** As `charge`, but in the method of an extension, which can also take a lock. */
  chargeInExtension(lock: string, meanwhile: () => unknown): SqlTransaction;
}

export async function openPrisma(url: string, isGuarded: boolean, max = 1): Promise<PrismaClient> {
  // Only now, because the installer does not load in a bundle.
  const { installPrisma } = await import("./prisma.ts");
  return (await import(await installPrisma())).open({ connectionString: url, max }, isGuarded);
}

interface ClientKind {
  readonly name: string;
  /** @param prepare the option of postgres.js */
  readonly open: (url: string, prepare?: boolean) => Client | Promise<Client>;
  /** Whether its pool passes through guardPool(). */
  readonly isGuarded: boolean;
  /** To Postgres, for one event with two writes. */
  readonly roundTrips: number;
}

export const clients: readonly ClientKind[] = [
  { name: "pg", open: openPg, isGuarded: true, roundTrips: 4 },
  ...drizzles.map((version) => ({
    name: `${version.name} on pg`,
    open: (url: string) => openDrizzle(version.onPg({ client: poolOf(url) }), version),
    isGuarded: true,
    roundTrips: 5,
  })),
  { name: "Kysely", open: openKysely, isGuarded: true, roundTrips: 5 },
  { name: "postgres.js", open: openPostgres, isGuarded: false, roundTrips: 6 },
  {
    name: "postgres.js 3",
    open: (url, prepare) => openPostgres(url, prepare, Object(postgres3)),
    isGuarded: false,
    roundTrips: 6,
  },
  ...drizzles.map((version) => ({
    name: `${version.name} on postgres.js 3`,
    // Drizzle is installed with the types of version 4.
    open: (url: string) =>
      openDrizzle(version.onPostgres({ client: Object(postgres3(url, options)) }), version),
    isGuarded: false,
    // This pair spends two on each query with parameters.
    roundTrips: 8,
  })),
  { name: "Prisma", open: (url) => openPrisma(url, true), isGuarded: true, roundTrips: 5 },
];
