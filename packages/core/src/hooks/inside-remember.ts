// Tells whether code runs inside a subscriber's remember(). once() waits for each remember() of its
// handler, so a once() inside a remember() would wait for itself.
import { AsyncLocalStorage } from "node:async_hooks";

const storage = new AsyncLocalStorage<object>();

/** @param owner stands for one run of a handler */
export const runInsideRemember = <Result>(owner: object, run: () => Result): Result =>
  storage.run(owner, run);

export const isInsideRemember = (owner: object): boolean => storage.getStore() === owner;
