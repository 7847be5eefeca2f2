import type { JobBody } from "@todoke/api/contract";
import { createSignal, type JSX, Show } from "solid-js";
import { Button, type ButtonProps } from "../../elements/button.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { TextField } from "../../forms/fields.tsx";
import { me } from "../../state/session.ts";
import { isConfirmed } from "../../text/confirmation.ts";
import { number, t } from "../../text/text.ts";
import { type Rate, RateField, startJob } from "../activity/jobs.tsx";

type Request = Extract<JobBody, { letters: unknown }>;

interface Selection {
  readonly filter: Request["letters"];
  readonly count: number;
  /** With a filter: when the API counted. The job leaves out what began to match later. */
  readonly countedAt?: string | undefined;
}

interface Props extends Selection {
  readonly kind?: string;
  readonly look?: ButtonProps["look"];
  readonly onStarted?: (() => void) | undefined;
}

/** A FIFO group goes on without its dead letter, so later events may have overtaken it. */
export function OrderWarning(): JSX.Element {
  return (
    <Show when={me.data?.fifo}>
      <p class="caution">{t().deadLetters.outOfOrder}</p>
    </Show>
  );
}

/** A button that opens the dialog of an action on dead letters, and starts the job. */
function JobButton(props: Props & { action: Request["action"] }): JSX.Element {
  // Fixed when the dialog opens, so that the number does not change while the operator reads it.
  const [selection, setSelection] = createSignal<Selection>();
  const [rate, setRate] = createSignal<Rate>(50);
  const [typed, setTyped] = createSignal("");
  const words = () => t().deadLetters.dialogs[props.action];
  const isDiscard = () => props.action === "dead_letters.discard";
  const sends = () => !isDiscard() && props.action !== "dead_letters.restore";
  const role = () => (isDiscard() ? "admin" : "operator");
  const phrase = () => `discard ${selection()?.count}`;
  return (
    <>
      <Button
        needs={role()}
        look={props.look}
        icon={sends() ? "send" : undefined}
        onPress={() => {
          setTyped("");
          setSelection({ filter: props.filter, count: props.count, countedAt: props.countedAt });
        }}
      >
        {words().submit(number(props.count))} …
      </Button>
      <Show when={selection()} keyed>
        {({ filter, count, countedAt }) => (
          <ActionDialog
            title={words().submit(number(count))}
            submit={words().submit(number(count))}
            look={isDiscard() ? "danger" : "main"}
            needs={role()}
            refusal={
              isDiscard() && !isConfirmed(typed(), phrase())
                ? t().deadLetters.confirm(phrase())
                : undefined
            }
            onClose={() => setSelection(undefined)}
            act={async (reason, once) => {
              const rate_per_second = sends() ? rate() : 200;
              const confirmed = countedAt === undefined ? undefined : { at: countedAt, count };
              await startJob(
                { action: props.action, letters: filter, confirmed, reason, rate_per_second },
                once,
              );
              props.onStarted?.();
              return undefined;
            }}
          >
            <p>{words().body}</p>
            {/* The API cannot ask Postgres, and after a crash any reason can have committed rows. */}
            <Show when={isDiscard() && props.kind === "dead_letter"}>
              <p class="caution">{t().deadLetters.rowsMayBeWritten}</p>
            </Show>
            <Show when={sends()}>
              <OrderWarning />
            </Show>
            <Show when={sends() && count > 1}>
              <RateField count={count} value={rate()} onChange={setRate} />
            </Show>
            <Show when={isDiscard()}>
              <TextField
                mono
                label={t().deadLetters.confirm(phrase())}
                value={typed()}
                onInput={setTyped}
              />
            </Show>
          </ActionDialog>
        )}
      </Show>
    </>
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
    kind: string;
    status: string;
    /** Further actions on open dead letters. They stand before Discard. */
    children?: JSX.Element;
  },
): JSX.Element {
  return (
    <>
      <Show when={props.status === "open"}>
        <ResendButton {...props} look="main" />
        {props.children}
        <JobButton {...props} action="dead_letters.discard" look="caution" />
      </Show>
      <Show when={props.status === "discarded"}>
        <JobButton {...props} action="dead_letters.restore" />
      </Show>
    </>
  );
}
