import { createSignal } from "solid-js";
import { now } from "../api/client.ts";
import { type Language, settings } from "../settings/settings.ts";
import type { words as english } from "../words/en.ts";

// Texts, numbers and times in the chosen language and time zone. All functions are reactive.

/** English defines the keys. The compiler checks that Japanese has all of them. */
export type Words = typeof english;

const files: Readonly<Record<Language, () => Promise<{ readonly words: Words }>>> = {
  en: () => import("../words/en.ts"),
  ja: () => import("../words/ja.ts"),
};

const [shown, setShown] = createSignal<{ readonly language: Language; readonly words: Words }>();

/** Loads the texts of the chosen language, then switches the page to it. */
export async function loadWords(): Promise<void> {
  const { language } = settings;
  const { words } = await files[language]();
  // The user chose another language while this one was loading.
  if (settings.language !== language) return;
  document.documentElement.lang = language;
  setShown({ language, words });
}

/** The words: `t().events.title`, `t().events.selected(12)`. */
export function t(): Words {
  const known = shown();
  if (known === undefined) throw new Error("no words are loaded");
  return known.words;
}

const language = (): Language => shown()?.language ?? "en";

// Figures

export const number = (value: number): string => value.toLocaleString(language());

export const percent = (share: number): string =>
  share.toLocaleString(language(), { style: "percent", maximumFractionDigits: 1 });

/** "400", or "400+" where there are more. */
export const countText = ({ count, capped }: { count: number; capped: boolean }): string =>
  capped ? t().common.atLeast(number(count)) : number(count);

const UNITS = [
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
  ["second", 1],
] as const;

/** "3m 12s", "2d 4h", 「3分12秒」: the largest units, rounded down, like an age. */
export function duration(seconds: number, units = 2): string {
  const whole = Math.max(0, Math.floor(seconds));
  const first = UNITS.findIndex(([, size]) => whole >= size);
  const from = first < 0 ? UNITS.length - 1 : first;
  let left = whole;
  return UNITS.slice(from, from + units)
    .flatMap(([unit, size], index) => {
      const value = Math.floor(left / size);
      left -= value * size;
      return index === 0 || value > 0 ? [unitText(value, unit)] : [];
    })
    .join(language() === "ja" ? "" : " ");
}

/** "412 ms", "1.4 s", and from ten seconds as any other duration. */
export function milliseconds(value: number): string {
  if (value >= 10_000) return duration(value / 1_000);
  if (value < 1_000) return unitText(Math.round(value), "millisecond");
  return unitText(Math.round(value / 100) / 10, "second");
}

function unitText(value: number, unit: (typeof UNITS)[number][0] | "millisecond"): string {
  const isJapanese = language() === "ja";
  const text = value.toLocaleString(language(), {
    style: "unit",
    unit,
    // Japanese's narrow units are Latin letters; its short ones are 分 and 秒, set apart by a space.
    unitDisplay: isJapanese || unit === "millisecond" ? "short" : "narrow",
  });
  return isJapanese && unit !== "millisecond" ? text.replaceAll(/\s/g, "") : text;
}

// Times. `at` is epoch milliseconds or ISO 8601.

type At = number | string;

const formats = new Map<string, Intl.DateTimeFormat>();

function format(at: At, options: Intl.DateTimeFormatOptions): string {
  const timeZone = { local: undefined, utc: "UTC", tokyo: "Asia/Tokyo" }[settings.zone];
  const all = { hourCycle: "h23", ...options, ...(timeZone && { timeZone }) } as const;
  const key = `${language()} ${JSON.stringify(all)}`;
  // Cached: creating a formatter is slow, and a list formats hundreds of times each second.
  const formatter = formats.get(key) ?? new Intl.DateTimeFormat(language(), all);
  formats.set(key, formatter);
  return formatter.format(new Date(at));
}

const minutes = { hour: "2-digit", minute: "2-digit" } as const;
const seconds = { ...minutes, second: "2-digit" } as const;
const day = { month: "short", day: "numeric" } as const;

/** "09:12:33" */
export const clock = (at: At): string => format(at, seconds);
/** "09:12" */
export const minute = (at: At): string => format(at, minutes);

const isThis = (at: At, options: Intl.DateTimeFormatOptions): boolean =>
  format(at, options) === format(now(), options);

/** "09:12:33" for today, "May 20, 09:12" for this year, "May 20, 2025" for other years. */
export function moment(at: At): string {
  if (isThis(at, { dateStyle: "short" })) return clock(at);
  if (isThis(at, { year: "numeric" })) return format(at, { ...day, ...minutes });
  return format(at, { ...day, year: "numeric" });
}

/** Date, time with milliseconds, and time zone. */
export const fullMoment = (at: At): string =>
  format(at, {
    ...{ ...day, ...seconds, year: "numeric", weekday: "short" },
    ...{ fractionalSecondDigits: 3, timeZoneName: "short" },
  });

export const zoneName = (): string =>
  ({ local: Intl.DateTimeFormat().resolvedOptions().timeZone, utc: "UTC", tokyo: "Asia/Tokyo" })[
    settings.zone
  ];

/** "3m 12s": the time since `at` by the server's clock, updated every second. */
export const age = (at: At): string => duration((now() - timeOf(at)) / 1_000);

/** "3m 12s ago", "in 2d 4h". @param units 1 where there is little room */
export function relative(at: At, units = 2): string {
  const since = (now() - timeOf(at)) / 1_000;
  if (Math.abs(since) < 1) return t().common.justNow;
  const text = duration(Math.abs(since), units);
  return since > 0 ? t().common.ago(text) : t().common.ahead(text);
}

const timeOf = (at: At): number => new Date(at).getTime();

// A datetime-local field has no time zone. These functions apply the page's.

const TOKYO_MILLISECONDS = 9 * 3_600_000; // Japan has no summer time.

const offset = (at: number): number =>
  settings.zone === "local"
    ? -new Date(at).getTimezoneOffset() * 60_000
    : { utc: 0, tokyo: TOKYO_MILLISECONDS }[settings.zone];

export function toField(at: string | undefined): string {
  if (at === undefined) return "";
  const time = Date.parse(at);
  return new Date(time + offset(time)).toISOString().slice(0, 16);
}

/** @returns ISO 8601 in UTC; undefined for an empty or half-filled field */
export function fromField(text: string): string | undefined {
  const asUtc = Date.parse(`${text}Z`);
  if (Number.isNaN(asUtc)) return undefined;
  return new Date(settings.zone === "local" ? text : asUtc - offset(asUtc)).toISOString();
}
