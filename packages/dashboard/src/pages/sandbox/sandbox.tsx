import type { JSX } from "@solidjs/web";
import type { ClockBody, Sandbox, SandboxChange } from "@todoke/operations/contract";
import { createMemo, createSignal, Show } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled, POLL_SECONDS } from "../../api/live.ts";
import { ActionFailure } from "../../components/action-failure.tsx";
import { Button } from "../../components/button.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { Dialog } from "../../forms/dialog.tsx";
import { Checkbox, Select, Slider, TextArea, TextField } from "../../forms/fields.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { StateCounts } from "../../rows/state-counts.tsx";
import { pollSummary } from "../../rows/summary.ts";
import {
  type ActionSender,
  createActionSender,
  type IdempotencyHeader,
  NotDone,
} from "../../state/action.ts";
import { followOverview, me, readCurrentOverview } from "../../state/session.ts";
import { duration, milliseconds, number, percent, t } from "../../text/text.ts";

/** Sends events and injects faults into the local system. */
export function SandboxPage(): JSX.Element {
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

/** The actions of one panel. A failure shows in that panel, beside the control that was used. */
function createPanelActions(title: () => string) {
  const sender = createActionSender();
  /** @param send returns the text of its toast */
  const run = (send: (idempotency: IdempotencyHeader) => Promise<string>) =>
    void sender.send({
      title: title(),
      send: async (idempotency) => ({ tone: "good", text: await send(idempotency) }),
    });
  const change = (json: SandboxChange) =>
    void sender.send({
      title: title(),
      send: async (idempotency) =>
        void (await sendRequest(api.sandbox.$put({ json, ...idempotency }))),
    });
  /** Pressing a button again would be a second action, and not a retry. */
  const refusal = () => (sender.isUnknown() ? t().actions.retryFirst : undefined);
  return { sender, run, change, refusal };
}

/** Renders controls anew after a failure, because they would keep a value that the API does not have. */
function Settings(props: { sender: ActionSender; children: JSX.Element }): JSX.Element {
  const version = createMemo<number>((previous = 1) => previous + (props.sender.failure() ? 1 : 0));
  return (
    <Show keyed when={version()}>
      {(_) => props.children}
    </Show>
  );
}

function SandboxPanels(): JSX.Element {
  const sandbox = createPolled("sandbox", (signal) =>
    sendRequest(api.sandbox.$get({}, withAbortSignal(signal))),
  );
  const summary = pollSummary(POLL_SECONDS);
  followOverview();
  return (
    <>
      <StateCounts overview={readCurrentOverview()} summary={summary()} />
      <Loaded of={sandbox}>
        {(current) => (
          <div class="columns sandbox">
            <div class="stack">
              <Show when={current().has_demo}>
                <SendPanel sandbox={current()} />
              </Show>
              <CustomMessagesPanel />
              <ClockPanel sandbox={current()} />
            </div>
            <div class="stack">
              <FaultsPanel sandbox={current()} />
              <ResetPanel />
            </div>
          </div>
        )}
      </Loaded>
    </>
  );
}

async function createStoppedEvent(idempotency: IdempotencyHeader): Promise<string> {
  const { event_id } = await sendRequest(api.sandbox.park.$post({ json: {}, ...idempotency }));
  return t().sandbox.stop.done(event_id);
}

interface PanelProps {
  readonly sandbox: Sandbox;
}

/** A field for a whole number from 1 to `max`. */
function createCountField(initial: number, max: number) {
  const [text, setText] = createSignal(String(initial));
  const count = () => Number(text());
  const isRight = () => Number.isInteger(count()) && count() >= 1 && count() <= max;
  const wrong = () => (isRight() ? undefined : t().sandbox.outOfRange(number(max)));
  const Field = (props: { label: string }) => (
    <TextField
      label={props.label}
      type="number"
      most={max}
      wrong={wrong()}
      value={text()}
      onInput={setText}
    />
  );
  return { count, wrong, Field };
}

function SendPanel(props: PanelProps): JSX.Element {
  const words = () => t().sandbox.send;
  const { sender, run, change, refusal } = createPanelActions(() => words().title);
  const { count, wrong, Field } = createCountField(10, 1_000);
  const [duplicate_share, setDuplicates] = createSignal(0.2);
  const [malformed_share, setMalformed] = createSignal(0);
  function send(): void {
    const json = {
      count: count(),
      duplicate_share: duplicate_share(),
      malformed_share: malformed_share(),
    };
    run(async (idempotency) => {
      const sent = await sendRequest(api.sandbox.events.$post({ json, ...idempotency }));
      return words().done(number(sent.messages), number(sent.duplicates), number(sent.malformed));
    });
  }
  return (
    <Panel title={words().title}>
      <Field label={words().count} />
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
        busy={sender.isBusy()}
        refusal={refusal() ?? wrong()}
        onPress={send}
      >
        {words().submit(number(count() || 0))}
      </Button>
      <Settings sender={sender}>
        <Checkbox
          hint={words().demoHint}
          checked={props.sandbox.demo_events}
          onChange={(demo_events) => change({ demo_events })}
        >
          {words().demo}
        </Checkbox>
      </Settings>
      <ActionFailure of={sender} />
    </Panel>
  );
}

/** Accepts one JSON message, which may span lines, or one message on each line. */
function splitMessages(text: string): string[] {
  try {
    JSON.parse(text);
    return [text];
  } catch {
    return text.split("\n").filter((line) => line.trim() !== "");
  }
}

function CustomMessagesPanel(): JSX.Element {
  const words = () => t().sandbox.own;
  const [text, setText] = createSignal("");
  const messages = () => splitMessages(text());
  const { sender, run, refusal } = createPanelActions(() => words().title);
  function send(): void {
    const json = { messages: messages() };
    run(async (idempotency) => {
      const sent = await sendRequest(api.sandbox.messages.$post({ json, ...idempotency }));
      return words().done(number(sent.messages));
    });
  }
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
        busy={sender.isBusy()}
        refusal={messages().length === 0 ? words().none : refusal()}
        onPress={send}
      >
        {words().submit(number(messages().length || 1))}
      </Button>
      <ActionFailure of={sender} />
    </Panel>
  );
}

