// A test decides what time it is. Both clocks begin on the day of `now` in domain.ts.
import { vi } from "vitest";
import { now } from "./domain.ts";
import { shiftDate } from "./shift-date.ts";

let freezeCount = 0;

/**
 * Stops `Date` in this process at `now`. SQS's engine runs here too, so its times are fixed as well, and
 * no visibility timeout ends by itself.
 *
 * @returns the function that restores the real clock, once every caller of `freezeDate` has called
 * it
 */
export function freezeDate(): () => void {
  if (freezeCount === 0) vi.setSystemTime(now);
  freezeCount += 1;
  return () => {
    freezeCount -= 1;
    if (freezeCount === 0) vi.useRealTimers();
  };
}

/** Moves the frozen `Date` by a millisecond, so that two steps of a test have an order. */
export const tick = (): void => void vi.setSystemTime(Date.now() + 1);

/** Noon in Tokyo, and ten minutes: far from the end of an hour, a day and a year. */
const START = now + 190 * 60_000;

/**
 * For a system with real processes, which need a clock that runs. It always starts at the same time.
 *
 * @returns `environment` gives a function's process the same clock
 */
export function startFixedClock() {
  const offset = START - Date.now();
  const preload = `(${shiftDate})(${offset});`;
  return {
    offset,
    environment: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` },
    restore: shiftDate(offset),
  };
}
