import { promiseHooks } from "node:v8";

/**
 * Runs synchronous code, and adds each promise that it creates to `started`. In Bun it adds none.
 *
 * @param started its values say whether the code has continued that promise with `then`, `catch` or `await`
 */
export function watchPromises<Result>(
  started: Map<Promise<unknown>, boolean>,
  run: () => Result,
): Result {
  // Bun has no V8, and its `onInit` throws.
  if (process.versions.bun) return run();
  const stop = promiseHooks.onInit((promise, parent) => {
    if (started.has(parent)) started.set(parent, true);
    // A query fragment of postgres.js is a subclass of Promise, and starts nothing.
    if (Object.getPrototypeOf(promise) === Promise.prototype) started.set(promise, false);
  });
  try {
    return run();
  } finally {
    stop();
  }
}

/**
 * Calls `listener` for each new promise of a subclass of `Promise`, before its constructor has run.
 * In Bun it is never called.
 *
 * @returns a function that ends this
 */
export function onSubclassPromise(listener: (promise: Promise<unknown>) => void): () => void {
  if (process.versions.bun) return () => undefined;
  const stop = promiseHooks.onInit((promise) => {
    if (Object.getPrototypeOf(promise) !== Promise.prototype) listener(promise);
  });
  return () => stop();
}
