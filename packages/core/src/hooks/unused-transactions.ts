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
