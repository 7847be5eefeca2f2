import { assertKnownOptions, DefinitionFault } from "@todoke/core/base/errors";
import type { KnownNames } from "@todoke/core/base/unknown-names";
import type { BusinessWrite } from "@todoke/core/definition/event";
import { noteTransactionBuilt } from "@todoke/core/hooks/unused-transactions";
import { currentCaller } from "./attempt.ts";
import { type Database, ISOLATION_LEVELS, type IsolationLevel } from "./database.ts";
import { mistakes } from "./messages.ts";
import { createSqlRecorder, type PostgresWrite } from "./recorder.ts";

/**
 * What `transaction()` returns. Nothing runs until `write` returns it or `once` receives it, even
 * with `await`. These rules hold for its function:
 *
 * - Use `tx` for every query. Todoke usually cannot notice a query through another pool, and each retry
 *   repeats that query.
 * - If it takes any lock, it must also lock each row that it reads and then changes.
 * - Run savepoints one at a time. A trigger with `EXCEPTION WHEN OTHERS` also catches Todoke's lock
 *   timeout, and Todoke cannot see that.
 * - Use `SET LOCAL`. Todoke undoes a plain `SET`, but does not see one in a stored function or a `DO`
 *   block. A custom setting that has ended reads as `''`, not as null. Treat both as not set.
 * - If a row may still arrive, throw `NotYet`. Any other error of your own makes a consumer's event a
 *   dead letter.
 */
export type SqlTransaction<Result = unknown> = readonly [
  BusinessWrite & {
    /** Never set at run time. It gives `notifyAfter` the type of the function's result. */
    readonly result?: Result;
  },
];

export interface TransactionOptions {
  /**
   * After a serialization failure, Todoke runs the function again.
   *
   * @default the database's level. If that is "read committed", a function that reads a table and
   * then changes it without any lock gets "repeatable read".
   */
  readonly isolationLevel?: IsolationLevel | undefined;
}

const OPTIONS = { isolationLevel: true } satisfies KnownNames<TransactionOptions>;

/**
 * Builds the value that each adapter's `transaction()` returns. It runs no SQL.
 */
export function createSqlWrite<Result>(
  database: Database,
  writeRows: (tx: never) => Result,
  options?: TransactionOptions,
): SqlTransaction<Awaited<Result>> {
  assertKnownOptions("transaction", options, OPTIONS);
  const isolationLevel = options?.isolationLevel;
  if (isolationLevel !== undefined && !ISOLATION_LEVELS.includes(isolationLevel))
    throw new DefinitionFault(`isolationLevel must be one of: ${ISOLATION_LEVELS.join(", ")}`);
  const caller = currentCaller();
  // The app has called `transaction()` inside the function of another one, which is still running.
  if (caller?.inApp && !caller.attempt.gate.isClosed)
    caller.attempt.gate.noteMistake(mistakes.nested);
  const write: PostgresWrite = {
    database,
    writeRows,
    isolationLevel,
    wrap: (around) => ({ ...write, writeRows: (tx: never) => around(() => writeRows(tx)) }),
    createSqlRecorder,
    // A business write has this method to give its DynamoDB request. A SQL transaction has none.
    params() {
      throw new DefinitionFault("transaction() is not a DynamoDB write. Return it unchanged");
    },
  };
  // Lets Todoke notice if the app never hands the transaction over.
  noteTransactionBuilt(write);
  return [write];
}
