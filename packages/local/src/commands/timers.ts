// `--once` sends the timers that are due, and leaves the others for a later run.
import { isoTime } from "@todoke/core/base/time";
import { scanTimerTimes } from "../system/ledger.ts";
import type { System } from "../system/system.ts";

/** @returns the due times of the waiting timers of these components, earliest first */
export async function listTimerTimes(systems: readonly System[]): Promise<string[]> {
  return (await Promise.all(systems.map(scanTimerTimes))).flat().toSorted();
}

/** Runs the sweeper of each component that has a due timer. */
export async function sweepDueTimers(systems: readonly System[]): Promise<void> {
  for (const system of systems) {
    const now = isoTime(system.clock.now());
    if ((await scanTimerTimes(system)).some((time) => time <= now)) await system.sweeper.run();
  }
}
