import type { JSX } from "@solidjs/web";
import type { JobBody, JobPreview, JobPreviewBody } from "@todoke/operations/contract";
import { createMemo, createSignal, Show, untrack } from "solid-js";
import { api, Refused, sendRequest } from "../../api/client.ts";
import { Button } from "../../components/button.tsx";
import { Id } from "../../components/values.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Checkbox, Select } from "../../forms/fields.tsx";
import { describePause } from "../../rows/sweeper-pause.ts";
import type { IdempotencyHeader } from "../../state/action.ts";
import { addWarning, type Toast } from "../../state/toasts.ts";
import { number, t } from "../../text/text.ts";
import { type Rate, RateField, startJob } from "./jobs.tsx";
import {
  createPreview,
  createRange,
  type Items,
  type Range,
  type Selection,
  toConfirmedTotal,
  toExactCount,
} from "./preview.ts";
import { Forecast, RangeFields } from "./preview-view.tsx";
import { RunAgainDialog } from "./run-again.tsx";

// The dialog "Send again". The recipient decides which of the API's three actions it uses: a
// republish for all subscribers, a resend for an undelivered notification, and otherwise a replay
// to one subscriber.

/**
 * The caller passes one of these:
 *
 * - `event`: one event.
 * - `events`: event ids or a filter.
 * - `letters`: undelivered notifications.
 * - `subscriber`: the operator then selects the events by time and type. If `letters` is passed
 *   too, a checkbox switches between the two.
 */
interface Props extends Selection {
  readonly letters?: Extract<JobBody, { letters: unknown }>["letters"] | undefined;
  /** If `letters` is one notification: the id by which the dialog names it. */
  readonly name?: string | undefined;
  readonly onSent?: (() => void) | undefined;
  readonly onClose: () => void;
}

const ALL_SUBSCRIBERS = "";
/** With these forecasts, a subscriber's handler may run. */
const MAY_BE_HANDLED = ["gets", "unchecked"] as const;

/**
 * If the events are already handled, an admin can switch to the dialog "Repeat handler"
 * (`RunAgainDialog`), with the same selection.
 */
export function SendAgainDialog(props: Props): JSX.Element {
  const range = createRange("handled");
  const [rerun, setRerun] = createSignal<Pick<Selection, "subscriber">>();
  return (
    <Show
      when={rerun()}
      keyed
      fallback={
        <SendForm {...props} range={range} onRunAgain={(subscriber) => setRerun({ subscriber })} />
      }
    >
      {({ subscriber }) => (
        <RunAgainDialog {...props} times={range.times()} subscriber={subscriber} />
      )}
    </Show>
  );
}

