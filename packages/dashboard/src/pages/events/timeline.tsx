import type { Delivery, EventDetail, RetryingEvent, Step } from "@todoke/operations/contract";
import { createMemo, For, type JSX, on, Show } from "solid-js";
import { api, now, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { Icon, type IconName } from "../../components/icon.tsx";
import { ProblemNote } from "../../components/loaded.tsx";
import { Moment } from "../../components/values.tsx";
import { deadLetterPath } from "../../rows/dead-letter-table.tsx";
import { hasRole } from "../../state/session.ts";
import { number, t } from "../../text/text.ts";
import { JobLink } from "../activity/jobs.tsx";
import { describeDelivery, isSkipped } from "./delivery.ts";
import { describeLoss } from "./lost-work.tsx";
import { mergeTimeline } from "./timeline-order.ts";

/** One event from the event queue to each subscriber, and then its expiry. */
export function Timeline(props: {
  detail: EventDetail;
  retries: readonly RetryingEvent[];
  deliveries: PolledDeliveries | undefined;
  onRunAgain: (subscriber: string) => void;
}): JSX.Element {
  const steps = () => props.detail.timeline;
  /** `todoke mark-applied` has stored the receipt, so the event never had an inbox row. */
  const isMarked = () => props.detail.receipt?.marked;
  const deliveries = () => props.deliveries?.data?.items ?? [];
  /**
   * The subscribers that do not handle this event's type, for this reason. They get a line below
   * the timeline.
   */
  const listSkipping = (reason: Delivery["reason"]) =>
    deliveries()
      .filter((delivery) => delivery.reason === reason && isSkipped(delivery, props.retries))
      .map(({ subscriber }) => subscriber);
  const mayRunAgain = () =>
    hasRole("admin") && props.detail.event?.state === "sent" && !props.detail.event.erased_at;
  const entries = () =>
    mergeTimeline(
      steps().filter(({ kind }) => kind !== "expires"),
      deliveries().filter((delivery) => !isSkipped(delivery, props.retries)),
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
              <StepItem step={entry} detail={props.detail} />
            ) : (
              <Item
                icon="subscribers"
                {...describeDelivery(entry, props.retries, steps())}
                {...(entry.state === "handled" && describeLoss(props.detail, entry.subscriber))}
              >
                <Show when={mayRunAgain() && entry.used_step === "none"}>
                  <Button
                    small
                    look="caution"
                    needs="admin"
                    onPress={() => props.onRunAgain(entry.subscriber)}
                  >
                    {t().runAgain.open}
                  </Button>
                </Show>
                <Show when={entry.message_id}>
                  {(id) => (
                    <a class="small" href={deadLetterPath(id())}>
                      {t().event.openUndelivered}
                    </a>
                  )}
                </Show>
              </Item>
            )
          }
        </For>
        <Show when={props.deliveries?.data?.items.length === 0}>
          <Item icon="subscribers" tone="idle" title={t().event.noSubscribers} />
        </Show>
        <Show when={props.deliveries?.error}>
          <Item icon="subscribers" tone="warn" title={t().frame.places.subscribers}>
            <ProblemNote
              error={props.deliveries?.error}
              onRetry={() => void props.deliveries?.ask()}
            />
          </Item>
        </Show>
        <Show when={steps().find(({ kind }) => kind === "expires")}>
          {(step) => <StepItem step={step()} detail={props.detail} />}
        </Show>
      </ol>
      <Show when={mayRunAgain()}>
        <WhyNoRerun deliveries={deliveries()} />
      </Show>
      <For each={["no_handler", "not_in_types"] as const}>
        {(reason) => (
          <Show when={listSkipping(reason).length > 0}>
            <p class="small quiet">
              {t().event.skipping(listSkipping(reason).join(", "), t().event.skipReasons[reason])}
            </p>
          </Show>
        )}
      </For>
    </>
  );
}

/**
 * By `used_step`, the text that says why a handler cannot be repeated: it has called `once` or
 * `remember`, or that is unknown.
 */
const SKIPS = { once: "used_once", remember: "used_remember", unknown: "steps_unknown" } as const;

/**
 * Says why Repeat handler is not offered. It is one folded line for all subscribers, because most
 * handlers of a healthy app call `once`.
 */
