// "Repeat handler": one subscriber's handler runs once more for notifications that it has handled.

import type { JSX } from "@solidjs/web";
import type { JobPreviewBody } from "@todoke/operations/contract";
import { createMemo, createSignal, Show, untrack } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createSteps } from "../../api/steps.ts";
import { ProblemNote } from "../../components/loaded.tsx";
import { Id } from "../../components/values.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Select } from "../../forms/fields.tsx";
import { number, t } from "../../text/text.ts";
import { type Rate, RateField, rerunCauseTexts, startJob } from "./jobs.tsx";
import {
  createPreview,
  createRange,
  type Items,
  type Selection,
  type Times,
  toConfirmedTotal,
} from "./preview.ts";
import { Forecast, RangeFields } from "./preview-view.tsx";

/** Asks for the subscriber unless it is given, shows what would run, and starts the job. */
export function RunAgainDialog(
  props: Selection & {
    /** What the user has already chosen in Send again. */
    times?: Times;
    onSent?: (() => void) | undefined;
    onClose: () => void;
  },
): JSX.Element {
  const words = () => t().runAgain;
  // Not reactive: the selection must not change while the admin reads the dialog.
  const { event, events, total, times, fixedSubscriber } = untrack(() => {
    const { event, times, subscriber: fixedSubscriber } = props;
    const events = event ? { event_ids: [event.event_id] } : props.events;
    return { event, events, total: events && props.total, times, fixedSubscriber };
  });
  // No type is ticked at first. Otherwise the dialog would open with a whole day of handled events
  // selected, such as mails that were already delivered.
  const range = createRange("none", times);
  const confirmed = toConfirmedTotal(total);
  const mayBeSeveral = !event && total?.count !== 1;
  const [rate, setRate] = createSignal<Rate>(10);

  const subscriberList = fixedSubscriber
    ? undefined
    : createSteps((_, signal) => loadSubscribers(signal));
  const names = () =>
    fixedSubscriber ? [fixedSubscriber] : (subscriberList?.answers()[0]?.names ?? []);
  const [chosen, setChosen] = createSignal("");
  const subscriber = createMemo(() => (names().length === 1 && names()[0]) || chosen());

  const request = (): JobPreviewBody => ({
    action: "subscriber.rerun",
    subscriber: subscriber(),
    events: events ?? range.filter(),
    confirmed,
  });
  const preview = createPreview({
    request: () => (subscriber() ? request() : undefined),
    ticks: () => (events ? undefined : range),
  });
  /** How many notifications the job would send. Undefined until the whole preview has arrived. */
  const count = () => (preview.isCounted() ? preview.countWith("sent") : undefined);
  const runsMany = () => mayBeSeveral && !!count();
  const lacksType = () => preview.types().length > 0 && !preview.types().some(preview.isTicked);
  const noEventsReason = () =>
    (events ? undefined : range.findFault()) ??
    (lacksType() ? words().chooseTypes : words().nothing);
  function refusal(): string | undefined {
    if (!subscriber()) return words().choose;
    if (!preview.isCounted()) return words().noPreview;
    return count() === 0 ? noEventsReason() : undefined;
  }

  return (
    <ActionDialog
      title={words().title}
      submit={runsMany() ? words().submit(number(count() ?? 0)) : words().title}
      look="danger"
      needs="admin"
      refusal={refusal()}
      phrase={runsMany() ? `repeat ${count()}` : undefined}
      onClose={props.onClose}
      onDone={props.onSent}
      startsJob
      act={(reason, idempotency) =>
        startJob({ ...preview.asShown(request()), reason, rate_per_second: rate() }, idempotency)
      }
    >
      {/* With the focus on the reason, a phone would scroll past the warning. */}
      <div autofocus tabindex="-1" class="stack send-again">
        {event && <Id whole text={event.event_id} />}
        <p class="caution">
          <strong>{words().repeats}</strong> {words().sameKey}
        </p>
        <Select
          label={words().subscriber}
          value={subscriber()}
          options={(subscriber() ? names() : ["", ...names()]).map((value) => ({
            value,
            label: value || words().choose,
          }))}
          onChange={setChosen}
        />
        <Show when={subscriberList?.error()}>
          {(error) => <ProblemNote error={error()} onRetry={() => subscriberList?.resume()} />}
        </Show>
        {!events && <RangeFields range={range} preview={preview} />}
        <Show when={subscriber()}>
          <Forecast
            preview={preview}
            verdict={count() === 0 && noEventsReason()}
            unknown={words().noPreview}
            lineOf={formatForecastLine}
            hasCounts={mayBeSeveral}
          />
        </Show>
        <Show when={preview.countWith("repeats_rerun")}>
          {(repeated) => (
            <p class="caution" role="alert">
              {words().ranBefore(number(repeated()))}
            </p>
          )}
        </Show>
        <p class="quiet small">{words().wrongRows}</p>
        <Show when={runsMany()}>
          <RateField count={count()} value={rate()} onChange={setRate} />
        </Show>
      </div>
    </ActionDialog>
  );
}

/** Returns all names as the only page for `createSteps`, which follows `next_cursor`. */
async function loadSubscribers(signal: AbortSignal) {
  const { items } = await sendRequest(api.subscribers.$get({}, withAbortSignal(signal)));
  const names = items.flatMap(({ name, progress }) => (progress ? name : []));
  return { names: names.toSorted(), next_cursor: undefined };
}

function formatForecastLine({ forecast }: Items[number]): string {
  const { runs, notRun } = t().runAgain;
  return forecast === "runs_again" || forecast === "repeats_rerun"
    ? runs
    : notRun(rerunCauseTexts()[forecast] ?? forecast);
}
