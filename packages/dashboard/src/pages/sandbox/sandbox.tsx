import type { Sandbox, SandboxChange, SendBody } from "@todoke/api/contract";
import { createEffect, createSignal, For, type JSX, Show } from "solid-js";
import { api, ask, now, until } from "../../api/client.ts";
import { boost, createPolled, type Polled } from "../../api/live.ts";
import { Button } from "../../elements/button.tsx";
import { Icon } from "../../elements/icon.tsx";
import { Empty, Loaded, ProblemNote } from "../../elements/loaded.tsx";
import { Panel } from "../../elements/panel.tsx";
import { Pill, StatePill } from "../../elements/pill.tsx";
import { Table } from "../../elements/table.tsx";
import { EventLink } from "../../elements/values.tsx";
import { Dialog } from "../../forms/dialog.tsx";
import { Checkbox, Slider, TextArea, TextField } from "../../forms/fields.tsx";
import { PageHead } from "../../frame/page-head.tsx";
import { followOverview, me, overview } from "../../state/session.ts";
import { showToast } from "../../state/toasts.ts";
import {
  countText,
  duration,
  milliseconds,
  number,
  percent,
  relative,
  t,
} from "../../text/text.ts";

/** Sends events and injects faults into the local system. */
export function SandboxPage(): JSX.Element {
  followOverview();
  return (
    <>
      <PageHead title={t().frame.places.sandbox} />
      <Show
        when={me.data?.sandbox !== false}
        fallback={
          <Empty kind="noMatch" title={t().sandbox.notHere}>
            <p>{t().sandbox.notHereBody}</p>
          </Empty>
        }
      >
        <SandboxPanels />
      </Show>
    </>
  );
}

const header = {};

/** The sandbox's actions. The page refreshes after each one. */
function createControls(sandbox: Polled<Sandbox>) {
  const [busy, setBusy] = createSignal(false);
  const [error, setError] = createSignal<unknown>();
  /** @returns whether the action succeeded; if not, `error` is set */
  async function run(act: () => Promise<string | undefined>): Promise<boolean> {
    setBusy(true);
    setError(undefined);
    try {
      const text = await act();
      if (text) showToast({ tone: "good", text });
      return true;
    } catch (failure) {
      setError(failure);
      return false;
    } finally {
      setBusy(false);
      boost();
    }
  }
  const words = () => t().sandbox;
  return {
    busy,
    error,
    change: (json: SandboxChange) =>
      run(async () => {
        sandbox.take(await ask(api.sandbox.$put({ json, header })));
        return undefined;
      }),
    send: (json: SendBody) =>
      run(async () => {
        const { messages, duplicates, malformed } = await ask(
          api.sandbox.events.$post({ json, header }),
        );
        return words().send.done(number(messages), number(duplicates), number(malformed));
      }),
    sendMessages: (messages: string[]) =>
      run(async () => {
        await ask(api.sandbox.messages.$post({ json: { messages }, header }));
        return words().own.done(number(messages.length));
      }),
    advance: (seconds: number) =>
      run(async () => {
        const { rows_deleted } = await ask(api.sandbox.clock.$post({ json: { seconds }, header }));
        return words().clock.done(number(rows_deleted));
      }),
    createStopped: () =>
      run(async () =>
        words().stop.done((await ask(api.sandbox.park.$post({ json: {}, header }))).event_id),
      ),
    reset: () =>
      run(async () => {
        sandbox.take(await ask(api.sandbox.reset.$post({ json: {}, header })));
        return words().reset.done;
      }),
  };
}
type Controls = ReturnType<typeof createControls>;

const LATEST_EVENTS = 8;

/** Counts by state and the latest events. Polled often, because the user is watching for changes. */
function createStates() {
  return createPolled(
    "states",
    async (signal) => {
      const count = (state?: "pending" | "stale" | "parked") =>
        ask(api["event-count"].$get({ query: { state } }, until(signal)));
      const [all, pending, stale, parked, { items }] = await Promise.all([
        count(),
        count("pending"),
        count("stale"),
        count("parked"),
        ask(api.events.$get({ query: { limit: LATEST_EVENTS } }, until(signal))),
      ]);
      // Only their rows tell sent events from those without a notification. Reading them all at
      // each poll would be slow, so both count as done.
      const done = { ...all, count: Math.max(0, all.count - pending.count - parked.count) };
      return { pending, stale, parked, done, items };
    },
    2,
  );
}
type States = ReturnType<typeof createStates>;

