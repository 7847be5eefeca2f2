// The buttons and dialogs that start a job on dead letters or undelivered notifications: redrive,
// resend, discard and restore.

import type { JSX } from "@solidjs/web";
import type { DeadLetter, JobBody } from "@todoke/operations/contract";
import { createSignal, Show, untrack } from "solid-js";
import { Button, type ButtonProps } from "../../components/button.tsx";
import { Id } from "../../components/values.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { showDialog } from "../../forms/dialog-host.tsx";
import { Checkbox } from "../../forms/fields.tsx";
import { number, t } from "../../text/text.ts";
import { type Rate, RateField, startJob } from "../activity/jobs.tsx";
import { OrderWarning } from "../activity/preview-view.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";

type Request = Extract<JobBody, { letters: unknown }>;

/** What a dead letter, or a group of them, says about its failure. */
type Cause = Pick<DeadLetter, "reason" | "error_case">;

interface Selection {
  readonly filter: Request["letters"];
  readonly count: number;
  /** With a filter: when the API counted. The job leaves out what began to match later. */
  readonly countedAt?: string | undefined;
  /** The causes of the selection, as far as the page has loaded them. */
  readonly causes?: readonly Cause[];
  /** If one dead letter is selected: the id by which the dialog names it. */
  readonly name?: string | undefined;
}

interface Props extends Selection {
  readonly kind: string;
  /** On the page of one dead letter, the buttons have no count. */
  readonly hidesCount?: boolean;
  readonly look?: ButtonProps["look"];
  readonly refusal?: ButtonProps["refusal"];
  readonly onStarted?: (() => void) | undefined;
}

/** The id that a dead letter's row and page show. */
export function nameDeadLetter({
  event_id,
  event_id_guessed,
  message_id,
}: Pick<DeadLetter, "event_id" | "event_id_guessed" | "message_id">): string {
  const id = event_id ?? message_id;
  return event_id_guessed ? `${id} ${t().deadLetters.guessed}` : id;
}

function formatAction(
  action: Exclude<Request["action"], "undelivered.resend">,
  { count, hidesCount }: Props,
): string {
  const { verb, submit } = t().deadLetters.dialogs[action];
  return hidesCount ? verb : submit(number(count));
}

function JobButton(props: Props & { action: Request["action"] }): JSX.Element {
  const label = () =>
    props.action === "undelivered.resend"
      ? t().sendAgain.open
      : `${formatAction(props.action, props)} …`;
  function open(): void {
    // Read once, so that the number does not change while the operator reads it.
    const { action, kind, filter, count, countedAt, causes = [], name, onStarted } = props;
    const seen = { action, kind, filter, count, countedAt, causes, name, onStarted };
    const hidesCount = props.hidesCount === true;
    showDialog((close) => <JobDialog {...seen} hidesCount={hidesCount} onClose={close} />);
  }
  return (
    <Button
      needs={getRequiredRole(props.action)}
      look={props.look}
      icon={isSendAction(props.action) ? "send" : undefined}
      refusal={props.refusal}
      onPress={open}
    >
      {label()}
    </Button>
  );
}

const getRequiredRole = (action: Request["action"]) =>
  action === "dead_letters.discard" ? "admin" : "operator";
const isSendAction = (action: Request["action"]) =>
  action === "dead_letters.redrive" || action === "undelivered.resend";

function JobDialog(props: Props & { action: Request["action"]; onClose: () => void }): JSX.Element {
  // Constant while the dialog is open.
  const {
    action,
    filter: letters,
    count,
    countedAt,
    causes = [],
    name,
    onStarted,
    onClose,
  } = props;
  if (action === "undelivered.resend") {
    const total = { count, read_at: countedAt };
    return (
      <SendAgainDialog
        letters={letters}
        name={name}
        total={total}
        onSent={onStarted}
        onClose={onClose}
      />
    );
  }
  const [rate, setRate] = createSignal<Rate>(isSendAction(action) ? 50 : 200);
  const [force, setForce] = createSignal(false);
  const words = untrack(t).deadLetters;
  const { body, bodyForOne } = words.dialogs[action];
  const title = untrack(() => formatAction(action, props));
  const phrase = props.hidesCount ? "discard" : `discard ${count}`;
  const isDiscard = action === "dead_letters.discard";
  return (
    <ActionDialog
      title={title}
      submit={title}
      look={isDiscard ? "danger" : "main"}
      needs={getRequiredRole(action)}
      phrase={isDiscard ? phrase : undefined}
      onClose={onClose}
      onDone={onStarted}
      startsJob
      act={(reason, idempotency) => {
        const confirmed = countedAt === undefined ? undefined : { at: countedAt, count };
        const request = { letters, confirmed, reason, rate_per_second: rate() };
        return startJob(
          isDiscard ? { ...request, action, force: force() } : { ...request, action },
          idempotency,
        );
      }}
    >
      {name && <Id whole text={name} />}
      <p>{count === 1 ? bodyForOne : body}</p>
      <Show when={isDiscard && props.kind === "dead_letter"}>
        <PostgresWarning
          isLikely={causes.some(hasRowsInPostgres)}
          force={force()}
          onForce={setForce}
        />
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

const hasRowsInPostgres = ({ reason, error_case }: Cause): boolean =>
  reason === "notification_missing" || error_case === "may_be_committed";

/**
 * The API does not know whether the app uses Postgres, and after a crash, a dead letter with any
 * reason can have committed rows there. So each discard has the first sentence. The rest is folded,
 * unless a cause says that such rows are likely. The checkbox is always there, because the page may
 * not have loaded every cause of the selection.
 */
function PostgresWarning(props: {
  isLikely: boolean;
  force: boolean;
  onForce: (isOn: boolean) => void;
}): JSX.Element {
  return (
    <details class={["postgres-warning", { caution: props.isLikely }]} open={props.isLikely}>
      <summary>{t().deadLetters.rowsMayBeWritten}</summary>
      <p>{t().deadLetters.rowsMayBeWrittenBody}</p>
      <Checkbox checked={props.force} onChange={props.onForce}>
        {t().deadLetters.discardCommitted}
      </Checkbox>
    </details>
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
