import { promiseHooks } from "node:v8";

/** Runs synchronous code, and adds each promise that it creates to `started`. In Bun it adds none. */
export function watchPromises<Result>(started: Promise<unknown>[], run: () => Result): Result {
  // Bun has no V8, and its `onInit` throws.
  if (process.versions.bun) return run();
  const stop = promiseHooks.onInit((promise) => {
    // A query fragment of postgres.js is a subclass of Promise, and starts nothing.
    if (Object.getPrototypeOf(promise) === Promise.prototype) started.push(promise);
  });
  try {
    return run();
  } finally {
    stop();
  }
}
