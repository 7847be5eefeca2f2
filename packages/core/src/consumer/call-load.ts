// Calls an app's load(), and finds the mistakes that would give a wrong decision without an error.
import { assertNotReturned, DefinitionFault, NotYet } from "../base/errors.ts";
import type { Getter } from "../definition/get.ts";
import { watchDynamoDbCalls } from "../diagnostics/own-calls.ts";
import type { Warn } from "../diagnostics/warnings.ts";
import { type SqlWrite, unusedTransactions } from "../recording/sql.ts";

/** @throws DefinitionFault for such a mistake, or what `load` throws */
export async function callLoad(load: () => unknown, getter: Getter, warn: Warn): Promise<unknown> {
  const operations = new Set<string>();
  const transactions = new Set<SqlWrite>();
  try {
    const value = await unusedTransactions.run(transactions, () =>
      watchDynamoDbCalls(operations, load),
    );
    assertNotReturned(value);
    if (!getter.isAwaited()) throw new DefinitionFault(NOT_AWAITED);
    if (transactions.size > 0) throw new DefinitionFault(TRANSACTION);
    // get() makes the same call, so only a load() without it can be judged.
    if (getter.guards().length === 0 && !operations.isDisjointFrom(READS)) warn(OWN_READ);
    return value;
  } catch (error) {
    throw error === NotYet ? new DefinitionFault(CLASS_THROWN) : error;
  } finally {
    if (!operations.isDisjointFrom(WRITES)) warn(OWN_WRITE);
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

const OWN_READ =
  "load() reads a row with its own client and does not use get(). That row is not guarded, so a concurrent change can be lost. Use get() for each row that events change";

const OWN_WRITE =
  "load() writes to DynamoDB. That is outside the transaction, and is repeated each time that load() runs. Return the writes from write()";
