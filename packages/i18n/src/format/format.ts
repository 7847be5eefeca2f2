import type { words as english } from "../locales/en.ts";

/** English defines the keys. The compiler checks that Japanese has all of them. */
export type Words = typeof english;

/** The settings are functions, because the page changes them while it runs. */
interface FormatSettings {
  readonly t: () => Words;
  readonly language: () => string;
  /** An IANA time zone, or undefined for that of the device. */
  readonly zone: () => string | undefined;
  /** Epoch milliseconds. */
  readonly now: () => number;
}

export type Format = ReturnType<typeof createFormat>;

const UNITS = [
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
  ["second", 1],
] as const;

/** Epoch milliseconds or ISO 8601. */
type At = number | string;

const formats = new Map<string, Intl.DateTimeFormat>();

const minutes = { hour: "2-digit", minute: "2-digit" } as const;
const seconds = { ...minutes, second: "2-digit" } as const;
const day = { month: "short", day: "numeric" } as const;

const toEpochMilliseconds = (at: At): number => new Date(at).getTime();

/** How much later than it is a time ahead may read, as a share of the time that is left. */
const MAX_OVERSTATED_SHARE = 0.05;

/**
 * Rounds the time that is left to the nearest of the last unit that is shown, so that a new event
 * with 30 days of retention does not expire "in 29d". It rounds down where rounding up would promise
 * too much: a deadline in 1h 31m is not "in 2h".
 */
function roundSecondsAhead(secondsAhead: number, units: number): number {
  const shownUnits = UNITS.filter(([, size]) => size <= secondsAhead).slice(0, units);
  const step = shownUnits.at(-1)?.[1] ?? 1;
  const nearest = Math.round(secondsAhead / step) * step;
  return nearest > secondsAhead * (1 + MAX_OVERSTATED_SHARE) ? nearest - step : nearest;
}

/** Numbers and times in the reader's language and time zone. */
export function createFormat({ t, language, zone, now }: FormatSettings) {
  const number = (value: number): string => value.toLocaleString(language());

  const percent = (share: number): string =>
    share.toLocaleString(language(), { style: "percent", maximumFractionDigits: 1 });

  /** "400", or "400+" where there are more. */
  const countText = ({ count, capped }: { count: number; capped: boolean }): string =>
    capped ? t().common.atLeast(number(count)) : number(count);

  /** "3m 12s", "2d 4h", 「3分12秒」: the largest units, rounded down, like an age. */
  function duration(seconds: number, units = 2): string {
    const whole = Math.max(0, Math.floor(seconds));
    const first = UNITS.findIndex(([, size]) => whole >= size);
    const from = first < 0 ? UNITS.length - 1 : first;
    let left = whole;
    return UNITS.slice(from, from + units)
      .flatMap(([unit, size], index) => {
        const value = Math.floor(left / size);
        left -= value * size;
        return index === 0 || value > 0 ? [formatUnit(value, unit)] : [];
      })
      .join(language() === "ja" ? "" : " ");
  }

  /** "6 hours", rounded to its largest unit, for a sentence. */
  function longDuration(seconds: number): string {
    const [unit, size] = UNITS.find(([, size]) => seconds >= size) ?? ["second", 1];
    const value = Math.max(0, Math.round(seconds / size));
    return value.toLocaleString(language(), { style: "unit", unit, unitDisplay: "long" });
  }

  /** "412 ms", "1.4 s", and from ten seconds as any other duration. */
  function milliseconds(value: number): string {
    if (value >= 10_000) return duration(value / 1_000);
    if (value < 1_000) return formatUnit(Math.round(value), "millisecond");
    return formatUnit(Math.round(value / 100) / 10, "second");
  }

  function formatUnit(value: number, unit: (typeof UNITS)[number][0] | "millisecond"): string {
    const isJapanese = language() === "ja";
    const text = value.toLocaleString(language(), {
      style: "unit",
      unit,
      // Japanese's narrow units are Latin letters; its short ones are 分 and 秒, set apart by a space.
      unitDisplay: isJapanese || unit === "millisecond" ? "short" : "narrow",
    });
    return isJapanese && unit !== "millisecond" ? text.replaceAll(/\s/g, "") : text;
  }

  function format(at: At, options: Intl.DateTimeFormatOptions): string {
    const timeZone = zone();
    const fullOptions = { hourCycle: "h23", ...options, ...(timeZone && { timeZone }) } as const;
    const key = `${language()} ${JSON.stringify(fullOptions)}`;
    // Cached: creating a formatter is slow, and a list formats hundreds of times each second.
    const formatter = formats.get(key) ?? new Intl.DateTimeFormat(language(), fullOptions);
    formats.set(key, formatter);
    return formatter.format(new Date(at));
  }

  /** "09:12:33" */
  const clock = (at: At): string => format(at, seconds);
  /** "09:12" */
  const minute = (at: At): string => format(at, minutes);

  const isSameAsNow = (at: At, options: Intl.DateTimeFormatOptions): boolean =>
    format(at, options) === format(now(), options);

  /** "09:12:33" for today, "May 20, 09:12" for this year, "May 20, 2025, 09:12" for other years. */
  function moment(at: At): string {
    if (isSameAsNow(at, { dateStyle: "short" })) return clock(at);
    if (isSameAsNow(at, { year: "numeric" })) return format(at, { ...day, ...minutes });
    return format(at, { ...day, ...minutes, year: "numeric" });
  }

  /** For a narrow column: "May 20, 2025" for other years. A sentence needs {@link moment}. */
  const shortMoment = (at: At): string =>
    isSameAsNow(at, { year: "numeric" }) ? moment(at) : format(at, { ...day, year: "numeric" });

  /** Date, time with milliseconds, and time zone. */
  const fullMoment = (at: At): string =>
    format(at, {
      ...day,
      ...seconds,
      year: "numeric",
      weekday: "short",
      fractionalSecondDigits: 3,
      timeZoneName: "short",
    });

  /** "3m 12s": the time since `at` by the server's clock, updated every second. */
  const age = (at: At): string => duration((now() - toEpochMilliseconds(at)) / 1_000);

  /**
   * "3m 12s ago", rounded down, or "in 2d 4h", rounded by {@link roundSecondsAhead}.
   *
   * @param units 1 where there is little room
   */
  function relative(at: At, units = 2): string {
    const since = (now() - toEpochMilliseconds(at)) / 1_000;
    if (Math.abs(since) < 1) return t().common.justNow;
    if (since > 0) return t().common.ago(duration(since, units));
    // Rounded before it is split into units, so 23h 50m becomes "1d" and not "24h".
    return t().common.ahead(duration(roundSecondsAhead(-since, units), units));
  }

  return {
    t,
    now,
    number,
    percent,
    countText,
    duration,
    longDuration,
    milliseconds,
    clock,
    minute,
    moment,
    shortMoment,
    fullMoment,
    age,
    relative,
  };
}