function WhyNoRerun(props: { deliveries: readonly Delivery[] }): JSX.Element {
  const words = () => t().runAgain;
  const refused = () =>
    props.deliveries.flatMap(({ subscriber, used_step = "none" }) =>
      used_step === "none" ? [] : { subscriber, why: words().skips[SKIPS[used_step]] },
    );
  return (
    <Show when={refused().length > 0}>
      <details class="small quiet why-no-rerun">
        <summary>
          {words().whyNot(
            refused()
              .map((refusal) => refusal.subscriber)
              .join(t().jobs.list),
          )}
        </summary>
        <For each={refused()}>
          {({ subscriber, why }) => (
            <p>
              {subscriber}: {why}
            </p>
          )}
        </For>
        <p>{words().wrongRows}</p>
      </details>
    </Show>
  );
}

type PolledDeliveries = ReturnType<typeof pollDeliveries>;

/**
 * Polls the deliveries of an event after it was sent. This is a separate request, so that the rest
 * of the page works while SNS is unavailable.
 */
export function createDeliveries(detail: () => EventDetail | undefined) {
  const sentId = createMemo(() => {
    const { event_id, event, timeline, receipt } = detail() ?? {};
    // Without `event`, the inbox row is gone, and the event counts as sent. But if
    // `todoke mark-applied` has stored the receipt, Todoke has never published it.
    const wasSent = event ? timeline?.some(({ kind }) => kind === "sent") : !receipt?.marked;
    return wasSent ? event_id : undefined;
  });
  return createMemo(on(sentId, (id) => (id ? pollDeliveries(id) : undefined)));
}

function pollDeliveries(eventId: string) {
  const param = { event_id: encodeURIComponent(eventId) };
  return createPolled(undefined, (signal) =>
    sendRequest(api.events[":event_id"].deliveries.$get({ param }, withAbortSignal(signal))),
  );
}

interface StepView {
  readonly icon: IconName;
  readonly tone: "idle" | "good" | "warn" | "bad" | "accent";
  readonly title: string;
  readonly note?: string | undefined;
}

function describeStep(step: Step, isInFuture: boolean): StepView {
  const words = t().event.steps;
  const buildView = (
    icon: IconName,
    tone: StepView["tone"],
    title: string,
    ...notes: unknown[]
  ) => ({
    icon,
    tone,
    title,
    note: notes.filter(Boolean).join(" · "),
  });
  switch (step.kind) {
    case "received": {
      const { envelope, receive_count: times = 1 } = step;
      const receives = times > 1 && words.receives(number(times));
      return buildView(
        "letters",
        "idle",
        words.received,
        envelope !== "plain" && envelope,
        receives,
      );
    }
    case "recorded":
      return buildView("check", "good", words.recorded);
    case "sent": {
      const title = words.sent(step.sent_by && t().common.sentBy[step.sent_by]);
      return buildView("send", "good", title, words.attempts(step.attempts ?? 1));
    }
    case "no_notification":
      return buildView("check", "good", t().common.states.no_notification, words.final);
    case "parked":
      return buildView("pause", "bad", words.stopped, words.attempts(step.attempts ?? 0));
    case "due": {
      const note = step.attempts && words.attempts(step.attempts);
      return buildView(
        "clock",
        isInFuture ? "idle" : "warn",
        isInFuture ? words.due : words.wasDue,
        note,
      );
    }
    case "action": {
      const to = step.subscriber && t().sendAgain.to(step.subscriber);
      const by = step.reason ? `${step.actor}: ${step.reason}` : step.actor;
      return buildView("person", "accent", t().activity.actionOf(step.action), to, by);
    }
    case "expires":
      return buildView("clock", "idle", isInFuture ? words.expires : words.expired);
  }
}

/**
 * A step of the event itself. `describeLoss` makes it a warning if a problem of lost work covers
 * the event.
 */
function StepItem(props: { step: Step; detail: EventDetail }): JSX.Element {
  const isInFuture = () =>
    ["due", "expires"].includes(props.step.kind) && Date.parse(props.step.at ?? "") > now();
  const error = () => ("last_error" in props.step ? props.step.last_error : undefined);
  const job = () => (props.step.kind === "action" ? props.step.job_id : undefined);
  return (
    <Item
      {...describeStep(props.step, isInFuture())}
      at={props.step.at}
      ahead={isInFuture()}
      error={error()}
      {...(props.step.kind === "recorded" && describeLoss(props.detail, undefined))}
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
