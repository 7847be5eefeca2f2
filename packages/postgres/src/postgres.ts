import { DefinitionFault } from "@todoke/core/base/errors";
import type { Sql, TransactionSql } from "postgres";
import { createSenderDatabase, type SenderDatabase } from "./commits.ts";
import { getOrCreateDatabase } from "./connect.ts";
import type { Database } from "./database.ts";
import { mistakes } from "./messages.ts";
import { gateSql, stopAfterDisconnect, watchOutsideQueries } from "./postgres-js.ts";
import { createSqlWrite, type SqlTransaction, type TransactionOptions } from "./write.ts";

/**
 * Writes an event's rows to Postgres exactly once, with postgres.js.
 * Return the result from `write`, or pass it to a subscriber's `once`.
 *
 * @param writeRows runs again after a rollback, so it must have no effect except through `tx`.
 *   {@link SqlTransaction} has further rules.
 * @example
 * write: ({ invoiceId, yen }) =>
 *   transaction(sql, async (tx) => {
 *     await tx`insert into invoices (id, yen) values (${invoiceId}, ${yen})`;
 *   }),
 */
export function transaction<Types extends Record<string, unknown>, Result = unknown>(
  sql: Sql<Types>,
  writeRows: (tx: TransactionSql<Types>) => Result,
  options?: TransactionOptions,
): SqlTransaction<Awaited<Result>> {
  return createSqlWrite(adaptPostgresJs(sql), writeRows, options);
}

/**
 * For `createConsumer`: the database in whose transactions producers call `send` with `tx`.
 *
 * @example
 * createConsumer({ events: [orderPlaced], database: database(sql) });
 */
export function database<Types extends Record<string, unknown>>(sql: Sql<Types>): SenderDatabase {
  return createSenderDatabase(adaptPostgresJs(sql));
}

function adaptPostgresJs<Types extends Record<string, unknown>>(sql: Sql<Types>): Database {
  if (!("begin" in sql)) throw new DefinitionFault(mistakes.noTransactions);
  return getOrCreateDatabase<TransactionSql<Types>>(sql, {
    transaction: (body, level) =>
      sql.begin(level ? `isolation level ${level}` : "", stopAfterDisconnect(body)),
    query: (tx, text) => tx.unsafe(text),
    gate: gateSql,
    needsOwnCommit: true,
    watchOutsideQueries,
    port: sql.options.port[0],
  });
}
