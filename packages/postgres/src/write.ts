import { DefinitionFault } from "@todoke/core/base/errors";
import type { BusinessWrite } from "@todoke/core/definition/event";
import { unusedTransactions } from "@todoke/core/recording/sql";
import { scope } from "./attempt.ts";
import {
  type Database,
  ISOLATION_LEVELS,
  type IsolationLevel,
  type WriteRows,
} from "./database.ts";
import { warnings } from "./messages.ts";
import { createSqlRecorder, type PostgresWrite } from "./recorder.ts";

/** What `transaction()` returns. Nothing runs until `write` returns it or `once` receives it. */
export type SqlTransaction = readonly [BusinessWrite];

export interface TransactionOptions {
  /**
   * After a serialization failure, Todoke runs the function again.
   *
   * @default the database's `default_transaction_isolation`, usually "read committed"
   */
  readonly isolationLevel?: IsolationLevel | undefined;
}

export function sqlWrite(
  database: Database,
  writeRows: WriteRows,
  { isolationLevel }: TransactionOptions = {},
): SqlTransaction {
  if (isolationLevel !== undefined && !ISOLATION_LEVELS.includes(isolationLevel))
    throw new DefinitionFault(`isolationLevel must be one of: ${ISOLATION_LEVELS.join(", ")}`);
  const caller = scope.getStore();
  if (caller?.inApp && !caller.attempt.gate.isClosed) caller.attempt.warn(warnings.nested);
  const write: PostgresWrite = {
    database,
    writeRows,
    isolationLevel,
    createSqlRecorder,
    params() {
      throw new DefinitionFault("transaction() is not a DynamoDB write. Return it unchanged");
    },
  };
  unusedTransactions.getStore()?.add(write);
  return [write];
}
