// The buttons and dialogs that start a job on dead letters or undelivered notifications: redrive,
// resend, discard and restore.
import type { JobBody } from "@todoke/operations/contract";
import { createSignal, type JSX, Show } from "solid-js";
import { Button, type ButtonProps } from "../../components/button.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { number, t } from "../../text/text.ts";
import { type Rate, RateField, startJob } from "../activity/jobs.tsx";
import { OrderWarning } from "../activity/preview-view.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";

type Request = Extract<JobBody, { letters: unknown }>;

interface Selection {
  readonly filter: Request["letters"];
  readonly count: number;
  /** With a filter: when the API counted. The job leaves out what began to match later. */
  readonly countedAt?: string | undefined;
}

interface Props extends Selection {
  readonly kind: string;
  readonly look?: ButtonProps["look"];
  readonly onStarted?: (() => void) | undefined;
}

/** A button that opens the dialog of an action on dead letters. */
function JobButton(props: Props & { action: Request["action"] }): JSX.Element {
  const [isOpen, setOpen] = createSignal(false);
  const label = () =>
    props.action === "undelivered.resend"
      ? t().sendAgain.open
      : `${t().deadLetters.dialogs[props.action].submit(number(props.count))} …`;
  return (
    <>
      <Button
        needs={getRequiredRole(props.action)}
        look={props.look}
        icon={isSendAction(props.action) ? "send" : undefined}
        onPress={() => setOpen(true)}
      >
        {label()}
      </Button>
      <Show when={isOpen()}>
        <JobDialog {...props} onClose={() => setOpen(false)} />
      </Show>
    </>
  );
}

const getRequiredRole = (action: Request["action"]) =>
  action === "dead_letters.discard" ? "admin" : "operator";
const isSendAction = (action: Request["action"]) =>
  action === "dead_letters.redrive" || action === "undelivered.resend";

function JobDialog(props: Props & { action: Request["action"]; onClose: () => void }): JSX.Element {
  // Not reactive, so that the number does not change while the operator reads it.
  const { action, filter: letters, count, countedAt, onStarted, onClose } = props;
  if (action === "undelivered.resend") {
    const total = { count, read_at: countedAt };
    return <SendAgainDialog letters={letters} total={total} onSent={onStarted} onClose={onClose} />;
  }
  const [rate, setRate] = createSignal<Rate>(isSendAction(action) ? 50 : 200);
  const words = t().deadLetters;
  const { submit, body } = words.dialogs[action];
  const title = submit(number(count));
  const isDiscard = action === "dead_letters.discard";
  return (
    <ActionDialog
      title={title}
      submit={title}
      look={isDiscard ? "danger" : "main"}
      needs={getRequiredRole(action)}
      phrase={isDiscard ? `discard ${count}` : undefined}
      onClose={onClose}
      act={async (reason, idempotency) => {
        const confirmed = countedAt === undefined ? undefined : { at: countedAt, count };
        await startJob(
          { action, letters, confirmed, reason, rate_per_second: rate() },
          idempotency,
        );
        onStarted?.();
        return undefined;
      }}
    >
      <p>{body}</p>
      {/* The API cannot check Postgres. After a crash, a dead letter with any reason can have committed rows there. */}
      <Show when={isDiscard && props.kind === "dead_letter"}>
        <p class="caution">{words.rowsMayBeWritten}</p>
      </Show>
      <Show when={isDiscard && props.kind === "undelivered"}>
        <p class="caution">{words.leavesNoReceipt}</p>
      </Show>
      <Show when={isSendAction(action)}>
        <OrderWarning />
        <Show when={count > 1}>
          <RateField count={count} value={rate()} onChange={setRate} />
        </Show>
      </Show>
    </ActionDialog>
  );
}

/** Redrives dead letters, or sends undelivered notifications to their subscriber again. */
export function ResendButton(props: Props): JSX.Element {
  const action = () =>
    props.kind === "dead_letter" ? "dead_letters.redrive" : "undelivered.resend";
  return <JobButton {...props} action={action()} />;
}

/** All actions that apply to dead letters of this kind and status. */
export function DeadLetterActions(
  props: Props & {
    status: string;
    cannotBeSent?: boolean;
    /** Further actions on open dead letters. They stand before Discard. */
    children?: JSX.Element;
  },
): JSX.Element {
  return (
    <>
      <Show when={props.status === "open"}>
        <Show when={!props.cannotBeSent}>
          <ResendButton {...props} look="main" />
        </Show>
        {props.children}
        <JobButton {...props} action="dead_letters.discard" look="caution" />
      </Show>
      <Show when={props.status === "discarded"}>
        <JobButton {...props} action="dead_letters.restore" />
      </Show>
    </>
  );
}
