import { createSignal, onSettled } from "solid-js";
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
  onSettled(() => {
    setShortcuts((previous) => [...previous, ...added]);
    return () =>
      setShortcuts((previous) => previous.filter((shortcut) => !added.includes(shortcut)));
  });
}

let firstKey: { readonly key: string; readonly at: number } | undefined;

/**
 * Shortcuts are ignored in text fields and dialogs, and with Ctrl, Alt or Meta. They can be turned
 * off, because speech input types letters (WCAG 2.1.4).
 */
document.addEventListener("keydown", (event) => {
  if (!settings.shortcuts || event.defaultPrevented || shouldIgnore(event)) return;
  const isSecondKey = firstKey && event.timeStamp - firstKey.at < SECOND_KEY_WITHIN_MILLISECONDS;
  const keys = isSecondKey ? `${firstKey?.key} ${event.key}` : event.key;
  firstKey = undefined;
  // A page's shortcuts are added later than the frame's, and override them.
  const match = shortcuts().findLast((shortcut) => shortcut.keys === keys);
  if (match) {
    event.preventDefault();
    match.run();
  } else if (shortcuts().some((shortcut) => shortcut.keys.startsWith(`${event.key} `))) {
    firstKey = { key: event.key, at: event.timeStamp };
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
  const createMover = (offset: number) => () => {
    const rowElements = rows();
    const currentRow = current();
    const targetIndex = currentRow ? rowElements.indexOf(currentRow) + offset : 0;
    rowElements[Math.max(0, Math.min(rowElements.length - 1, targetIndex))]
      ?.querySelector<HTMLElement>("a, summary")
      ?.focus();
  };
  const label = (name: "next" | "previous" | "select") => () => t().frame.shortcuts[name];
  createShortcuts(
    { keys: "j", group: "list", label: label("next"), run: createMover(1) },
    { keys: "k", group: "list", label: label("previous"), run: createMover(-1) },
    {
      keys: "x",
      group: "list",
      label: label("select"),
      run: () => current()?.querySelector<HTMLElement>("input[type=checkbox]")?.click(),
    },
  );
}
