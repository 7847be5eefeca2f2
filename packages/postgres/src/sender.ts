// The SQL of `send` with `tx`, which inserts a stamp (see stamps.ts). This file imports no client:
// it tells them apart by their methods.

import { asObject } from "@todoke/core/base/object";
import type { StampOrigin } from "@todoke/core/messages/stamp";
import type { SenderTransaction } from "@todoke/core/sending/in-transaction";
import { SendRefused } from "@todoke/core/sending/outgoing-event";
import type { Query } from "./database.ts";
import { findSqlError, isClientTimeout } from "./failure.ts";
import { isPrisma8, PRISMA_8_RECIPE } from "./prisma-8.ts";
import { toSqlLiteral } from "./receipts.ts";
import {
  hashTableIdentity,
  NOW,
  SEND_FAILED,
  SEND_REFUSED,
  SENT,
  TABLE_IDENTITY,
} from "./stamps.ts";

/**
 * Wraps the app's `tx`.
 *
 * `tx` can outlive its transaction. In a `Promise.all`, one item throws, the client rolls back, and
 * the other items go on. Their statements then commit alone, or run in the transaction of the next
 * request on that connection. So the insert and the abort both check where they run.
 *
 * @throws SendRefused unless `candidate` is a transaction of one of the five clients
 */
export function createSenderTransaction(candidate: unknown): SenderTransaction {
  const { query, begin = "" } = detectClient(candidate);
  /** Postgres's id of the app's transaction, once it is known. */
  let transactionId: string | undefined;
  let canCommit = true;

  /**
   * @returns undefined if no row was inserted, because the statement ran outside the app's
   * transaction, or that had no id yet
   */
  async function insert(key: string, eventType: string): Promise<StampOrigin | undefined> {
    const rows = await query(
      begin + buildInsertStamp(key, eventType, buildInTransactionCheck(transactionId)),
    );
    // `buildInsertStamp` describes this text.
    const text = String(Object.values(asObject(rows.at(-1)))[0]);
    const [, insertedCount, id = "", at = "", identity = ""] =
      /^(\d) (\d+) (\S+) (.+)$/s.exec(text) ?? [];
    if (insertedCount === undefined) throw new SendRefused(NO_TRANSACTION);
    transactionId ??= id;
    return insertedCount === "1"
      ? { table: hashTableIdentity(identity), transaction: id, at }
      : undefined;
  }

  return {
    async insertStamp(key, eventType) {
      try {
        // The insert needs a transaction that has an id. One that has written nothing has none, and
        // gets it from the first try. So there is a second try.
        const origin = (await insert(key, eventType)) ?? (await insert(key, eventType));
        if (origin !== undefined) return origin;
        canCommit = false;
        throw new SendRefused(NO_TRANSACTION);
      } catch (cause) {
        const code = findSqlError(cause)?.code;
        // The server aborts a transaction with each error.
        if (code !== undefined) canCommit = false;
        const advice = ADVICE[code ?? ""];
        // Other errors stay as they are. The app may retry a serialization failure, for example.
        throw advice ? new SendRefused(advice, { cause }) : cause;
      }
    },
    async abort(cause) {
      if (!canCommit) return;
      const code = cause instanceof SendRefused ? SEND_REFUSED : SEND_FAILED;
      const statement = `do $$ begin if ${transactionId === undefined ? "true" : buildInTransactionCheck(transactionId)} then
  raise 'send() has failed, so this transaction cannot commit' using errcode = '${code}'; end if; end $$`;
      // Suppose that the insert waits for a lock, and the client gives up on it. The insert still
      // runs. The abort then waits behind it in the client, which drops the abort after its own
      // timeout. So the abort is sent again after each such timeout.
      const end = performance.now() + ABORT_MILLISECONDS;
      for (let isDropped = true; isDropped && performance.now() < end; )
        isDropped = await query(statement).then(() => false, isClientTimeout);
    },
  };
}

/**
 * An SQL condition that is true inside the given transaction. A transaction gets its id with its
 * first write, so a statement that runs alone has none at its start. A savepoint would show the
 * same, but most clients return no rows for two statements.
 *
 * @param transactionId undefined for any
 */
