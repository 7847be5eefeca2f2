import { useBeforeLeave } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { Role } from "@todoke/operations/contract";
import { createSignal, onSettled, Show } from "solid-js";
import { Refused } from "../api/client.ts";
import { boostPolling } from "../api/live.ts";
import { Button } from "../components/button.tsx";
import type { IconName } from "../components/icon.tsx";
import { ProblemNote } from "../components/loaded.tsx";
import { showToast, type Toast } from "../state/toasts.ts";
import { isConfirmed } from "../text/confirmation.ts";
import { number, t } from "../text/text.ts";
import { type AskToLeave, Dialog } from "./dialog.tsx";
import { TextArea, TextField } from "./fields.tsx";

const REASON_MIN = 3;
const REASON_MAX = 500;

/** The header that makes a request safe to retry. */
export interface IdempotencyHeader {
  readonly header: { readonly "idempotency-key": string };
}

/**
 * Confirms a manual action and asks for its reason. The input is kept if the request fails. A retry
 * uses the same idempotency key, so the action is never applied twice.
 */
export function ActionDialog(props: {
  title: string;
  submit: string;
  icon?: IconName;
  look?: "main" | "danger";
  needs: Role;
  /** An example of a reason. */
  placeholder?: string;
  /** Why the action cannot be submitted yet, apart from a missing reason. */
  refusal?: string | undefined;
  /** What the user must type to confirm. */
  phrase?: string | undefined;
  /**
   * The dialog holds edits besides the reason. Then Cancel, Back and closing the tab also ask for
   * confirmation.
   */
  edited?: boolean;
  /** @returns the toast to show afterwards */
  act: (reason: string, idempotency: IdempotencyHeader) => Promise<Toast | undefined>;
  onRefused?: (error: Refused) => void;
  onClose: () => void;
  children?: JSX.Element;
}): JSX.Element {
  const [reason, setReason] = createSignal("");
  const [busy, setBusy] = createSignal(false);
  const [error, setError] = createSignal<unknown>();
  const idempotencyKey = crypto.randomUUID();
  const charactersLeft = () => REASON_MAX - reason().length;
  const [typedPhrase, setTypedPhrase] = createSignal("");
  const phrasePrompt = () => t().deadLetters.confirm(props.phrase ?? "");
  function disabledReason(): string | undefined {
    if (reason().trim().length < REASON_MIN) return t().common.reasonHint;
    return (
      props.refusal ??
      (props.phrase && !isConfirmed(typedPhrase(), props.phrase) ? phrasePrompt() : undefined)
    );
  }

  let askToLeave!: AskToLeave;
  useBeforeLeave((event) => {
    if (!props.edited) return;
    event.preventDefault();
    askToLeave(() => event.retry(true));
  });
  const beforeUnload = (event: Event) => props.edited && event.preventDefault();
  onSettled(() => {
    addEventListener("beforeunload", beforeUnload);
    return () => removeEventListener("beforeunload", beforeUnload);
  });
  const cancel = () => (props.edited ? askToLeave(props.onClose) : props.onClose());

  async function submit(): Promise<void> {
    setBusy(true);
    setError(undefined);
    try {
      const toast = await props.act(reason().trim(), {
        header: { "idempotency-key": idempotencyKey },
      });
      finish(toast);
    } catch (failure) {
      if (!(failure instanceof Refused)) return void setError(failure);
      // An earlier attempt succeeded, and only its response was lost.
      if (failure.problem.code === "repeated") {
        return finish({ tone: "good", text: t().problems.repeated });
      }

      props.onRefused?.(failure);
      setError(failure);
    } finally {
      setBusy(false);
    }
  }
  function finish(toast: Toast | undefined): void {
    if (toast) showToast(toast);
    boostPolling();
    props.onClose();
  }

  return (
    <Dialog
      title={props.title}
      ref={(ask) => {
        askToLeave = ask;
      }}
      typed={props.edited || reason().trim() !== ""}
      locked={busy()}
      onClose={props.onClose}
    >
      {props.children}
      {/* The first element with `autofocus` gets the focus: the phrase, or else the reason. */}
      <Show when={props.phrase}>
        <TextField
          mono
          autofocus
          label={phrasePrompt()}
          value={typedPhrase()}
          onInput={setTypedPhrase}
        />
      </Show>
      <TextArea
        label={t().common.reason}
        hint={
          charactersLeft() < 100 ? t().common.left(number(charactersLeft())) : t().common.reasonHint
        }
        most={REASON_MAX}
        autofocus
        placeholder={props.placeholder}
        value={reason()}
        onInput={setReason}
      />
      <Show when={error()}>{(failure) => <ProblemNote error={failure()} />}</Show>
      <div class="line dialog-actions">
        <Button onPress={cancel}>{t().common.cancel}</Button>
        <Button
          icon={props.icon}
          look={props.look ?? "main"}
          needs={props.needs}
          busy={busy()}
          refusal={disabledReason()}
          onPress={() => void submit()}
        >
          {props.submit}
        </Button>
      </div>
    </Dialog>
  );
}