const NO_FAULTS = {
  sns_refuses: false,
  dynamodb_refuses: false,
  slow_publish_ms: 0,
  crash_share: 0,
  conflict_share: 0,
  failing_subscriber: "",
} as const satisfies SandboxChange;

/** A fault applies at once and lasts until it is cleared. */
function FaultsPanel(props: PanelProps): JSX.Element {
  const words = () => t().sandbox.faults;
  const { sender, run, change, refusal } = createPanelActions(() => words().title);
  const isHealthy = () =>
    Object.entries(props.sandbox).every(([name, value]) => !(name in NO_FAULTS && value));
  const createShareFormatter = (describe: (text: string) => string) => (value: number) =>
    value === 0 ? t().common.off : describe(percent(value));
  return (
    <Panel
      title={words().title}
      actions={
        <Show when={!isHealthy()}>
          <Button small onPress={() => change(NO_FAULTS)}>
            {words().clearAll}
          </Button>
        </Show>
      }
    >
      <ActionFailure of={sender} />
      <Settings sender={sender}>
        <Checkbox
          hint={words().sns_refusesHint}
          checked={props.sandbox.sns_refuses}
          onChange={(sns_refuses) => change({ sns_refuses })}
        >
          {words().sns_refuses}
        </Checkbox>
        <Checkbox
          hint={words().dynamodb_refusesHint}
          checked={props.sandbox.dynamodb_refuses}
          onChange={(dynamodb_refuses) => change({ dynamodb_refuses })}
        >
          {words().dynamodb_refuses}
        </Checkbox>
        <Show when={props.sandbox.subscribers[0]}>
          <Select
            label={words().failing_subscriber}
            hint={words().failing_subscriberHint}
            value={props.sandbox.failing_subscriber}
            options={["", ...props.sandbox.subscribers].map((value) => ({
              value,
              label: value || t().common.off,
            }))}
            onChange={(failing_subscriber) => change({ failing_subscriber })}
          />
        </Show>
        <Slider
          label={words().crash_share}
          hint={words().crash_shareHint(number(props.sandbox.processes_killed))}
          value={props.sandbox.crash_share}
          most={1}
          step={0.05}
          text={createShareFormatter(words().ofBatches)}
          onChange={(crash_share) => change({ crash_share })}
        />
        <Slider
          label={words().slow_publish_ms}
          hint={words().slow_publish_msHint}
          value={props.sandbox.slow_publish_ms}
          most={10_000}
          step={250}
          text={(value) => (value === 0 ? t().common.off : milliseconds(value))}
          onChange={(slow_publish_ms) => change({ slow_publish_ms })}
        />
        <Slider
          label={words().conflict_share}
          hint={words().conflict_shareHint}
          value={props.sandbox.conflict_share}
          most={1}
          step={0.05}
          text={createShareFormatter(words().ofTransactions)}
          onChange={(conflict_share) => change({ conflict_share })}
        />
      </Settings>
      <Show when={props.sandbox.has_demo}>
        <Button busy={sender.isBusy()} refusal={refusal()} onPress={() => run(createStoppedEvent)}>
          {t().sandbox.stop.button}
        </Button>
      </Show>
    </Panel>
  );
}

