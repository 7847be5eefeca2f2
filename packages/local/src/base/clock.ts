import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

/** The local system's time: this machine's time, plus an offset that the sandbox can raise. */
export type MovedClock = ReturnType<typeof createMovedClock>;

/**
 * Stores the offset in a file. Otherwise rows written with a moved clock would be in the future of
 * the next run, where the sweeper does not look.
 */
export function createMovedClock(file: string) {
  let aheadMilliseconds = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  return {
    /** Epoch milliseconds. */
    now: () => Date.now() + aheadMilliseconds,
    get aheadMilliseconds() {
      return aheadMilliseconds;
    },
    advance(milliseconds: number) {
      aheadMilliseconds += milliseconds;
      writeFileSync(file, String(aheadMilliseconds));
    },
    /** Returns to this machine's time. */
    reset() {
      aheadMilliseconds = 0;
      rmSync(file, { force: true });
    },
  };
}