function SandboxPanels(): JSX.Element {
  const sandbox = createPolled("sandbox", (signal) => ask(api.sandbox.$get({}, until(signal))));
  const controls = createControls(sandbox);
  const states = createStates();
  return (
    <>
      <p class="quiet">{t().sandbox.what}</p>
      <Show when={controls.error()}>{(error) => <ProblemNote error={error()} />}</Show>
      <Loaded of={sandbox}>
        {(known) => (
          <>
            <Show when={known().has_demo}>
              <Guide controls={controls} sandbox={known()} states={states} />
            </Show>
            <div class="columns sandbox">
              <div class="stack">
                <Show when={known().has_demo}>
                  <SendPanel controls={controls} sandbox={known()} />
                </Show>
                <OwnPanel controls={controls} />
                <FaultsPanel controls={controls} sandbox={known()} />
                <ClockPanel controls={controls} sandbox={known()} />
                <ResetPanel controls={controls} />
              </div>
              <LiveView states={states} controls={controls} hasDemo={known().has_demo} />
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

const tour = ["break", "send", "wait", "restore"] as const;

/** A tour in four steps. The system's state completes a step, so the controls below count too. */
function Guide(props: { controls: Controls; sandbox: Sandbox; states: States }): JSX.Element {
  const [at, setAt] = createSignal(0);
  const counts = () => props.states.data;
  const guide: Readonly<
    Record<(typeof tour)[number], { isDone: () => boolean; act: () => Promise<boolean> }>
  > = {
    break: {
      isDone: () => props.sandbox.sns_refuses,
      act: () => props.controls.change({ sns_refuses: true }),
    },
    send: {
      isDone: () => (counts()?.pending.count ?? 0) > 0,
      act: () => props.controls.send({ count: 5, duplicate_share: 0, malformed_share: 0 }),
    },
    wait: {
      isDone: () => (counts()?.stale.count ?? 0) > 0,
      act: () => props.controls.advance(120),
    },
    restore: {
      isDone: () => !props.sandbox.sns_refuses && counts()?.pending.count === 0,
      act: () => props.controls.change({ sns_refuses: false }),
    },
  };
  createEffect(() => {
    const step = tour[at()];
    if (step && guide[step].isDone()) setAt(at() + 1);
  });
  return (
    <Panel title={t().sandbox.guide.title}>
      <ol class="guide">
        <For each={tour}>
          {(step, index) => (
            <li
              class="guide-step"
              classList={{ done: index() < at(), now: index() === at() }}
              aria-current={index() === at() ? "step" : undefined}
            >
              <span class="guide-mark">
                <Show when={index() < at()} fallback={index() + 1}>
                  <Icon name="check" size={14} />
                </Show>
              </span>
              <div class="guide-words">
                <h3>{t().sandbox.guide[step].title}</h3>
                <p class="quiet small">{t().sandbox.guide[step].body}</p>
                <Show when={index() === at()}>
                  <Button
                    look="main"
                    busy={props.controls.busy()}
                    onPress={() => void guide[step].act()}
                  >
                    {t().sandbox.guide[step].title}
                  </Button>
                </Show>
              </div>
            </li>
          )}
        </For>
      </ol>
      <Show when={at() >= tour.length}>
        <p role="status">
          <strong>{t().sandbox.guide.end}</strong>{" "}
          <Button small onPress={() => setAt(0)}>
            {t().sandbox.guide.over}
          </Button>
        </p>
      </Show>
    </Panel>
  );
}

const columns = ["event_id", "state", "sent_by"] as const;
const nameOf = (name: (typeof columns)[number]): string => t().events.columns[name];

const flow = ["pending", "stale", "parked", "done"] as const;

function LiveView(props: { states: States; controls: Controls; hasDemo: boolean }): JSX.Element {
  const words = () => t().sandbox.live;
  return (
    <div class="sandbox-live">
      <Panel
        title={words().title}
        actions={
          <Show when={props.hasDemo}>
            <Button
              small
              busy={props.controls.busy()}
              onPress={() => void props.controls.createStopped()}
            >
              {t().sandbox.stop.button}
            </Button>
          </Show>
        }
      >
        <Loaded of={props.states}>
          {(known) => (
            <>
              <dl class="flow">
                <For each={flow}>
                  {(state) => (
                    <div class="flow-state">
                      <dt>
                        {state === "done" ? (
                          <a href="/events">
                            <Pill tone="good" title={words().doneHint}>
                              {words().done}
                            </Pill>
                          </a>
                        ) : (
                          <a href={`/events?state=${state}`}>
                            <StatePill state={state} />
                          </a>
                        )}
                      </dt>
                      <dd>{countText(known()[state])}</dd>
                    </div>
                  )}
                </For>
              </dl>
              <Show when={!overview.data?.sweeper.pause && overview.data?.sweeper.next_run_at}>
                {(next) => (
                  <p class="quiet small">
                    {Date.parse(next()) - now() < 1_000
                      ? words().soon
                      : words().next(relative(next()))}
                  </p>
                )}
              </Show>
              <Show when={known().items.length > 0} fallback={<p class="quiet">{words().none}</p>}>
                <Table label={words().last} columns={columns.map(nameOf)} texts={3}>
                  <For each={known().items}>
                    {(event) => (
                      <tr>
                        <th scope="row">
                          <EventLink whole id={event.event_id} />
                        </th>
                        <td>
                          <StatePill state={event.state} />
                        </td>
                        <td>
                          {event.sent_by ? t().common.sentBy[event.sent_by] : t().common.none}
                        </td>
                      </tr>
                    )}
                  </For>
                </Table>
              </Show>
            </>
          )}
        </Loaded>
      </Panel>
    </div>
  );
}

interface ControlProps {
  readonly controls: Controls;
  readonly sandbox: Sandbox;
}

const MAX_EVENTS = 1_000;

function SendPanel(props: ControlProps): JSX.Element {
  const words = () => t().sandbox.send;
  const [text, setText] = createSignal("10");
  const [duplicate_share, setDuplicates] = createSignal(0.2);
  const [malformed_share, setMalformed] = createSignal(0);
  const count = () => Number(text());
  const isWrong = () => !Number.isInteger(count()) || count() < 1 || count() > MAX_EVENTS;
  const wrong = () => (isWrong() ? words().wrong : undefined);
  return (
    <Panel title={words().title}>
      <TextField
        label={words().count}
        type="number"
        most={MAX_EVENTS}
        wrong={wrong()}
        value={text()}
        onInput={setText}
      />
      <Slider
        label={words().duplicates}
        hint={words().duplicatesHint}
        value={duplicate_share()}
        most={1}
        step={0.05}
        text={percent}
        onChange={setDuplicates}
      />
      <Slider
        label={words().malformed}
        hint={words().malformedHint}
        value={malformed_share()}
        most={1}
        step={0.05}
        text={percent}
        onChange={setMalformed}
      />
      <Button
        icon="send"
        look="main"
        busy={props.controls.busy()}
        refusal={wrong()}
        onPress={() =>
          void props.controls.send({
            count: count(),
            duplicate_share: duplicate_share(),
            malformed_share: malformed_share(),
          })
        }
      >
        {words().submit(number(count() || 0))}
      </Button>
      <Checkbox
        hint={words().demoHint}
        checked={props.sandbox.demo_events}
        onChange={(demo_events) => void props.controls.change({ demo_events })}
      >
        {words().demo}
      </Checkbox>
    </Panel>
  );
}

/** Accepts one JSON message, which may span lines, or one message on each line. */
function messagesIn(text: string): string[] {
  try {
    JSON.parse(text);
    return [text];
  } catch {
    return text.split("\n").filter((line) => line.trim() !== "");
  }
}

/** Sends messages that the user pastes. */
function OwnPanel(props: { controls: Controls }): JSX.Element {
  const words = () => t().sandbox.own;
  const [text, setText] = createSignal("");
  const messages = () => messagesIn(text());
  return (
    <Panel title={words().title}>
      <TextArea
        mono
        label={words().label}
        hint={words().hint}
        rows={4}
        placeholder='{ "type": "…", "data": { … } }'
        value={text()}
        onInput={setText}
      />
      <Button
        icon="send"
        busy={props.controls.busy()}
        refusal={messages().length === 0 ? words().none : undefined}
        onPress={() => void props.controls.sendMessages(messages())}
      >
        {words().submit(number(messages().length || 1))}
      </Button>
    </Panel>
  );
}

const healthy = {
  sns_refuses: false,
  dynamodb_refuses: false,
  slow_publish_ms: 0,
  crash_share: 0,
  conflict_share: 0,
} as const satisfies SandboxChange;

/** A fault applies at once and lasts until it is cleared. */
function FaultsPanel(props: ControlProps): JSX.Element {
  const words = () => t().sandbox.faults;
  const isHealthy = () =>
    Object.entries(props.sandbox).every(([name, value]) => !(name in healthy && value));
  const share = (of: (text: string) => string) => (value: number) =>
    value === 0 ? t().common.off : of(percent(value));
  return (
    <Panel
      title={words().title}
      actions={
        <Show when={!isHealthy()}>
          <Button small onPress={() => void props.controls.change(healthy)}>
            {words().clearAll}
          </Button>
        </Show>
      }
    >
      <Checkbox
        hint={words().sns_refusesHint}
        checked={props.sandbox.sns_refuses}
        onChange={(sns_refuses) => void props.controls.change({ sns_refuses })}
      >
        {words().sns_refuses}
      </Checkbox>
      <Checkbox
        hint={words().dynamodb_refusesHint}
        checked={props.sandbox.dynamodb_refuses}
        onChange={(dynamodb_refuses) => void props.controls.change({ dynamodb_refuses })}
      >
        {words().dynamodb_refuses}
      </Checkbox>
      <Slider
        label={words().crash_share}
        hint={words().crash_shareHint(number(props.sandbox.processes_killed))}
        value={props.sandbox.crash_share}
        most={1}
        step={0.05}
        text={share(words().ofBatches)}
        onChange={(crash_share) => void props.controls.change({ crash_share })}
      />
      <Slider
        label={words().slow_publish_ms}
        hint={words().slow_publish_msHint}
        value={props.sandbox.slow_publish_ms}
        most={10_000}
        step={250}
        text={(value) => (value === 0 ? t().common.off : milliseconds(value))}
        onChange={(slow_publish_ms) => void props.controls.change({ slow_publish_ms })}
      />
      <Slider
        label={words().conflict_share}
        hint={words().conflict_shareHint}
        value={props.sandbox.conflict_share}
        most={1}
        step={0.05}
        text={share(words().ofTransactions)}
        onChange={(conflict_share) => void props.controls.change({ conflict_share })}
      />
    </Panel>
  );
}

const advances = { minutes: 120, day: 86_400, month: 31 * 86_400 } as const;

function ClockPanel(props: ControlProps): JSX.Element {
  const words = () => t().sandbox.clock;
  const ahead = () => props.sandbox.clock_ahead_seconds;
  return (
    <Panel title={words().title} note={ahead() > 0 ? words().ahead(duration(ahead())) : undefined}>
      <div class="line">
        <For each={["minutes", "day", "month"] as const}>
          {(step) => (
            <Button
              busy={props.controls.busy()}
              onPress={() => void props.controls.advance(advances[step])}
            >
              {words().steps[step]}
            </Button>
          )}
        </For>
      </div>
      <p class="field-hint">{words().hint}</p>
    </Panel>
  );
}

function ResetPanel(props: { controls: Controls }): JSX.Element {
  const words = () => t().sandbox.reset;
  const [open, setOpen] = createSignal(false);
  const [consent, setConsent] = createSignal(false);
  return (
    <Panel title={words().title}>
      <p class="quiet">{words().body}</p>
      <Button onPress={() => setOpen(true)}>{words().button}</Button>
      <Show when={open()}>
        <Dialog
          title={words().button}
          locked={props.controls.busy()}
          onClose={() => setOpen(false)}
        >
          <p>{words().body}</p>
          <Checkbox checked={consent()} onChange={setConsent}>
            {words().consent}
          </Checkbox>
          <Show when={props.controls.error()}>{(error) => <ProblemNote error={error()} />}</Show>
          <div class="line dialog-actions">
            <Button onPress={() => setOpen(false)}>{t().common.cancel}</Button>
            <Button
              look="danger"
              busy={props.controls.busy()}
              refusal={consent() ? undefined : words().consent}
              onPress={() => void props.controls.reset().then((done) => done && setOpen(false))}
            >
              {words().submit}
            </Button>
          </div>
        </Dialog>
      </Show>
    </Panel>
  );
}
