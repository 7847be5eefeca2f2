// packages/dashboard/test/recovery.test.ts runs the demo with the real sweeper.
import type { InboxRow } from "@todoke/core/inbox/row";
import { expect, onTestFinished, test, vi } from "vitest";
import type { System } from "../system/system.ts";
import { sweepWhenDue } from "./recovery.ts";

/**
 * Recovers a row that is due in 90 seconds. All times are in seconds.
 *
 * @returns `moves`: when the clock was moved, and by how much
 */
async function recover({ sweeps = [0], consumerRuns = 0, subscriberRuns = 0 }) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const moves: { at: number; by: number }[] = [];
  const source = (seconds: number) => ({
    get underWay() {
      return Date.now() < seconds * 1_000 ? 1 : 0;
    },
  });
  const run = () =>
    new Promise((done) => setTimeout(done, (sweeps.shift() ?? 0) * 1_000, { kind: "returned" }));
  const system = {
    clock: { now: () => moves.reduce((sum, { by }) => sum + by * 1_000, 0) },
    moveClock: (by: number) => moves.push({ at: Math.round(Date.now() / 1_000), by }),
    sweeper: { run },
    consumer: source(consumerRuns),
    subscribers: { Idle: source(0) },
    get components(): object[] {
      return [system, other];
    },
  };
  // The clock is also that of the other components.
  const other = {
    sweeper: { run: vi.fn(async () => {}) },
    consumer: source(0),
    subscribers: { Slow: source(subscriberRuns) },
  };
  const row = { due_at: "1970-01-01T00:01:30.000Z" };
  const ended = vi.fn();
  // The function reads only these fields.
  void sweepWhenDue(row as InboxRow, system as unknown as System).then(ended);
  // The request times out after 25 seconds.
  await vi.advanceTimersByTimeAsync(21_000);
  expect(ended).toHaveBeenCalled();
  expect(other.sweeper.run).toHaveBeenCalledTimes(moves.length);
  return { moves: moves.map(({ at, by }) => `${by} at ${at}`), obstacle: ended.mock.calls[0]?.[0] };
}

test("the demo goes on after a slow first run of the sweeper", async () => {
  expect(await recover({ sweeps: [15, 1] })).toEqual({ moves: ["55 at 0", "35 at 15"] });
});

test("the demo answers within its request, also if a run hangs", async () => {
  expect(await recover({ sweeps: [60] })).toEqual({ moves: ["55 at 0"] });
  expect(await recover({ sweeps: [15, 60] })).toEqual({ moves: ["55 at 0", "35 at 15"] });
});

test("the clock does not move while a function runs, because its claim would end", async () => {
  expect(await recover({ subscriberRuns: 9 })).toEqual({ moves: ["55 at 9", "35 at 9"] });
  expect(await recover({ consumerRuns: 3 })).toEqual({ moves: ["55 at 3", "35 at 3"] });
  expect(await recover({ subscriberRuns: 60 })).toEqual({ moves: [], obstacle: "busy" });
});
