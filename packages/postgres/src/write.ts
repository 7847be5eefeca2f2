import { DefinitionFault } from "@todoke/core/errors";
import type { BusinessWrite } from "@todoke/core/event";
import type { Database, WriteRows } from "./database.ts";
import { createSqlRecorder, type PostgresWrite } from "./recorder.ts";

/** What `transaction()` returns. Nothing runs until `write` returns it or `once` receives it. */
export type SqlTransaction = readonly [BusinessWrite];

export function sqlWrite(database: Database, writeRows: WriteRows): SqlTransaction {
  const write: PostgresWrite = {
    database,
    writeRows,
    isolationLevel: undefined,
    createSqlRecorder,
    params() {
      throw new DefinitionFault("transaction() is not a DynamoDB write. Return it unchanged");
    },
  };
  return [write];
}
