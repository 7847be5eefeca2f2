// Trials of `todoke/test` can run at the same time, and share the app's DynamoDB clients.
import { AsyncLocalStorage } from "node:async_hooks";

/** Its `run` gives a value to a trial's code, and to all work that this code starts. */
export const trackTrials = <Trial>(): Pick<AsyncLocalStorage<Trial>, "run" | "getStore"> =>
  new AsyncLocalStorage<Trial>();
