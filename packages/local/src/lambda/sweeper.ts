import { createPool, type PoolOptions } from "./lambda.ts";

/** Runs the sweeper function on its schedule, one run at a time, and first after one interval, as on AWS. */
export function startSweeper(sweepIntervalSeconds: number, options: Omit<PoolOptions, "size">) {
  // The process stays warm, as on Lambda. While DynamoDB refuses writes, only this process
  // remembers the sweeper's samples and alerts.
  const pool = createPool({ ...options, size: 1, staysWarm: true });
  let current: Promise<unknown> = Promise.resolve();
  let runs = 0;
  const run = () => {
    const next = current.then(() => pool.invoke({ source: "todoke.schedule" }));
    current = next.then(
      ({ kind }) => {
        if (kind === "returned") runs += 1;
      },
      () => {},
    );
    return next;
  };
  // A tick is skipped during a run: on a busy machine, runs would pile up and block a reset.
  let isTicking = false;
  let isScheduled = true;
  const tick = async () => {
    if (isTicking || !isScheduled) return;
    isTicking = true;
    await run().catch(() => {});
    isTicking = false;
  };
  const timer = setInterval(() => void tick(), sweepIntervalSeconds * 1_000);
  return {
    /** For invocations that are not runs. */
    pool,
    /** Runs that returned without an error. */
    get runs() {
      return runs;
    },
    /** Runs once: now, or after the current run. */
    run,
    /** Resolves when no run is in progress. */
    idle: async () => {
      await current;
    },
    /** Turns the schedule off or on. `run` still works. */
    setScheduled: (isOn: boolean) => {
      isScheduled = isOn;
    },
    stop: async () => {
      clearInterval(timer);
      await pool.stop();
      await current;
    },
  };
}
