import { createStore } from "solid-js";

const themes = ["system", "light", "dark"] as const;
const languages = ["en", "ja"] as const;
const zones = ["local", "utc", "tokyo"] as const;
export const choices = { theme: themes, language: languages, zone: zones } as const;

export type Language = (typeof languages)[number];

/** The user's settings, stored in this browser. */
export interface Settings {
  readonly theme: (typeof themes)[number];
  readonly language: Language;
  readonly zone: (typeof zones)[number];
  /** Whether the page polls the API. */
  readonly live: boolean;
  readonly shortcuts: boolean;
}

const KEY = "todoke.settings";

const [settings, setSettings] = createStore<Settings>(readSettings());

export { settings };

export function updateSettings(change: Partial<Settings>): void {
  // The store has the change only after Solid's next flush.
  const changed = { ...settings, ...change };
  setSettings((draft) => void Object.assign(draft, change));
  try {
    localStorage.setItem(KEY, JSON.stringify(changed));
  } catch {
    // Storage is blocked. The setting lasts until the page is closed.
  }
  // public/before-paint.js does the same when the page loads.
  const { dataset } = document.documentElement;
  if (changed.theme === "system") delete dataset.theme;
  else dataset.theme = changed.theme;
}

/** An invalid setting falls back to its default without affecting the others. */
function readSettings(): Settings {
  let stored: Readonly<Record<string, unknown>> = {};
  try {
    stored = { ...JSON.parse(localStorage.getItem(KEY) ?? "{}") };
  } catch {
    // Storage is blocked, or the value is not JSON.
  }
  const pickValid = <T>(allowed: readonly T[], value: unknown, fallback: T): T =>
    allowed.find((candidate) => candidate === value) ?? fallback;
  return {
    theme: pickValid(themes, stored.theme, "system"),
    language: pickValid(
      languages,
      stored.language,
      navigator.language.startsWith("ja") ? "ja" : "en",
    ),
    zone: pickValid(zones, stored.zone, "local"),
    live: stored.live !== false,
    shortcuts: stored.shortcuts !== false,
  };
}
