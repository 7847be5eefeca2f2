import type { ReplayCount, ReplaySkip } from "@todoke/api/contract";
import { createMemo, createSignal, For, type JSX, Show } from "solid-js";
import { api, ask, now, until } from "../../api/client.ts";
import { createSteps } from "../../api/steps.ts";
import { Button } from "../../elements/button.tsx";
import { ProblemNote } from "../../elements/loaded.tsx";
import { ActionDialog } from "../../forms/action-dialog.tsx";
import { Checkbox, TextField } from "../../forms/fields.tsx";
import { isConfirmed } from "../../text/confirmation.ts";
import { fromField, moment, number, t, toField, zoneName } from "../../text/text.ts";
import { type Rate, RateField, startJob } from "../activity/jobs.tsx";
import { OrderWarning } from "./actions.tsx";

const DAY_MILLISECONDS = 86_400_000;
const SKIPS: readonly ReplaySkip[] = ["handled", "no_notification", "pending", "erased"];

const sumOf = (items: ReplayCount["items"]): number =>
  items.reduce((sum, { count }) => sum + count, 0);

/** A field has no seconds, and "to 23:59" must not leave out the last minute of the day. */
const endOfMinute = (time: string | undefined): string | undefined =>
  time && new Date(Date.parse(time) + 59_999).toISOString();

/** Chooses stored events by time and type, counts them, and starts the job that replays them. */
export function ReplayDialog(props: { subscriber: string; onClose: () => void }): JSX.Element {
  const words = () => t().replay;
  const { subscriber } = props; // Constant: the dialog is created each time it opens.
  const yesterday = toField(new Date(now() - DAY_MILLISECONDS).toISOString());
  const [from, setFrom] = createSignal(fromField(yesterday));
  const [to, setTo] = createSignal<string>();
  const [leftOut, setLeftOut] = createSignal<readonly string[]>([]);
  const [rate, setRate] = createSignal<Rate>(10);
  const [typed, setTyped] = createSignal("");

  // Other times start a new count, and end the old one. It has all types, so a tick needs no request.
  const counting = createMemo(() => {
    const query = { subscriber, from: from(), to: endOfMinute(to()) };
    return createSteps((cursor, signal) =>
      ask(api["replay-count"].$get({ query: { ...query, cursor } }, until(signal))),
    );
  });
  const first = () => counting().answers()[0];
  const items = createMemo(() =>
    counting()
      .answers()
      .flatMap((answer) => answer.items),
  );
  const types = () => [...new Set(items().map(({ event_type }) => event_type))].toSorted();
  const ofType = (type: string) => items().filter(({ event_type }) => event_type === type);
  const isFiltered = (type: string) => ofType(type).some(({ skip }) => skip === "filtered");
  const offered = createMemo(() => types().filter((type) => !isFiltered(type)));
  const chosenTypes = () => offered().filter((type) => !leftOut().includes(type));
  const chosen = createMemo(() => chosenTypes().flatMap(ofType));
  const countOf = (skip?: ReplaySkip) => sumOf(chosen().filter((one) => one.skip === skip));
  const isCounted = () => counting().state() === "done";
  const phrase = () => `replay ${countOf()}`;

  function refusal(): string | undefined {
    if (!isCounted()) return words().counting;
    if (countOf() === 0) return words().nothing;
    return isConfirmed(typed(), phrase()) ? undefined : t().deadLetters.confirm(phrase());
  }

  const bound = (name: "from" | "to", initial: string, set: (time?: string) => void) => (
    <TextField
      label={t().events.filters[name]}
      hint={t().events.filters.zone(zoneName())}
      type="datetime-local"
      value={initial}
      onChange={(text) => set(fromField(text))}
    />
  );

  return (
    <ActionDialog
      title={words().title(subscriber)}
      submit={words().submit(number(countOf()))}
      icon="send"
      needs="operator"
      refusal={refusal()}
      onClose={props.onClose}
      act={(reason, once) => {
        const at = first()?.to ?? "";
        return startJob(
          {
            action: "subscriber.replay",
            subscriber,
            events: { event_types: chosenTypes(), from: from(), to: at },
            confirmed: { at, count: sumOf(chosen()) },
            reason,
            rate_per_second: rate(),
          },
          once,
        );
      }}
    >
      {/* The reason would get the focus, and a phone would scroll past everything else. */}
      <p autofocus tabindex="-1">
        {words().body(subscriber)}
      </p>
      <div class="line">
        {bound("from", yesterday, setFrom)}
        {bound("to", "", setTo)}
      </div>
      <Show when={first()}>
        {(answer) => (
          <p class="quiet small">
            {words().kept(number(answer().retention_days))}{" "}
            <Show when={answer().oldest_at}>{(at) => words().oldest(moment(at()))}</Show>
          </p>
        )}
      </Show>
      <Show when={types().length > 0}>
        <fieldset class="field replay-types">
          <legend>{words().types}</legend>
          <For each={offered()}>
            {(type) => (
              <Checkbox
                checked={!leftOut().includes(type)}
                onChange={(isChosen) =>
                  setLeftOut((all) =>
                    isChosen ? all.filter((one) => one !== type) : [...all, type],
                  )
                }
              >
                {type} <span class="quiet">({number(sumOf(ofType(type)))})</span>
              </Checkbox>
            )}
          </For>
          <For each={types().filter(isFiltered)}>
            {(type) => (
              <p class="quiet small">
                {type}: {words().toSkip(number(sumOf(ofType(type))), words().causes.filtered)}
              </p>
            )}
          </For>
        </fieldset>
      </Show>
      <div class="whom" role="status">
        <Show when={isCounted()} fallback={`${words().counting} ${number(sumOf(items()))}`}>
          <strong>{countOf() > 0 ? words().toSend(number(countOf())) : words().nothing}</strong>
          <For
            each={chosenTypes().filter((type) => ofType(type).some((one) => one.had_no_handler))}
          >
            {(type) => <p>{words().hadNoHandler(subscriber, type)}</p>}
          </For>
          <For each={SKIPS.filter((skip) => countOf(skip) > 0)}>
            {(skip) => <p>{words().toSkip(number(countOf(skip)), words().causes[skip])}</p>}
          </For>
        </Show>
      </div>
      <Show when={counting().state() === "paused"}>
        <Show
          when={counting().error()}
          fallback={<Button onPress={counting().resume}>{t().events.countMore}</Button>}
        >
          {(error) => <ProblemNote error={error()} onRetry={counting().resume} />}
        </Show>
      </Show>
      <OrderWarning />
      <Show when={isCounted() && countOf() > 0}>
        <RateField count={countOf()} value={rate()} onChange={setRate} />
        <TextField
          mono
          label={t().deadLetters.confirm(phrase())}
          value={typed()}
          onInput={setTyped}
        />
      </Show>
    </ActionDialog>
  );
}
