// Finds Postgres transactions that never run. transaction() only builds a value. If the app then
// forgets to return it, nothing is written.
import { AsyncLocalStorage } from "node:async_hooks";

const storage = new AsyncLocalStorage<Set<object>>();

/** Keeps in `unused` each transaction that `run` builds and does not hand to Todoke. */
export const watchTransactions = <Result>(unused: Set<object>, run: () => Result): Result =>
  storage.run(unused, run);

export function noteTransactionBuilt(transaction: object): void {
  storage.getStore()?.add(transaction);
}

export function noteTransactionUsed(transaction: object): void {
  storage.getStore()?.delete(transaction);
}

const awaited = new WeakSet<object>();

/**
 * Notes whether the app awaits this transaction. Code may build a transaction and not need it, but
 * code that awaits one expects it to run.
 *
 * @param list what `transaction()` returns: a list with the transaction as its one element
 */
export function watchAwait<List extends readonly [object]>(list: List): List {
  // biome-ignore lint/suspicious/noThenProperty: `await` reads it. It is undefined, so the list is no promise.
  return Object.defineProperty(list, "then", { get: () => void awaited.add(list[0]) });
}

export const wasAwaited = (transaction: object): boolean => awaited.has(transaction);
