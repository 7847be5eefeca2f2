// Calls an app's load(), and finds the mistakes that would give a wrong decision without an error.
import { assertNotReturned, DefinitionFault, NotYet } from "../base/errors.ts";
import type { Getter } from "../definition/get.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { watchDynamoDbCalls } from "../hooks/dynamodb-calls.ts";
import { watchTransactions } from "../hooks/unused-transactions.ts";
import type { SqlWrite } from "../recording/sql.ts";

/** @throws DefinitionFault for such a mistake, or what `load` throws */
export async function callLoad(load: () => unknown, getter: Getter, warn: Warn): Promise<unknown> {
  const operations = new Set<string>();
  const transactions = new Set<SqlWrite>();
  try {
    const value = await watchTransactions(transactions, () => watchDynamoDbCalls(operations, load));
    assertNotReturned(value);
    if (!getter.isAwaited()) throw new DefinitionFault(NOT_AWAITED);
    if (transactions.size > 0) throw new DefinitionFault(TRANSACTION);
    // get() makes the same call, so only a load() without it can be judged.
    if (getter.guards().length === 0 && !operations.isDisjointFrom(READS))
      warn({ code: "load_reads_unguarded" });
    return value;
  } catch (error) {
    throw error === NotYet ? new DefinitionFault(CLASS_THROWN) : error;
  } finally {
    if (!operations.isDisjointFrom(WRITES)) warn({ code: "load_writes" });
  }
}

const READS = new Set(["GetItem", "BatchGetItem"]);
const WRITES = new Set([
  "PutItem",
  "UpdateItem",
  "DeleteItem",
  "BatchWriteItem",
  "TransactWriteItems",
]);

const NOT_AWAITED = "It did not await a get(). Await each one, and use for…of instead of forEach";
const TRANSACTION = "It builds a transaction(), which does not run there. Return it from write()";
const CLASS_THROWN = "It threw the class NotYet. Use throw new NotYet, with a text";
