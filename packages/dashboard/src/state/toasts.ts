import { createSignal, untrack } from "solid-js";
import { signedOut } from "../api/client.ts";

export interface Toast {
  readonly tone: "good" | "warn" | "bad";
  readonly text: string;
}

export const addWarning = (toast: Toast, warning: string | false | undefined): Toast =>
  warning ? { tone: "warn", text: `${toast.text} ${warning}` } : toast;

const SHOWN_MILLISECONDS = 8_000;

const [toasts, setToasts] = createSignal<readonly Toast[]>([]);

export { toasts };

export const dismissToast = (toast: Toast): void =>
  void setToasts((previous) => previous.filter((other) => other !== toast));

/** Shows the result of an action. It disappears after a few seconds, unless it is an error. */
export function showToast(toast: Toast): void {
  // More than two would hide too much of the page. An error stays until the user has closed it.
  setToasts((previous) => [
    ...previous.filter((other) => other.tone === "bad" || other === previous.at(-1)),
    toast,
  ]);
  if (toast.tone !== "bad") dismissLater(toast);
}

/** The sign-in form hides the toasts, so that time does not count. */
function dismissLater(toast: Toast): void {
  const wasHidden = untrack(signedOut);
  const end = () => (wasHidden || signedOut() ? dismissLater(toast) : dismissToast(toast));
  setTimeout(end, SHOWN_MILLISECONDS);
}
