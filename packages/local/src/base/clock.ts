import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

/** The local system's time: this machine's time, plus an offset that the sandbox can raise. */
export type MovedClock = ReturnType<typeof createMovedClock>;

/**
 * Stores the offset in a file. Otherwise rows written with a moved clock would be in the future of
 * the next run, where the sweeper does not look.
 */
export function createMovedClock(file: string) {
  let aheadMilliseconds = existsSync(file) ? Number(readFileSync(file, "utf8")) : 0;
  // The moves are stored too, because a message can wait in its queue while the clock is moved and
  // the system restarts.
  const movesFile = `${file}-moves.json`;
  /** Oldest first. `at` is the machine's time. */
  const moves: { at: number; aheadBefore: number }[] = existsSync(movesFile)
    ? JSON.parse(readFileSync(movesFile, "utf8") || "[]")
    : [];
  return {
    /** Epoch milliseconds. */
    now: () => Date.now() + aheadMilliseconds,
    get aheadMilliseconds() {
      return aheadMilliseconds;
    },
    /** What this clock showed at an earlier time of the machine. */
    timeOf: (machineTime: number): number =>
      machineTime + (moves.find(({ at }) => at > machineTime)?.aheadBefore ?? aheadMilliseconds),
    advance(milliseconds: number) {
      moves.push({ at: Date.now(), aheadBefore: aheadMilliseconds });
      aheadMilliseconds += milliseconds;
      writeFileSync(movesFile, JSON.stringify(moves));
      writeFileSync(file, String(aheadMilliseconds));
    },
    /** Returns to this machine's time. */
    reset() {
      aheadMilliseconds = 0;
      moves.length = 0;
      for (const path of [file, movesFile]) rmSync(path, { force: true });
    },
  };
}
