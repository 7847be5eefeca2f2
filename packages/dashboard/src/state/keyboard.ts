import { createSignal, onCleanup } from "solid-js";
import { settings } from "../settings/settings.ts";
import { t } from "../text/text.ts";

export interface Shortcut {
  /** A value of `event.key`, or two in sequence: "g o". */
  readonly keys: string;
  /** The translated description. */
  readonly label: () => string;
  readonly group: "everywhere" | "list" | "go";
  readonly run: () => void;
}

const SECOND_KEY_WITHIN_MILLISECONDS = 1_500;

const [shortcuts, setShortcuts] = createSignal<readonly Shortcut[]>([]);

export { shortcuts };

/** Registers shortcuts until the calling component is removed. */
export function createShortcuts(...added: readonly Shortcut[]): void {
  setShortcuts((before) => [...before, ...added]);
  onCleanup(() => setShortcuts((before) => before.filter((one) => !added.includes(one))));
}

let first: { readonly key: string; readonly at: number } | undefined;

/**
 * Shortcuts are ignored in text fields and dialogs, and with Ctrl, Alt or Meta. They can be turned
 * off, because speech input types letters (WCAG 2.1.4).
 */
document.addEventListener("keydown", (event) => {
  if (!settings.shortcuts || event.defaultPrevented || shouldIgnore(event)) return;
  const follows = first && event.timeStamp - first.at < SECOND_KEY_WITHIN_MILLISECONDS;
  const keys = follows ? `${first?.key} ${event.key}` : event.key;
  first = undefined;
  // A page's shortcuts are added later than the frame's, and override them.
  const found = shortcuts().findLast((shortcut) => shortcut.keys === keys);
  if (found) {
    event.preventDefault();
    found.run();
  } else if (shortcuts().some((shortcut) => shortcut.keys.startsWith(`${event.key} `))) {
    first = { key: event.key, at: event.timeStamp };
  }
});

function shouldIgnore(event: KeyboardEvent): boolean {
  if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return true;
  const target = event.target instanceof Element ? event.target : undefined;
  return (
    target?.closest("input:not([type=checkbox], [type=radio]), textarea, select") != null ||
    document.querySelector("dialog[open]") !== null
  );
}

/**
 * Adds j, k and x for elements with `data-row`. They move the real focus, so Enter and screen
 * readers follow the highlighted row.
 */
export function createRowKeys(): void {
  const rows = () => [...document.querySelectorAll<HTMLElement>("[data-row]")];
  const current = () => document.activeElement?.closest<HTMLElement>("[data-row]");
  const move = (by: number) => () => {
    const all = rows();
    const at = current();
    const to = at ? all.indexOf(at) + by : 0;
    all[Math.max(0, Math.min(all.length - 1, to))]
      ?.querySelector<HTMLElement>("a, summary")
      ?.focus();
  };
  const label = (name: "next" | "previous" | "select") => () => t().frame.shortcuts[name];
  createShortcuts(
    { keys: "j", group: "list", label: label("next"), run: move(1) },
    { keys: "k", group: "list", label: label("previous"), run: move(-1) },
    {
      keys: "x",
      group: "list",
      label: label("select"),
      run: () => current()?.querySelector<HTMLElement>("input[type=checkbox]")?.click(),
    },
  );
}
