// Tells `send` from `todoke/send` which notification is being handled. No argument of `send` says
// that.
import { AsyncLocalStorage } from "node:async_hooks";

export interface CurrentHandler<Run> {
  /** Runs code, and all work that it starts, as part of this run of a handler. */
  readonly runIn: <Result>(handlerRun: Run, run: () => Result) => Result;
  /** Undefined outside a subscriber's handler. */
  readonly current: () => Run | undefined;
}

export function trackHandlers<Run>(): CurrentHandler<Run> {
  const storage = new AsyncLocalStorage<Run>();
  return {
    runIn: (handlerRun, run) => storage.run(handlerRun, run),
    current: () => storage.getStore(),
  };
}