const buildInTransactionCheck = (transactionId: string | undefined): string =>
  `txid_current_if_assigned() ${transactionId === undefined ? "is not null" : `= ${transactionId}`}`;

/**
 * The statement gives the transaction an id. It returns the number of inserted rows, that id, the
 * time and the table's identity, with spaces between them. That is one plain text, because plugins
 * of the clients rename columns and parse JSON.
 */
const buildInsertStamp = (key: string, eventType: string, condition: string): string =>
  `with inserted as (
  insert into todoke_receipts (component, event_id, event_type, fingerprint)
  select '${SENT}', ${toSqlLiteral(key)}, ${toSqlLiteral(eventType)}, '' where ${condition} returning 1
) select concat_ws(' ', count(*), txid_current(), ${NOW}, ${TABLE_IDENTITY}) as stamp from inserted`;

/** After this time the connection is probably dead, and `send` must not hang. */
const ABORT_MILLISECONDS = 30_000;

const NO_TRANSACTION =
  "tx is not an open transaction, so nothing was sent. Pass the tx of pg, postgres.js, Drizzle, Kysely or Prisma 7, and not a pool or db. With pg, pass the client after BEGIN. Await send before the transaction ends, and not in Promise.all. For Knex, TypeORM and Sequelize, see docs/recipes/knex-typeorm-sequelize.md of Todoke";

const PRISMA_8 = `tx comes from Prisma 8, so nothing was sent. Pass the client of pg on which you have run BEGIN. ${PRISMA_8_RECIPE}`;

/** By SQLSTATE. */
const ADVICE: Readonly<Record<string, string>> = {
  "25P01": NO_TRANSACTION,
  "42P01":
    "The table todoke_receipts is not on this connection's search_path, so nothing was sent. Add the output of `npx todoke sql` to your migrations and run them. Producer and consumer must use the same table, so do not create one for each schema",
  "42501":
    "This connection's role may not insert into todoke_receipts, so nothing was sent. Run: grant insert on todoke_receipts to ROLE",
};

/**
 * A prefix of the insert, for clients that return the rows of a last statement. It saves the second
 * try: it gives the transaction an id, and outside of one Postgres refuses the savepoint.
 */
const BEGIN = "savepoint todoke; release todoke; select txid_current(); ";

/**
 * Recognises the transaction of each client. The conditions with `!` rule out its pool or `db`,
 * which has the same method for queries.
 */
function detectClient(candidate: unknown): { query: Query; begin?: string } {
  const tx = asObject(candidate);
  const hasMethod = (method: string) => typeof tx[method] === "function";
  // Only for a method that `hasMethod` has found.
  const queryRows = async (method: string, query: unknown) =>
    extractRows(await (tx[method] as (query: unknown) => unknown)(query));
  if (isPrisma8(tx)) throw new SendRefused(PRISMA_8);
  // Prisma 7
  if (hasMethod("$queryRawUnsafe") && !hasMethod("$connect"))
    return { query: (text) => queryRows("$queryRawUnsafe", text) };
  // Kysely. The argument is what its CompiledQuery.raw() returns.
  if (tx.isTransaction === true && hasMethod("executeQuery")) {
    const raw = { query: { kind: "RawNode", sqlFragments: [], parameters: [] }, parameters: [] };
    return { query: (sql) => queryRows("executeQuery", { ...raw, sql, queryId: {} }) };
  }
  // Drizzle
  if (hasMethod("rollback") && hasMethod("execute"))
    return { query: (text) => queryRows("execute", text) };
  // postgres.js
  if (hasMethod("unsafe") && !hasMethod("end"))
    return { query: (text) => queryRows("unsafe", text), begin: BEGIN };
  // pg
  if (hasMethod("query") && !("idleCount" in tx))
    return { query: (text) => queryRows("query", text), begin: BEGIN };
  throw new SendRefused(NO_TRANSACTION);
}

/** A result is a list of rows or has `rows`. For several statements, it is a list of such results. */
const extractRows = (result: unknown): unknown[] =>
  [result].flat(2).flatMap((part) => asObject(part).rows ?? part);
