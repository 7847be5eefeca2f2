import { limits } from "@todoke/core/base/limits";
import { MissedCheck } from "@todoke/operations/contract";
import { expect, test } from "vitest";
import { words as en } from "../locales/en.ts";
import { createFormat } from "./format.ts";
import { describeMissedCheck } from "./missed-check.ts";

const format = createFormat({ t: () => en, language: () => "en", zone: () => "UTC", now: () => 0 });
const checked_to = "1970-01-01T09:30:00.000Z";

test("the numbers are core's limits", () => {
  expect(describeMissedCheck({ state: "starting" }, format)).toContain(
    ` ${limits.missedAfterSeconds / 60} minutes`,
  );
  expect(describeMissedCheck({ state: "too_many" }, format)).toContain(
    ` ${limits.maxOpenMissed.toLocaleString("en")} open`,
  );
});

test("each state has its own words, and claims no check without a time", () => {
  const texts = MissedCheck.shape.state.options.map((state) =>
    describeMissedCheck({ state }, format),
  );
  expect(new Set(texts).size).toBe(texts.length);
  for (const text of texts) expect(text).toMatch(/^Not checked/);
});

test.each([
  ["checked", /^Checked for missed notifications up to 09:30:00\. $/],
  ["queue", /up to 09:30:00\. The check waits/],
  ["own_filter", /^Not checked for missed notifications\. Its subscription/],
] as const)("a check that has begun, and is now %s", (state, text) => {
  expect(describeMissedCheck({ state, checked_to }, format)).toMatch(text);
});
