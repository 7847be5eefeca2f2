import type { TimeLeft } from "../base/time.ts";

/**
 * The notifications of a batch share one timeout, and those of a FIFO group run one after another.
 * If Lambda ends the invocation during a paid call, the redelivery pays for that call again.
 */
export interface TimeBudget {
  /** Whether another notification can start. At first it is true, so each delivery makes progress. */
  hasTimeForNext(): boolean;
  /** Handles a notification, and notes how long that took. */
  spend<Result>(handle: () => Promise<Result>): Promise<Result>;
}

/**
 * A notification starts only while this share of the timeout is left. Quick ones, such as
 * duplicates, say nothing about how long the next one takes.
 */
const MIN_SHARE_OF_TIMEOUT = 1 / 3;
/** The next notification can take longer than all before it. */
const MARGIN = 1.5;

/** Call it at the start of an invocation. */
export function createTimeBudget(timeLeft: TimeLeft): TimeBudget {
  let neededMilliseconds = timeLeft() * MIN_SHARE_OF_TIMEOUT;
  return {
    hasTimeForNext: () => timeLeft() >= neededMilliseconds,
    async spend(handle) {
      const timeLeftBefore = timeLeft();
      const result = await handle();
      neededMilliseconds = Math.max(neededMilliseconds, (timeLeftBefore - timeLeft()) * MARGIN);
      return result;
    },
  };
}
