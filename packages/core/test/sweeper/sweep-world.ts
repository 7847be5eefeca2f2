import type { Clock, TimeLeft } from "@todoke/core/base/time";
import { type Sweeper, type SweepReport, sweep } from "@todoke/core/sweeper/sweep";
import { type Sweeping, wirePublishing } from "@todoke/core/wiring/publishing";
import { createStrictClients, startWorld } from "@todoke/testing/world";
import { sweepTime } from "./rows.ts";
import { tablesBehind } from "./table.ts";

export type SweepWorld = Awaited<ReturnType<typeof startSweepWorld>>;

/** As long as the function may run, less what a cold start takes. */
export const fortyFiveSeconds: TimeLeft = () => 45_000;

export async function startSweepWorld({ fifo = false } = {}) {
  const base = await startWorld({ fifo, tables: {} });
  const tables = tablesBehind(base.rows);
  const world = {
    ...base,
    tables,
    published: base.acknowledged,
    /** Epoch milliseconds: the sweeper's clock stands still until a test moves it. */
    now: sweepTime,
    /** Without real time, jitter or the SDK's retries. @param caller its name at the gateway */
    sweeper: (caller = "sweeper", clock?: Clock): Sweeping =>
      wirePublishing({
        ...base.host,
        ...createStrictClients(base.gateway.endpointFor(caller), 1),
        clock: clock ?? (() => world.now),
        random: () => 0,
      }),
    run: (timeLeft = fortyFiveSeconds, changes: Partial<Sweeper> = {}): Promise<SweepReport> =>
      sweep({ ...world.sweeper(), ...changes }, timeLeft, { trigger: "schedule" }),
    /** Removes all rows, faults and counts. */
    reset: async (): Promise<void> => {
      world.now = sweepTime;
      await tables.clear();
      await base.reset();
    },
  };
  return world;
}
