import { afterEach, expect, test, vi } from "vitest";
import { RetryAfter, requestedPauseOf } from "./errors.ts";

afterEach(() => vi.unstubAllEnvs());

const at = Date.UTC(2027, 10, 6, 8, 49, 37);

test.each([
  [30, { seconds: 30 }],
  [0, { seconds: 0 }],
  [Infinity, { seconds: Infinity }],
  [" 120 ", { seconds: 120 }],
  ["2.0", { seconds: 2 }],
  ["1.5", { seconds: 1.5 }],
  [new Date(at), { at }],
  ["Sat, 06 Nov 2027 08:49:37 GMT", { at }],
  ["Saturday, 06-Nov-27 08:49:37 GMT", { at }],
  ["Sat Nov  6 08:49:37 2027", { at }],
])("RetryAfter reads %s, in any time zone", (when, pause) => {
  vi.stubEnv("TZ", "Asia/Tokyo");
  expect(requestedPauseOf(new RetryAfter(when))).toEqual(pause);
});

test.each<unknown>([
  ...[null, undefined, Number.NaN, -1, new Date(Number.NaN), Object.create(null), Symbol(), 5n],
  ...["", "-5", "1e3", "0x10", "foo 1", "30, 60", "2027-11-06", "Sat, 06 Nov 2027 25:61:00 GMT"],
])("a value that cannot be read asks for nothing, and is not quoted: %#", (when) => {
  // Plain JavaScript can pass anything.
  const error = new RetryAfter(when as never);
  expect(requestedPauseOf(error)).toBeUndefined();
  expect(error.message).toBe("It got neither seconds nor a date, so the pause is the usual one");
});
