// Tells which trial the running code belongs to. A trial is one run of the app's code in
// `todoke/test`. Several can run at the same time, and they share the app's DynamoDB clients.
import { AsyncLocalStorage } from "node:async_hooks";

/** Its `run` gives a value to a trial's code, and to all work that this code starts. */
export const trackTrials = <Trial>(): Pick<AsyncLocalStorage<Trial>, "run" | "getStore"> =>
  new AsyncLocalStorage<Trial>();
