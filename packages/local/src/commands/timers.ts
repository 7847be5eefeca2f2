// Decides which timers `--once` sends. A due event can set the next timer, so a sweeper that ran on
// its schedule could keep the run from ending.
import { type Ledger, scanTimers } from "../system/ledger.ts";
import type { System } from "../system/system.ts";
import { sum } from "./summary.ts";

/** Ends a loop of timers that are all in the past. */
const MAX_SWEEPS = 100;

export type TimerControl = ReturnType<typeof createTimerControl>;

/** @param ledgers those of all components */
export function createTimerControl(system: System, ledgers: readonly Ledger[]) {
  const { components, clock } = system;
  let sweepsLeft = MAX_SWEEPS;
  /** Epoch milliseconds. The run does not go on for a timer with a later time. */
  let cutoff = Infinity;

  const countSent = () => sum(ledgers.map(({ sentByTimers }) => sentByTimers));

  /** @returns the due times of all waiting timers in ISO 8601, earliest first */
  const listTimes = async () => (await scanTimers(system)).map(({ dueAt }) => dueAt);

  /** @returns when the next timer of this run is due, in epoch milliseconds, or Infinity */
  async function findNextTime(): Promise<number> {
    const time = Date.parse((await listTimes())[0] ?? "");
    return sweepsLeft > 0 && time <= cutoff ? time : Infinity;
  }

  /** Runs the sweepers, which also send all timers that are due. */
  async function sweep(): Promise<void> {
    if (sweepsLeft-- > 0) await Promise.all(components.map(({ sweeper }) => sweeper.run()));
  }

  return {
    countSent,
    listTimes,
    findNextTime,
    sweep,
    /** Call it when the input is processed. Only the first call counts. */
    setCutoff(): void {
      cutoff = Math.min(cutoff, clock.now());
    },
    /** After the first timer is sent, the schedule is on only while other work needs the sweeper. */
    updateSchedule({ isNeeded = false } = {}): void {
      for (const { sweeper } of components) sweeper.setScheduled(isNeeded || countSent() === 0);
    },
    /** Resolves when no sweeper runs any more. */
    async stopSchedule(): Promise<void> {
      for (const { sweeper } of components) sweeper.setScheduled(false);
      await Promise.all(components.map(({ sweeper }) => sweeper.idle()));
    },
  };
}
