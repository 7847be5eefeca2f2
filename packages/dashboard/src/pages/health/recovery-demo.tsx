import type { JSX } from "@solidjs/web";
import type { Card } from "@todoke/i18n/format/cards";
import type { Event, RecoveryStep, Sandbox } from "@todoke/operations/contract";
import { createSignal, onSettled, Show } from "solid-js";
import { api, sendRequest } from "../../api/client.ts";
import { boostPolling } from "../../api/live.ts";
import { ActionFailure } from "../../components/action-failure.tsx";
import { Button } from "../../components/button.tsx";
import { ProblemNote } from "../../components/loaded.tsx";
import { StatePill } from "../../components/states.tsx";
import { EventLink } from "../../components/values.tsx";
import { createActionSender, type IdempotencyHeader } from "../../state/action.ts";
import { hasRole, me, overview } from "../../state/session.ts";
import { moment, t } from "../../text/text.ts";

/** How long the pending event is shown before the clock moves. */
const READING_MILLISECONDS = 5_000;

const words = () => t().sandbox.recovery;

// Outside the component, so that a run continues while the user looks at the event's own page.
const [busy, setBusy] = createSignal(false);
const [steps, setSteps] = createSignal<readonly RecoveryStep[]>([]);

const hasSteps = (): boolean => busy() || steps()[0]?.event !== undefined;

/** Whether the card is about the notification that the demo has made stuck. */
export const isDemoCard = ({ cause: { code, severity } }: Card): boolean =>
  hasSteps() && severity === "info" && (code === "not_announcing" || code === "catching_up");

function showStep(step: RecoveryStep): void {
  setSteps((before) => [...before, step]);
  boostPolling();
}

/** A retry has the same key, so the API repeats no step that it has already taken. */
async function runDemo(idempotency: IdempotencyHeader): Promise<undefined> {
  setSteps([]);
  setBusy(true);
  try {
    const stuck = await sendRequest(api.sandbox.refuse.$post({ json: {}, ...idempotency }));
    showStep(stuck);
    if (stuck.event?.state === "pending") {
      await new Promise((resolve) => setTimeout(resolve, READING_MILLISECONDS));
      const json = { event_id: stuck.event.event_id };
      showStep(await sendRequest(api.sandbox.recover.$post({ json, ...idempotency })));
    }
  } finally {
    setBusy(false);
  }
}

/**
 * A demo of the recovery, only on the local system: SNS refuses one notification, and the real
 * sweeper sends it.
 *
 * @param props.isQuiet a problem needs action. The problem's button must be the only filled one, so
 * the demo's button is quiet.
 */
export function RecoveryDemo(props: { isQuiet: boolean }): JSX.Element {
  return (
    <Show when={me.data?.sandbox}>
      <Demo isQuiet={props.isQuiet} />
    </Show>
  );
}

function Demo(props: { isQuiet: boolean }): JSX.Element {
  const [sandbox, setSandbox] = createSignal<Sandbox>();
  const [error, setError] = createSignal<unknown>();
  const sender = createActionSender();
  onSettled(() => {
    if (hasRole("operator")) sendRequest(api.sandbox.$get()).then(setSandbox, setError);
    return () => busy() || setSteps([]);
  });
  const isEmpty = () => overview.data?.is_new !== false;
  // An app without demo events can only send one of its own again.
  const lacksEvent = () => overview.data?.is_new && sandbox()?.has_demo === false;
  const obstacle = () => steps().at(-1)?.obstacle;
  return (
    <Show when={!lacksEvent()}>
      <section
        class={["panel line recovery", { "recovery-quiet": props.isQuiet }]}
        aria-label={words().button}
      >
        <p>{sandbox()?.refuse_republishes ? words().republishes : words().what}</p>
        <Button
          small
          icon="play"
          look={props.isQuiet ? "quiet" : isEmpty() ? "plain" : "main"}
          needs="operator"
          busy={busy()}
          refusal={sender.isUnknown() ? t().actions.retryFirst : undefined}
          onPress={() => void sender.send({ title: words().button, send: runDemo })}
        >
          {words().button}
        </Button>
        <div role="status">
          <Show when={hasSteps()}>
            <Steps refused={steps()[0]?.event} swept={steps()[1]} />
          </Show>
          <Show when={obstacle()}>
            {(code) => (
              <p class="line caution">
                {words().obstacles[code()]}
                {/* The overview has a card for each of the other obstacles. */}
                <Show when={code() === "faults" || code() === "no_event"}>
                  <a href="/sandbox">{t().frame.places.sandbox}</a>
                </Show>
              </p>
            )}
          </Show>
        </div>
        <ActionFailure of={sender} />
        <Show when={error()}>
          <ProblemNote error={error()} />
        </Show>
      </section>
    </Show>
  );
}

/** The pattern in three steps. Below each is the inbox row, as the API read it at that step. */
function Steps(props: {
  refused: Event | undefined;
  swept: RecoveryStep | undefined;
}): JSX.Element {
  const isPending = () => props.refused?.state === "pending" || props.refused?.state === "stale";
  const sent = () => [props.refused, props.swept?.event].find((row) => row?.state === "sent");
  const whyUnsent = () => {
    if (busy()) return isPending() && words().moving;
    return props.swept && !props.swept.obstacle && words().notSent;
  };
  return (
    <ol class="recovery-steps">
      <Step name="refused" isDone={props.refused !== undefined}>
        <Show when={props.refused} fallback={t().common.busy}>
          {(row) => <EventLink id={row().event_id} />}
        </Show>
      </Step>
      <Step name="pending" isDone={isPending()}>
        <Show when={isPending() && props.refused}>{(row) => <Row event={row()} />}</Show>
      </Step>
      <Step name="swept" isDone={sent() !== undefined}>
        <Show when={sent()} fallback={whyUnsent()}>
          {(row) => <Row event={row()} />}
        </Show>
      </Step>
    </ol>
  );
}

function Step(props: {
  name: "refused" | "pending" | "swept";
  isDone: boolean;
  children: JSX.Element;
}): JSX.Element {
  return (
    <li class={{ done: props.isDone }}>
      <strong>{words().steps[props.name].title}</strong>
      <p>{words().steps[props.name].text}</p>
      <p class="line">{props.children}</p>
    </li>
  );
}

function Row(props: { event: Event }): JSX.Element {
  return (
    <>
      <StatePill state={props.event.state} />
      <strong>{formatTtl(props.event)}</strong>
      {formatSender(props.event)}
    </>
  );
}

const formatSender = ({ sent_by }: Event) =>
  sent_by && t().event.steps.sent(t().common.sentBy[sent_by]);

function formatTtl({ ttl, keep }: Event): string {
  if (ttl) return `TTL ${moment(ttl * 1_000)}`;
  return keep ? t().event.ttl.kept : words().noTtl;
}
