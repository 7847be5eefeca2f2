// Work that an app's code starts and does not wait for: promises and timers.
import { AsyncLocalStorage } from "node:async_hooks";
import { promiseHooks } from "node:v8";

type OnError = (error: unknown) => void;

let owner: AsyncLocalStorage<OnError> | undefined;

/**
 * Runs code of the app. An unhandled error in the work that it starts goes to `onError`, also after
 * `run` has returned. Node would end the process, and with it the other events of the batch.
 *
 * @param onError must not throw
 */
export function catchBackgroundErrors<Result>(run: () => Result, onError: OnError): Result {
  owner ??= interceptErrors();
  return owner.run(onError, run);
}

/**
 * A listener would not be enough: Lambda's runtime has its own, which exits. Errors of all other
 * code still reach that listener.
 */
function interceptErrors(): AsyncLocalStorage<OnError> {
  const storage = new AsyncLocalStorage<OnError>();
  process.emit = new Proxy(process.emit, {
    apply(emit, self, event: [name: unknown, error?: unknown]) {
      const [name, error] = event;
      const isError = name === "unhandledRejection" || name === "uncaughtException";
      const onError = isError ? storage.getStore() : undefined;
      if (onError === undefined) return Reflect.apply(emit, self, event);
      onError(error);
      return true;
    },
  });
  return storage;
}

/** Runs synchronous code, and says whether it has started asynchronous work. */
export function watchPromises<Result>(run: () => Result): [result: Result, hasStarted: boolean] {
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
