import { expect, test } from "vitest";
import { NO_END_TIME, pauseOf } from "./sweeper-state.ts";

const NOW = Date.parse("2026-05-20T12:00:00.000Z");
const paused = { paused: true, paused_by: "ann", paused_at: "then", paused_reason: "why" };
const pause = { by: "ann", at: "then", reason: "why" };

test("the sweeper is not paused without a row, or after a resume", () => {
  expect(pauseOf(undefined, NOW)).toBeUndefined();
  expect(pauseOf({ ...paused, paused: false, paused_until: NO_END_TIME }, NOW)).toBeUndefined();
});

test("a pause ends at its end time", () => {
  const until = "2026-05-20T12:00:00.000Z";
  expect(pauseOf({ ...paused, paused_until: until }, NOW - 1)).toEqual({ ...pause, until });
  expect(pauseOf({ ...paused, paused_until: until }, NOW)).toBeUndefined();
});

test("a pause without an end time lasts, and shows none", () => {
  for (const end of [{}, { paused_until: NO_END_TIME }, { paused_until: "" }]) {
    expect(pauseOf({ ...paused, ...end }, NOW)).toEqual(pause);
  }
});
