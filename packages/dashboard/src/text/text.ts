import { createFormat, type Words } from "@todoke/i18n/format/format";
import { createSignal } from "solid-js";
import { now } from "../api/client.ts";
import { type Language, settings } from "../settings/settings.ts";

// Texts, numbers and times in the chosen language and time zone. All functions are reactive.

export type { Words };

const files: Readonly<Record<Language, () => Promise<{ readonly words: Words }>>> = {
  en: () => import("@todoke/i18n/locales/en"),
  ja: () => import("@todoke/i18n/locales/ja"),
};

const [shown, setShown] = createSignal<{ readonly language: Language; readonly words: Words }>();

/** Loads the texts of the chosen language, then switches the page to it. */
export async function loadWords(language: Language): Promise<void> {
  const { words } = await files[language]();
  // The user chose another language while this one was loading.
  if (settings.language !== language) return;
  document.documentElement.lang = language;
  setShown({ language, words });
}

/** The words: `t().events.title`, `t().events.selected(12)`. */
export function t(): Words {
  const loaded = shown();
  if (loaded === undefined) throw new Error("no words are loaded");
  return loaded.words;
}

const language = (): Language => shown()?.language ?? "en";

const zone = () => ({ local: undefined, utc: "UTC", tokyo: "Asia/Tokyo" })[settings.zone];

export const format = createFormat({ t, language, zone, now });
export const {
  number,
  percent,
  countText,
  duration,
  milliseconds,
  clock,
  minute,
  moment,
  shortMoment,
  fullMoment,
  age,
  relative,
} = format;

export const zoneName = (): string => zone() ?? Intl.DateTimeFormat().resolvedOptions().timeZone;

// A datetime-local field has no time zone. These functions apply the zone of the page's settings.

const TOKYO_MILLISECONDS = 9 * 3_600_000; // Japan has no summer time.

const getZoneOffset = (at: number): number =>
  settings.zone === "local"
    ? -new Date(at).getTimezoneOffset() * 60_000
    : { utc: 0, tokyo: TOKYO_MILLISECONDS }[settings.zone];

export function toDateTimeField(at: string | undefined): string {
  if (at === undefined) return "";
  const time = Date.parse(at);
  return new Date(time + getZoneOffset(time)).toISOString().slice(0, 16);
}

/** @returns ISO 8601 in UTC; undefined for an empty or half-filled field */
export function parseDateTimeField(text: string): string | undefined {
  const asUtc = Date.parse(`${text}Z`);
  if (Number.isNaN(asUtc)) return undefined;
  return new Date(settings.zone === "local" ? text : asUtc - getZoneOffset(asUtc)).toISOString();
}
