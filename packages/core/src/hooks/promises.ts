import { promiseHooks } from "node:v8";

/** Runs synchronous code, and says whether it has started asynchronous work. In Bun it says no. */
export function watchPromises<Result>(run: () => Result): [result: Result, hasStarted: boolean] {
  // Bun has no V8, and its `onInit` throws.
  if (process.versions.bun) return [run(), false];
  let hasStarted = false;
  const stop = promiseHooks.onInit((promise) => {
    // A query fragment of postgres.js is a subclass of Promise, and starts nothing.
    hasStarted ||= Object.getPrototypeOf(promise) === Promise.prototype;
  });
  try {
    const result = run();
    return [result, hasStarted];
  } finally {
    stop();
  }
}
