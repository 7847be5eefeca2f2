import { expect, test } from "vitest";
import { words as en } from "../locales/en.ts";
import { words as ja } from "../locales/ja.ts";
import { createFormat } from "./format.ts";

const settings = { zone: () => "UTC", now: () => 0 };
const english = createFormat({ ...settings, t: () => en, language: () => "en" });
const japanese = createFormat({ ...settings, t: () => ja, language: () => "ja" });
const [SECOND, MINUTE, HOUR, DAY] = [1_000, 60_000, 3_600_000, 86_400_000];

test.each([
  [30 * DAY - SECOND, "in 30d", "in 30d"],
  [29 * DAY + 11 * HOUR, "in 29d", "in 29d 11h"],
  [DAY - 20 * SECOND, "in 1d", "in 1d"],
  [DAY - 10 * MINUTE, "in 1d", "in 23h 50m"],
  [2 * HOUR - 20 * SECOND, "in 2h", "in 2h"],
  [HOUR - 20 * SECOND, "in 1h", "in 59m 40s"],
  [MINUTE - 400, "in 1m", "in 1m"],
])("a time %i ms ahead is rounded to the nearest of its last unit", (at, short, long) => {
  expect([english.relative(at, 1), english.relative(at)]).toEqual([short, long]);
});

test.each([
  [DAY + 13 * HOUR, "in 1d"],
  [HOUR + 31 * MINUTE, "in 1h"],
  [HOUR + 54 * MINUTE, "in 1h"],
  [HOUR + 55 * MINUTE, "in 2h"],
  [MINUTE + 40 * SECOND, "in 1m"],
  [1_600, "in 1s"],
])("a deadline %i ms ahead reads at most 5 percent later than it is", (at, text) => {
  expect(english.relative(at, 1)).toBe(text);
});

test("a time in the past is rounded down", () => {
  expect(english.relative(-30 * DAY + SECOND)).toBe("29d 23h ago");
});

test("Japanese is rounded in the same way", () => {
  expect(japanese.relative(30 * DAY - SECOND)).toBe("30日後");
});
