import { scope } from "./attempt.ts";

let isInstalled = false;

/**
 * Gives each unhandled rejection of an SQL function to its transaction. Otherwise one failed query in
 * `forEach(async …)` would end the process. All other rejections take their usual way.
 *
 * A listener would not be enough: Lambda's own listener also runs, and ends the process.
 */
export function catchRejections(): void {
  if (isInstalled) return;
  isInstalled = true;
  process.emit = new Proxy(process.emit, {
    apply(emit, self, args) {
      // Node emits this event in the context of the rejected promise.
      const caller = args[0] === "unhandledRejection" ? scope.getStore() : undefined;
      if (!caller?.inApp) return Reflect.apply(emit, self, args);
      caller.attempt.gate.noteUnhandled(args[1]);
      return true;
    },
  });
}
