import {
  DAY_MILLISECONDS as DAY,
  HOUR_MILLISECONDS as HOUR,
  MINUTE_MILLISECONDS as MINUTE,
} from "@todoke/core/base/durations";
import type { PausedQueue } from "@todoke/core/ops/paused-queue";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { judgePause } from "./rule.ts";

interface Pause {
  readonly retention: number;
  /** When the only message is sent. The pause begins at 0. */
  readonly sentAt: number;
  /** An earlier message is known only to the runs until this time, as by a retry row. */
  readonly knownUntil?: number;
  /** A deploy changes the mapping this often. */
  readonly deployEvery?: number;
}

const STEP = 10 * MINUTE;

/** @returns the time of the first run that moves the message */
function findMoveTime({
  retention,
  sentAt,
  knownUntil = 0,
  deployEvery = Infinity,
}: Pause): number {
  let state: PausedQueue | undefined;
  for (let now = 0; now < 60 * DAY; now += STEP) {
    state = judgePause(state, {
      now,
      changedAt: now - (now % deployEvery),
      retentionSeconds: retention / 1_000,
      isEmpty: now < sentAt,
      sentTimes: sentAt < 0 && now <= knownUntil ? [sentAt] : [],
    });
    if (state.is_moving) return now;
  }
  return Infinity;
}

test.each([
  ["a new event, kept for 14 days", { retention: 14 * DAY, sentAt: 0 }, 10.5 * DAY],
  ["a new event, kept for four days", { retention: 4 * DAY, sentAt: 0 }, 3 * DAY],
  ["a new event, kept for two hours", { retention: 2 * HOUR, sentAt: 0 }, 90 * MINUTE],
  ["an event that is two days old", { retention: 4 * DAY, sentAt: -2 * DAY }, DAY],
  ["an event that is 12 days old", { retention: 14 * DAY, sentAt: -12 * DAY }, HOUR],
  ["an event with an hour left", { retention: 4 * DAY, sentAt: HOUR - 4 * DAY }, 0],
  ["an event after 20 quiet days", { retention: 4 * DAY, sentAt: 20 * DAY }, 23 * DAY - STEP],
])("when %s is moved", (_, pause, expected) => {
  expect(findMoveTime(pause)).toBe(expected);
});

test("a message is moved in time and not too soon, whatever deploys do and evidence shows", async () => {
  const pauses = fc
    .record({
      retention: fc.integer({ min: 24, max: 14 * 24 }).map((hours) => hours * HOUR),
      percent: fc.integer({ min: -99, max: 200 }),
      knownUntil: fc.nat(DAY),
      deployEvery: fc.integer({ min: HOUR, max: 20 * DAY }),
    })
    .map(({ percent, ...pause }) => ({ ...pause, sentAt: (pause.retention * percent) / 100 }));
  const property = fc.property(pauses, (pause) => {
    const { retention, sentAt } = pause;
    const age = findMoveTime(pause) - sentAt;
    expect(age).toBeGreaterThanOrEqual(0.75 * retention - STEP);
    expect(age).toBeLessThanOrEqual(Math.max(0.75 * retention, HOUR - sentAt) + STEP);
    expect(age).toBeLessThan(retention);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});