/** Asks to whom, shows what each subscriber would do, and sends. */
function SendForm(
  props: Props & { range: Range; onRunAgain: (recipient: string) => void },
): JSX.Element {
  const words = () => t().sendAgain;
  // Not reactive: the selection must not change while the operator reads the dialog.
  const { event, events, letters, subscriber, total, name } = untrack(() => {
    const { event, events, letters, subscriber, total } = props;
    return { event, events, letters, subscriber, total, name: event?.event_id ?? props.name };
  });
  const { range } = props;
  const exactTotal = toExactCount(total);
  const [isOnlyUndelivered, setOnlyUndelivered] = createSignal(!!letters);
  const [recipients, setRecipients] = createSignal<JobPreview["recipients"]>();
  const [chosenRecipient, setChosenRecipient] = createSignal(subscriber);
  // The operator's consent to publish an event again that is already sent.
  const [force, setForce] = createSignal(false);
  const [isEventUnsent, setEventUnsent] = createSignal(
    untrack(() => event?.state ?? "sent") !== "sent",
  );
  const [chosenRate, setRate] = createSignal<Rate>();
  const rate = () => chosenRate() ?? (isOnlyUndelivered() ? 50 : 10);

  /** The dialog was opened for a subscriber, so the operator selects the events by time and type. */
  const isRange = () => !!subscriber && !isOnlyUndelivered();
  const recipient = createMemo(() => chosenRecipient() ?? ALL_SUBSCRIBERS);
  const recipientOptions = () =>
    isOnlyUndelivered() || isEventUnsent()
      ? []
      : [ALL_SUBSCRIBERS, ...(recipients() ?? []).map((candidate) => candidate.subscriber)];
  /** The undelivered notifications to resend. Undefined if the action is a republish or a replay. */
  const undelivered = createMemo(() => {
    const message_ids = recipients()?.find(
      (candidate) => candidate.subscriber === recipient(),
    )?.message_ids;
    return isOnlyUndelivered() ? letters : message_ids && { message_ids };
  });
  const isToAll = () => !undelivered() && recipient() === ALL_SUBSCRIBERS;
  const isReplay = () => !undelivered() && recipient() !== ALL_SUBSCRIBERS;
  const asksConsent = () => isToAll() && !isEventUnsent();

  function request(): JobPreviewBody {
    const undeliveredSelection = undelivered();
    const confirmed = isRange() ? undefined : toConfirmedTotal(total);
    if (undeliveredSelection)
      return { action: "undelivered.resend", letters: undeliveredSelection, confirmed };
    const selected = event ? { event_ids: [event.event_id] } : (events ?? range.filter());
    // For one event, the preview is always forced, so that the operator sees the effect before
    // giving consent.
    return isToAll()
      ? { action: "event.republish", events: selected, force: !!event || force(), confirmed }
      : { action: "subscriber.replay", events: selected, subscriber: recipient(), confirmed };
  }

  const preview = createPreview({
    request,
    ticks: () => (isRange() && isReplay() ? range : undefined),
    onAnswer(response) {
      if (!recipients()) setRecipients(response.recipients);
      // Preselect the subscriber to which the events are undelivered, if there is just one.
      if (chosenRecipient() === undefined && !isEventUnsent())
        setChosenRecipient(response.only_undelivered_to);
    },
  });
  const { isCounted, countWith } = preview;
  /**
   * How many would be sent: from the finished preview, or else from the caller. Undefined if
   * unknown.
   */
  const count = () => (isCounted() ? countWith("sent") : isRange() ? undefined : exactTotal);
  const isMany = () => !event && (isRange() || total?.count !== 1);

  function hint(): string | undefined {
    if (isOnlyUndelivered()) return words().fixed;
    return isEventUnsent() && event?.state !== "no_notification" ? words().pending : undefined;
  }
  function explainNothingToSend(): string {
    if (!isRange()) return words().nothing;
    return range.findFault() ?? (preview.hasMoreToTick() ? words().chooseTypes : words().nothing);
  }
  /** @returns the warning that no handler would run, or false if one may run */
  function findNoHandlerWarning(): string | false {
    if (countWith(...MAY_BE_HANDLED) > 0) return false;
    // A subscriber reports its handlers only when it runs, so any report can be older than its deploy.
    if (countWith("no_handler") > 0) return words().needsHandler;
    return count() ? words().noSubscriber : explainNothingToSend();
  }
  const submitLabel = () =>
    isMany() && count() ? words().submit(number(count() ?? 0)) : words().title;
  // A preview can fail during an outage. Sending the operator's own selection to all subscribers
  // must still work then, and so must resending undelivered notifications.
  const needsCount = () => isReplay() || isRange();
  const phrase = () =>
    needsCount() && isMany() && isCounted() && count() ? `send ${count()}` : undefined;
  function refusal(): string | undefined {
    if (count() === 0) return explainNothingToSend();
    if (!isCounted() && needsCount()) return words().noPreview;
    return event && asksConsent() && !force() ? words().consentFirst : undefined;
  }

  const startsJob = () => !(event && isToAll());
  async function send(reason: string, idempotency: IdempotencyHeader): Promise<Toast> {
    // A preview that arrives later must not change the recipient any more.
    setChosenRecipient(recipient());
    // Without this warning, "Sent" would read as if a handler had run, and a mail had gone out.
    const warning = isCounted() && findNoHandlerWarning();
    if (event === undefined || startsJob()) {
      const job = { ...preview.asShown(request()), reason, rate_per_second: rate() };
      return addWarning(await startJob(job, idempotency), warning);
    }
    const param = { event_id: encodeURIComponent(event.event_id) };
    const json = { reason, force: force() };
    const route = api.events[":event_id"].republish;
    const { outcome, error } = await sendRequest(route.$post({ param, json, ...idempotency }));
    return outcome === "sent"
      ? addWarning({ tone: "good", text: words().done }, warning)
      : addWarning({ tone: "warn", text: words().stillPending(error ?? "") }, describePause());
  }

  return (
    <ActionDialog
      title={words().title}
      submit={submitLabel()}
      icon="send"
      needs="operator"
      refusal={refusal()}
      phrase={phrase()}
      onRefused={(error) => {
        if (error instanceof Refused && error.problem.code === "already_sent")
          setEventUnsent(false);
      }}
      onDone={props.onSent}
      startsJob={startsJob()}
      onClose={props.onClose}
      act={send}
    >
      {/* With the focus on the reason, a phone would scroll past the times and types. */}
      <div autofocus={!!subscriber} tabindex="-1" class="stack send-again">
        {name && <Id whole text={name} />}
        <Select
          label={words().toWhom}
          hint={hint()}
          value={recipient()}
          options={[...new Set([...recipientOptions(), recipient()])].map((value) => ({
            value,
            label: value || (isOnlyUndelivered() ? words().own : words().all),
          }))}
          onChange={setChosenRecipient}
        />
        {subscriber && letters && (
          <Checkbox
            checked={isOnlyUndelivered()}
            onChange={(isOn) => {
              setChosenRecipient(subscriber);
              setOnlyUndelivered(isOn);
            }}
          >
            {words().onlyUndelivered}
          </Checkbox>
        )}
        <Show when={isRange()}>
          <RangeFields range={range} preview={preview} />
        </Show>
        <Show when={asksConsent()}>
          <Checkbox
            checked={force()}
            onChange={(isOn) => {
              // A preview that arrives later must not change the recipient any more.
              setChosenRecipient(ALL_SUBSCRIBERS);
              setForce(isOn);
            }}
          >
            {words().consent}
          </Checkbox>
        </Show>
        <Forecast
          preview={preview}
          verdict={findNoHandlerWarning()}
          unknown={words().noPreview}
          lineOf={formatForecastLine}
          hasCounts={isMany()}
        />
        {/* A replay leaves out the events that have a receipt. The other actions send them, and the
            subscriber decides whether to skip them. */}
        <Show when={!isReplay() && countWith("handled") > 0}>
          <p class="quiet small">{words().byLastRun}</p>
        </Show>
        <Show when={!undelivered() && countWith("handled", "already_sent") > 0}>
          <div class="line">
            <p class="quiet small">{t().runAgain.instead}</p>
            <Button
              small
              look="caution"
              needs="admin"
              onPress={() => props.onRunAgain(recipient())}
            >
              {t().runAgain.open}
            </Button>
          </div>
        </Show>
        <Show when={isMany() && count() !== 0}>
          <RateField count={count()} value={rate()} onChange={setRate} />
        </Show>
      </div>
    </ActionDialog>
  );
}

function formatForecastLine({
  subscriber = t().sendAgain.notSent,
  forecast,
}: Items[number]): string {
  const forecasts: Readonly<Record<string, string>> = t().sendAgain.forecasts;
  return `${subscriber}: ${forecasts[forecast] ?? forecast}`;
}
