// Catches the errors of work that an app's code starts and does not wait for: promises and timers.
import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate as nextTurn } from "node:timers/promises";

type OnError = (error: unknown, origin: NodeJS.UncaughtExceptionOrigin) => void;

let errorHandlers: AsyncLocalStorage<OnError> | undefined;
let hasCaughtException = false;

/**
 * Runs code of the app. An unhandled error in the work that it starts goes to `onError`, also after
 * `run` has returned. Node would end the process, and with it the other events of the batch.
 *
 * @param onError must not throw
 */
export function catchBackgroundErrors<Result>(run: () => Result, onError: OnError): Result {
  errorHandlers ??= interceptErrors();
  return errorHandlers.run(onError, run);
}

/**
 * For a function that is created inside {@link catchBackgroundErrors} and called later, such as the
 * one that runs `load()`. Its background errors go to the same `onError`, wherever it is called.
 */
export const keepCatchingErrors = <Args extends unknown[], Result>(
  later: (...args: Args) => Result,
): ((...args: Args) => Result) => AsyncLocalStorage.bind(later);

/**
 * Takes these errors before any listener of the process gets them. A listener would not be enough:
 * Lambda's runtime has its own, which exits. Errors of all other code still reach that listener.
 */
function interceptErrors(): AsyncLocalStorage<OnError> {
  const storage = new AsyncLocalStorage<OnError>();
  process.emit = new Proxy(process.emit, {
    apply(emit, self, event: [name: unknown, error?: unknown]) {
      const [name, error] = event;
      const isError = name === "unhandledRejection" || name === "uncaughtException";
      const onError = storage.getStore();
      if (!isError || onError === undefined) return Reflect.apply(emit, self, event);
      hasCaughtException ||= name === "uncaughtException";
      onError(error, name);
      return true;
    },
  });
  return storage;
}

/**
 * Whether Todoke has kept this process alive after an uncaught exception of the app.
 *
 * The exception can be harmless, such as that of a timer. It can also be the `error` event of a client
 * that the app has cached and that never reconnects. Then every later delivery fails, and only a new
 * process helps. So a function asks this when an invocation starts, and calls {@link endProcess} if
 * that invocation has a failure. The first invocation of a process always returns its response, so
 * a message that throws each time cannot keep the others of its batch in the queue.
 */
export const mayProcessBeBroken = (): boolean => hasCaughtException;

/**
 * Throws an uncaught exception, after which Lambda's runtime starts a new process. Call it when no
 * work is running. SQS redelivers the batch, and what was finished is then skipped.
 */
export async function endProcess(): Promise<void> {
  hasCaughtException = false;
  setImmediate(() => {
    throw new Error(RESTART);
  });
  await nextTurn();
}

const RESTART =
  "Todoke restarts this instance: a delivery has failed after an uncaught exception in the app's code, which an earlier log line shows. If that came from a connection, listen for its error event, and connect again";
