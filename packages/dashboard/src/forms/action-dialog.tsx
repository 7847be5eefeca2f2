import { useBeforeLeave } from "@solidjs/router";
import type { JSX } from "@solidjs/web";
import type { Role } from "@todoke/operations/contract";
import { createSignal, onSettled, Show, untrack } from "solid-js";
import { ActionFailure } from "../components/action-failure.tsx";
import { Button } from "../components/button.tsx";
import type { IconName } from "../components/icon.tsx";
import { type Action, createActionSender, type IdempotencyHeader } from "../state/action.ts";
import { keepDraft } from "../state/drafts.ts";
import type { Toast } from "../state/toasts.ts";
import { isConfirmed } from "../text/confirmation.ts";
import { number, t } from "../text/text.ts";
import { type AskToLeave, Dialog } from "./dialog.tsx";
import { TextArea, TextField } from "./fields.tsx";

const REASON_MIN = 3;
const REASON_MAX = 500;

/** Confirms a manual action and asks for its reason. It stays open, with its input, until that is done. */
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
  act: (reason: string, idempotency: IdempotencyHeader) => Promise<Toast>;
  startsJob?: boolean;
  describeProgress?: Action["describeProgress"];
  onDone?: Action["onDone"];
  onRefused?: Action["onRefused"];
  onClose: () => void;
  children?: JSX.Element;
}): JSX.Element {
  const keptReason = keepDraft(
    // Without its count, which can be another one when the dialog is opened again.
    untrack(() => props.title.replaceAll(/[\d,]/g, "")),
    (): string | undefined => reason() || undefined,
  );
  const [reason, setReason] = createSignal(keptReason ?? "");
  const sender = createActionSender();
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

  let fields!: HTMLFieldSetElement;
  let buttons!: HTMLDivElement;
  function submit(): void {
    // The fields are about to be disabled, and would drop the focus. A half-filled one also says
    // what it lacks when it loses the focus.
    buttons.querySelector<HTMLElement>("button:last-of-type")?.focus();
    if (sender.isUnknown()) return void sender.retry();
    // Such a field counts as empty, so the action would ignore what the user has typed into it.
    const halfFilled = [...fields.querySelectorAll("input")].find(
      ({ validity }) => validity.badInput,
    );
    if (halfFilled) return void halfFilled.focus();
    const { title, startsJob, describeProgress, act, onDone, onRefused, onClose } = props;
    const text = reason().trim();
    void sender.send({
      title,
      startsJob,
      describeProgress,
      send: (idempotency) => act(text, idempotency),
      onRefused,
      onDone() {
        onDone?.();
        onClose();
      },
    });
  }

  return (
    <Dialog
      title={props.title}
      ref={(ask) => {
        askToLeave = ask;
      }}
      typed={props.edited || reason().trim() !== ""}
      mayBeSent={sender.isUnknown()}
      locked={sender.isBusy()}
      onClose={props.onClose}
    >
      {/* A retry repeats the request as it was sent, so the fields must keep showing that. */}
      <fieldset ref={fields} class="stack" disabled={sender.isBusy() || sender.isUnknown()}>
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
            charactersLeft() < 100
              ? t().common.left(number(charactersLeft()))
              : t().common.reasonHint
          }
          most={REASON_MAX}
          autofocus
          placeholder={props.placeholder}
          value={reason()}
          onInput={setReason}
        />
      </fieldset>
      <ActionFailure of={sender} hasRetry={false} />
      <div ref={buttons} class="line dialog-actions">
        {/* A request that is on its way cannot be cancelled. */}
        <Button refusal={sender.isBusy() ? t().common.busy : undefined} onPress={cancel}>
          {sender.isUnknown() ? t().common.close : t().common.cancel}
        </Button>
        <Button
          icon={sender.isUnknown() ? "refresh" : props.icon}
          look={props.look ?? "main"}
          needs={props.needs}
          busy={sender.isBusy()}
          refusal={sender.isUnknown() ? undefined : disabledReason()}
          onPress={submit}
        >
          {sender.isUnknown() ? t().common.retry : props.submit}
        </Button>
      </div>
    </Dialog>
  );
}
