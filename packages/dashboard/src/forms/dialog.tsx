import type { JSX } from "@solidjs/web";
import { createSignal, createUniqueId, onSettled, Show } from "solid-js";
import { createPollingHold } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import { t } from "../text/text.ts";

/** Calls `leave` at once, or after the user has agreed to lose the dialog's unsent input. */
export type AskToLeave = (leave: () => void) => void;

const SUBMIT_BUTTON = ":is(.dialog-actions, form) > :is(.button-main, .button-danger)";

/** Safari ends an IME's composition before the `keydown` of its last key, which has this code. */
const IME_KEY_CODE = 229;

/** Ctrl+Enter or Cmd+Enter. On a link, these keys open a new tab. */
const isSubmitKey = (event: KeyboardEvent): boolean =>
  event.key === "Enter" &&
  (event.ctrlKey || event.metaKey) &&
  !(event.target instanceof HTMLAnchorElement);

/**
 * A native modal dialog, open while it is mounted. Polling pauses meanwhile. When it closes, the
 * focus returns to where it was. Ctrl+Enter and Cmd+Enter press its main button.
 */
export function Dialog(props: {
  title: string;
  onClose: () => void;
  /** The dialog has unsent input: Escape and the close button ask for confirmation. */
  typed?: boolean;
  /** That input may have been sent already, so the question must not call it unsent. */
  mayBeSent?: boolean;
  /** The dialog cannot be closed while this is set. */
  locked?: boolean;
  /**
   * Receives the function that Escape uses to confirm leaving, so that the caller can use it for
   * other ways out of the dialog.
   */
  ref?: (ask: AskToLeave) => void;
  children: JSX.Element;
}): JSX.Element {
  createPollingHold("dialog");
  const titleId = createUniqueId();
  let dialog!: HTMLDialogElement;
  const [confirming, setConfirming] = createSignal<{ readonly leave: () => void }>();
  onSettled(() => {
    // Not earlier: a dialog that this one replaces must first have given the focus back.
    const previousFocus = document.activeElement;
    dialog.showModal();
    return () => {
      dialog.close();
      const focusTarget = previousFocus?.isConnected
        ? previousFocus
        : document.querySelector("main");
      if (focusTarget instanceof HTMLElement) focusTarget.focus({ preventScroll: true });
    };
  });
  const askToLeave: AskToLeave = (leave) => {
    if (props.locked) return;
    if (!props.typed) return leave();
    setConfirming({ leave });
    // The question is at the top, and a long dialog may be scrolled to its end.
    dialog.scrollTop = 0;
  };
  props.ref?.(askToLeave);
  const question = () => t().common.leaving[props.mayBeSent ? "unknown" : "unsent"];
  const close = () => (confirming() ? setConfirming(undefined) : askToLeave(props.onClose));
  return (
    <dialog
      ref={dialog}
      class="dialog"
      aria-labelledby={titleId}
      onKeyDown={(event) => {
        if (event.isComposing || event.keyCode === IME_KEY_CODE) return;
        if (event.key === "Escape") {
          // Handle the key itself: on a second Escape, browsers ignore a prevented `cancel` event.
          event.preventDefault();
          close();
        } else if (isSubmitKey(event)) {
          event.preventDefault();
          if (event.repeat || confirming()) return;
          // A click, so that whatever blocks the button also blocks the keys.
          dialog.querySelector<HTMLElement>(SUBMIT_BUTTON)?.click();
        }
      }}
      // A phone's back gesture fires `cancel`. The browser does not let the page prevent a second
      // one.
      onCancel={(event) => {
        event.preventDefault();
        askToLeave(props.onClose);
      }}
      onClose={() => dialog.isConnected && dialog.showModal()}
    >
      <div class="dialog-head">
        <h2 id={titleId}>{props.title}</h2>
        <Show when={!props.locked}>
          <Button icon="close" label={t().common.close} look="quiet" onPress={close} />
        </Show>
      </div>
      <Show when={confirming()}>
        <div class="line dialog-asking" role="alert">
          <p>
            <strong>{question().title}</strong> {question().body}
          </p>
          <Button look="main" onPress={() => setConfirming(undefined)}>
            {question().stay}
          </Button>
          <Button onPress={() => confirming()?.leave()}>{question().leave}</Button>
        </div>
      </Show>
      <div class="stack dialog-body">{props.children}</div>
    </dialog>
  );
}
