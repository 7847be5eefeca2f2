import { beforeAll, expect, test, vi } from "vitest";

let text: typeof import("./text.ts");
let settings: typeof import("../settings/settings.ts");

beforeAll(async () => {
  // The browser globals that these modules use.
  vi.stubGlobal("document", { hidden: true, documentElement: { dataset: {} } });
  vi.stubGlobal("addEventListener", () => {});
  vi.useFakeTimers({ now: Date.parse("2026-05-20T03:00:00Z") });
  settings = await import("../settings/settings.ts");
  text = await import("./text.ts");
});

const setLanguage = (language: "en" | "ja") => {
  settings.updateSettings({ language, zone: "tokyo" });
  return text.loadWords(language);
};

test("a duration shows its two largest units", async () => {
  await setLanguage("en");
  expect([0, 59, 192, 3_600, 187_200].map((seconds) => text.duration(seconds))).toEqual([
    ...["0s", "59s", "3m 12s", "1h", "2d 4h"],
  ]);
  expect([412, 1_449, 178_000].map(text.milliseconds)).toEqual(["412 ms", "1.4s", "2m 58s"]);
  await setLanguage("ja");
  expect(text.duration(192)).toBe("3分12秒");
  expect(text.relative("2026-05-18T23:00:00Z")).toBe("1日4時間前");
});

test("a time omits today's date and the current year", async () => {
  await setLanguage("en");
  expect(text.moment("2026-05-19T15:00:00Z")).toBe("00:00:00");
  expect(text.moment("2026-05-19T14:59:59Z")).toBe("May 19, 23:59");
  expect(text.moment("2025-12-31T14:59:59Z")).toBe("Dec 31, 2025, 23:59");
  expect(text.shortMoment("2025-12-31T14:59:59Z")).toBe("Dec 31, 2025");
  await setLanguage("ja");
  expect(text.moment("2025-12-31T14:59:59Z")).toBe("2025年12月31日 23:59");
});

test("a field has the time zone of the page", () => {
  expect(text.toDateTimeField("2026-05-19T15:00:00.000Z")).toBe("2026-05-20T00:00");
  expect(text.parseDateTimeField("2026-05-20T00:00")).toBe("2026-05-19T15:00:00.000Z");
  expect(text.parseDateTimeField("")).toBeUndefined();
});
