// How the dialogs "Send again" and "Repeat handler" show the preview of a job: the times and types,
// the forecast of what the job would do, and the warnings.
import type { JSX } from "@solidjs/web";
import { For, Show } from "solid-js";
import { Button } from "../../components/button.tsx";
import { ProblemNote } from "../../components/loaded.tsx";
import { Checkbox, TextField } from "../../forms/fields.tsx";
import { me } from "../../state/session.ts";
import { number, t, zoneName } from "../../text/text.ts";
import { formatExpiredBefore, sumCounts } from "./jobs.tsx";
import type { Items, Preview, Range } from "./preview.ts";

export function RangeFields(props: { range: Range; preview: Preview }): JSX.Element {
  const { range, preview } = props; // Constant while the dialog is open.
  const renderTimeField = (name: "from" | "to") => (
    <TextField
      label={t().events.filters[name]}
      hint={t().events.filters.zone(zoneName())}
      wrong={name === "from" ? range.findFault() : undefined}
      type="datetime-local"
      value={range.times()[name]}
      onChange={(text) => range.setTimes({ ...range.times(), [name]: text })}
    />
  );
  return (
    <>
      <div class="line">
        {renderTimeField("from")}
        {renderTimeField("to")}
      </div>
      <Show when={preview.first()?.retention_days}>
        {(days) => <p class="quiet small">{t().sendAgain.kept(number(days()))}</p>}
      </Show>
      <Show when={preview.types().length > 0}>
        <fieldset class="field">
          <legend>{t().frame.places.types}</legend>
          <For each={preview.types()}>
            {(type) => (
              <Checkbox
                checked={preview.isTicked(type)}
                onChange={(isOn) => range.chooseType(type, isOn)}
              >
                {type} ({number(preview.countOfType(type))}){" "}
                <Show when={preview.lacksHandler(type)}>
                  <span class="quiet small">{t().sendAgain.hadNoHandler}</span>
                </Show>
              </Checkbox>
            )}
          </For>
        </fieldset>
      </Show>
    </>
  );
}

/** What the job would do, and what the user must know before starting it. */
export function Forecast(props: {
  preview: Preview;
  verdict: string | false;
  /** Shown if the preview has failed. */
  unknown: string;
  /** "Mail: skips it". Items with the same line are added up. */
  lineOf: (item: Items[number]) => string;
  hasCounts: boolean;
}): JSX.Element {
  const { steps, items, isCounted, first } = props.preview; // Constant while the dialog is open.
  const shown = () =>
    items().filter(({ forecast }) => forecast !== "sent" && forecast !== "left_out");
  const resume = () => steps()?.resume();
  return (
    <>
      <div class="whom" role="status">
        <Show when={isCounted()} fallback={steps()?.error() ? props.unknown : t().common.loading}>
          <strong>{props.verdict}</strong>
          <For each={[...Map.groupBy(shown(), props.lineOf)]}>
            {([line, sameLineItems]) => (
              <p>
                {line} {props.hasCounts && `(${number(sumCounts(sameLineItems))})`}
              </p>
            )}
          </For>
        </Show>
      </div>
      <Show when={steps()?.state() === "paused"}>
        <Show
          when={steps()?.error()}
          fallback={<Button onPress={resume}>{t().events.countMore}</Button>}
        >
          {(error) => <ProblemNote error={error()} onRetry={resume} />}
        </Show>
      </Show>
      <Show when={first()?.expired_before}>{(at) => <p>{formatExpiredBefore(at())}</p>}</Show>
      <FormerSubscribers preview={props.preview} />
      <OrderWarning />
    </>
  );
}

/**
 * Warns if a handler has moved from another subscriber. Receipts belong to one subscriber, so they
 * do not stop the new subscriber from repeating the work.
 */
function FormerSubscribers(props: { preview: Preview }): JSX.Element {
  const words = () => t().sendAgain;
  const lines = () =>
    Map.groupBy(props.preview.formerSubscribers(), ({ evidence, unfinished, subscriber }) =>
      words().former[unfinished ? "unfinished" : evidence](subscriber),
    );
  return (
    <Show when={lines().size > 0}>
      <div class="caution" role="alert">
        <strong>{words().doneTwice}</strong>
        <For each={[...lines()]}>
          {([line, entries]) => (
            <p>
              {line}{" "}
              {[...Map.groupBy(entries, (entry) => entry.event_type)]
                .map(([type, pages]) => `${type} (${number(sumCounts(pages))})`)
                .join(t().jobs.list)}
            </p>
          )}
        </For>
        <p class="small">{words().howToMove}</p>
      </div>
    </Show>
  );
}

/**
 * Warns that a FIFO queue gets the event out of order. A message group goes on without its dead
 * letter, so later events may have overtaken it.
 */
export function OrderWarning(): JSX.Element {
  return (
    <Show when={me.data?.fifo}>
      <p class="caution">{t().deadLetters.outOfOrder}</p>
    </Show>
  );
}
