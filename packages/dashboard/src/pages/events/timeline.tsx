import type { Delivery, EventDetail, RetryingEvent, Step } from "@todoke/api/contract";
import { createMemo, For, type JSX, on, Show } from "solid-js";
import { api, ask, now, until } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Icon, type IconName } from "../../elements/icon.tsx";
import { ProblemNote } from "../../elements/loaded.tsx";
import { Moment } from "../../elements/values.tsx";
import { deadLetterPath } from "../../rows/dead-letter-table.tsx";
import { number, t } from "../../text/text.ts";
import { JobLink } from "../activity/jobs.tsx";
import { describeDelivery, isSkipped } from "./delivery.ts";
import { inTimeOrder } from "./timeline-order.ts";

/** One event from the event queue to each subscriber, and then its expiry. */
export function Timeline(props: {
  detail: EventDetail;
  retries: readonly RetryingEvent[];
}): JSX.Element {
  const steps = () => props.detail.timeline;
  const isMarked = () => props.detail.receipt?.marked;
  const sentId = createMemo(() => {
    const wasSent = props.detail.event ? steps().some(({ kind }) => kind === "sent") : !isMarked();
    return wasSent ? props.detail.event_id : undefined;
  });
  // A request of its own, so that the rest of the page works while SNS is unavailable.
  const deliveries = createMemo(on(sentId, (id) => (id ? pollDeliveries(id) : undefined)));
  const skipping = (reason: Delivery["reason"]) =>
    (deliveries()?.data?.items ?? [])
      .filter((one) => one.reason === reason && isSkipped(one, props.retries))
      .map(({ subscriber }) => subscriber);
  const entries = () =>
    inTimeOrder(
      steps().filter(({ kind }) => kind !== "expires"),
      deliveries()?.data?.items.filter((one) => !isSkipped(one, props.retries)) ?? [],
    );
  return (
    <>
      <ol class="timeline">
        <Show when={isMarked()}>
          <Item
            icon="check"
            tone="good"
            title={t().event.marked}
            at={props.detail.receipt?.recorded_at}
          />
        </Show>
        <For each={entries()}>
          {(entry) =>
            "kind" in entry ? (
              <StepItem step={entry} />
            ) : (
              <DeliveryItem delivery={entry} retries={props.retries} />
            )
          }
        </For>
        <Show when={deliveries()}>{(polled) => <MissingDeliveries polled={polled()} />}</Show>
        <Show when={steps().find(({ kind }) => kind === "expires")}>
          {(step) => <StepItem step={step()} />}
        </Show>
      </ol>
      <For each={["no_handler", "not_in_types"] as const}>
        {(reason) => (
          <Show when={skipping(reason).length > 0}>
            <p class="small quiet">
              {t().event.skipping(skipping(reason).join(", "), t().event.skipReasons[reason])}
            </p>
          </Show>
        )}
      </For>
    </>
  );
}

function pollDeliveries(eventId: string) {
  const param = { event_id: encodeURIComponent(eventId) };
  return createPolled(`deliveries ${eventId}`, (signal) =>
    ask(api.events[":event_id"].deliveries.$get({ param }, until(signal))),
  );
}

function DeliveryItem(props: {
  delivery: Delivery;
  retries: readonly RetryingEvent[];
}): JSX.Element {
  return (
    <Item icon="subscribers" {...describeDelivery(props.delivery, props.retries)}>
      <Show when={props.delivery.message_id}>
        {(id) => (
          <a class="small" href={deadLetterPath(id())}>
            {t().event.openUndelivered}
          </a>
        )}
      </Show>
    </Item>
  );
}

/** Says that there are no subscribers, or that their states cannot be read. */
function MissingDeliveries(props: { polled: ReturnType<typeof pollDeliveries> }): JSX.Element {
  return (
    <>
      <Show when={props.polled.data?.items.length === 0}>
        <Item icon="subscribers" tone="idle" title={t().event.noSubscribers} />
      </Show>
      <Show when={props.polled.error}>
        <Item icon="subscribers" tone="warn" title={t().frame.places.subscribers}>
          <ProblemNote error={props.polled.error} onRetry={() => void props.polled.ask()} />
        </Item>
      </Show>
    </>
  );
}

interface StepView {
  readonly icon: IconName;
  readonly tone: "idle" | "good" | "warn" | "bad" | "accent";
  readonly title: string;
  readonly note?: string | undefined;
}

function describeStep(step: Step, isAhead: boolean): StepView {
  const words = t().event.steps;
  switch (step.kind) {
    case "received": {
      const times = step.receive_count ?? 1;
      const note = [
        step.envelope !== "plain" && step.envelope,
        times > 1 && words.receives(number(times)),
      ];
      return {
        icon: "letters",
        tone: "idle",
        title: words.received,
        note: note.filter(Boolean).join(" · "),
      };
    }
    case "recorded":
      return { icon: "check", tone: "good", title: words.recorded };
    case "sent": {
      const title = words.sent(step.sent_by && t().common.sentBy[step.sent_by]);
      return { icon: "send", tone: "good", title, note: words.attempts(step.attempts ?? 1) };
    }
    case "no_notification":
      return {
        icon: "check",
        tone: "good",
        title: t().common.states.no_notification,
        note: words.final,
      };
    case "parked":
      return {
        icon: "pause",
        tone: "bad",
        title: words.stopped,
        note: words.attempts(step.attempts ?? 0),
      };
    case "due": {
      const note = step.attempts ? words.attempts(step.attempts) : undefined;
      return isAhead
        ? { icon: "clock", tone: "idle", title: words.due, note }
        : { icon: "clock", tone: "warn", title: words.wasDue, note };
    }
    case "action": {
      const by = step.reason ? `${step.actor}: ${step.reason}` : step.actor;
      const note = step.subscriber ? `${t().replay.to(step.subscriber)} · ${by}` : by;
      return { icon: "person", tone: "accent", title: t().activity.actionOf(step.action), note };
    }
    case "expires":
      return { icon: "clock", tone: "idle", title: isAhead ? words.expires : words.expired };
  }
}

function StepItem(props: { step: Step }): JSX.Element {
  const isAhead = () =>
    ["due", "expires"].includes(props.step.kind) && Date.parse(props.step.at ?? "") > now();
  const error = () => ("last_error" in props.step ? props.step.last_error : undefined);
  const job = () => (props.step.kind === "action" ? props.step.job_id : undefined);
  return (
    <Item
      {...describeStep(props.step, isAhead())}
      at={props.step.at}
      ahead={isAhead()}
      error={error()}
    >
      <Show when={job()}>{(id) => <JobLink id={id()}>{t().event.steps.ofMany}</JobLink>}</Show>
    </Item>
  );
}

function Item(
  props: StepView & {
    at?: string | undefined;
    ahead?: boolean;
    error?: string | undefined;
    children?: JSX.Element;
  },
): JSX.Element {
  return (
    <li class={`step tone-${props.tone}`} classList={{ ahead: props.ahead }}>
      <span class="step-mark">
        <Icon name={props.icon} size={14} />
      </span>
      <div>
        <p>
          <strong>{props.title}</strong>
        </p>
        <Show when={props.note}>
          <p class="small quiet">{props.note}</p>
        </Show>
        {props.children}
        <Show when={props.error}>{(text) => <p class="error">{text()}</p>}</Show>
      </div>
      <Show when={props.at}>
        {(at) => (
          <div class="step-time">
            <Moment at={at()} />
            <span class="quiet small">
              <Moment at={at()} as="relative" />
            </span>
          </div>
        )}
      </Show>
    </li>
  );
}
