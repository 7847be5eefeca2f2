import { setImmediate } from "node:timers/promises";
import type { Clock, Sleep } from "@todoke/core/base/time";

/** Only `sleep` takes time on this clock. So the speed and the load of the machine change no figure. */
export interface VirtualClock {
  readonly now: Clock;
  readonly sleep: Sleep;
  /** Moves the clock from one sleeper to the next, until `work` has ended. */
  run(work: Promise<unknown>): Promise<void>;
}

export function createVirtualClock(): VirtualClock {
  let now = Date.UTC(2026, 0, 1);
  /** In the order in which they wake. */
  const sleepers: { readonly until: number; readonly wake: () => void }[] = [];
  return {
    now: () => now,
    sleep: (milliseconds) =>
      new Promise((wake) => {
        // A real clock has whole milliseconds too.
        const until = now + Math.round(milliseconds);
        sleepers.splice(sleepers.findLastIndex((sleeper) => sleeper.until <= until) + 1, 0, {
          until,
          wake,
        });
      }),
    async run(work) {
      let hasEnded = false;
      const end = () => {
        hasEnded = true;
      };
      work.then(end, end);
      while (!hasEnded) {
        // All promises that can resolve do so first. After that, every process sleeps.
        await setImmediate();
        const next = sleepers.shift();
        now = next?.until ?? now;
        next?.wake();
      }
      await work;
    },
  };
}