/** Passing through many timers takes several requests. @returns the text of the toast */
async function moveClock({ seconds, mode }: ClockBody, { header }: IdempotencyHeader) {
  let [secondsLeft, rowsDeleted] = [seconds, 0];
  for (let step = 0; secondsLeft > 0; step++) {
    const moved = await sendRequest(
      api.sandbox.clock.$post({
        json: { seconds: secondsLeft, mode },
        header: { "idempotency-key": `${header["idempotency-key"]}-${step}` },
      }),
    );
    if (moved.seconds_left === secondsLeft) throw new NotDone(t().sandbox.recovery.obstacles.busy);
    secondsLeft = moved.seconds_left ?? 0;
    rowsDeleted += moved.rows_deleted;
  }
  return t().sandbox.clock.done(number(rowsDeleted));
}

function ClockPanel(props: PanelProps): JSX.Element {
  const words = () => t().sandbox.clock;
  const ahead = () => props.sandbox.clock_ahead_seconds;
  const { sender, run, refusal } = createPanelActions(() => words().title);
  const [isJump, setJump] = createSignal(false);
  const { count: days, wrong, Field } = createCountField(1, 400);
  function advance(seconds: number): void {
    const mode = isJump() ? "jump" : "pass";
    run((idempotency) => moveClock({ seconds, mode }, idempotency));
  }
  return (
    <Panel title={words().title} note={ahead() > 0 ? words().ahead(duration(ahead())) : undefined}>
      <Field label={words().days} />
      <div class="line">
        <Button busy={sender.isBusy()} refusal={refusal()} onPress={() => advance(120)}>
          {words().addMinutes}
        </Button>
        <Button
          busy={sender.isBusy()}
          refusal={refusal() ?? wrong()}
          onPress={() => advance(days() * 86_400)}
        >
          {words().addDays(number(days() || 0))}
        </Button>
      </div>
      <Checkbox hint={words().jumpHint} checked={isJump()} onChange={setJump}>
        {words().jump}
      </Checkbox>
      <ActionFailure of={sender} />
      <p class="field-hint">{words().hint}</p>
    </Panel>
  );
}

function ResetPanel(): JSX.Element {
  const words = () => t().sandbox.reset;
  const [open, setOpen] = createSignal(false);
  return (
    <Panel title={words().title}>
      <p class="quiet">{words().body}</p>
      <Button onPress={() => setOpen(true)}>{words().button}</Button>
      <Show when={open()}>
        <ResetDialog onClose={() => setOpen(false)} />
      </Show>
    </Panel>
  );
}

function ResetDialog(props: { onClose: () => void }): JSX.Element {
  const words = () => t().sandbox.reset;
  const sender = createActionSender();
  const [consent, setConsent] = createSignal(false);
  function reset(): void {
    if (sender.isUnknown()) return void sender.retry();
    void sender.send({
      title: words().button,
      async send(idempotency) {
        await sendRequest(api.sandbox.reset.$post({ json: {}, ...idempotency }));
        return { tone: "good", text: words().done };
      },
      onDone: props.onClose,
    });
  }
  return (
    <Dialog title={words().button} locked={sender.isBusy()} onClose={props.onClose}>
      <p>{words().body}</p>
      <Checkbox checked={consent()} onChange={setConsent}>
        {words().consent}
      </Checkbox>
      <ActionFailure of={sender} hasRetry={false} />
      <div class="line dialog-actions">
        <Button refusal={sender.isBusy() ? t().common.busy : undefined} onPress={props.onClose}>
          {sender.isUnknown() ? t().common.close : t().common.cancel}
        </Button>
        <Button
          look="danger"
          busy={sender.isBusy()}
          refusal={consent() ? undefined : words().consent}
          onPress={reset}
        >
          {sender.isUnknown() ? t().common.retry : words().submit}
        </Button>
      </div>
    </Dialog>
  );
}
