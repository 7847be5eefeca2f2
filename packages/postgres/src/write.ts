import { DefinitionFault } from "@todoke/core/base/errors";
import type { BusinessWrite } from "@todoke/core/definition/event";
import { noteTransactionBuilt } from "@todoke/core/hooks/unused-transactions";
import { currentCaller } from "./attempt.ts";
import { type Database, ISOLATION_LEVELS, type IsolationLevel } from "./database.ts";
import { createSqlRecorder, type PostgresWrite } from "./recorder.ts";

/** What `transaction()` returns. Nothing runs until `write` returns it or `once` receives it. */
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
   * @default the database's `default_transaction_isolation`, usually "read committed"
   */
  readonly isolationLevel?: IsolationLevel | undefined;
}

export function sqlWrite<Result>(
  database: Database,
  writeRows: (tx: never) => Result,
  { isolationLevel }: TransactionOptions = {},
): SqlTransaction<Awaited<Result>> {
  if (isolationLevel !== undefined && !ISOLATION_LEVELS.includes(isolationLevel))
    throw new DefinitionFault(`isolationLevel must be one of: ${ISOLATION_LEVELS.join(", ")}`);
  const caller = currentCaller();
  if (caller?.inApp && !caller.attempt.gate.isClosed)
    caller.attempt.warn({ code: "sql_nested_transaction" });
  const write: PostgresWrite = {
    database,
    writeRows,
    isolationLevel,
    createSqlRecorder,
    params() {
      throw new DefinitionFault("transaction() is not a DynamoDB write. Return it unchanged");
    },
  };
  noteTransactionBuilt(write);
  return [write];
}
