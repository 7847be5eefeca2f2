import type { JSX } from "@solidjs/web";
import { buildRetryingPath } from "@todoke/i18n/format/cards";
import {
  describeMissedCheck,
  explainMissedCheck,
  needsAction,
} from "@todoke/i18n/format/missed-check";
import type { Subscriber } from "@todoke/operations/contract";
import { createSignal, For, Show } from "solid-js";
import { api, sendCountRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Figure, Finding } from "../../components/panel.tsx";
import { Pill, progressTones, type Tone } from "../../components/pill.tsx";
import { formatCountName, StatePill, stateTones } from "../../components/states.tsx";
import { Moment, WithCode } from "../../components/values.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { judgeSubscriber, markLooks } from "../../rows/health.ts";
import { followOverview, overview } from "../../state/session.ts";
import { format, number, relative, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";

const tones = { ...progressTones, unconfirmed: "warn" } as const;

/**
 * The state that the overview shows. Errors and undelivered notifications are shown as separate
 * labels beside it.
 */
const classifySubscriber = (subscriber: Subscriber) =>
  subscriber.state === "unconfirmed"
    ? "unconfirmed"
    : judgeSubscriber(subscriber, overview.data).state;

/** The label Errors has the colour that it has on the overview. */
function chooseErrorTone(subscriber: Subscriber): Tone {
  const { mark } = judgeSubscriber(subscriber, overview.data);
  return markLooks[mark?.severity ?? "warning"].tone;
}

/**
 * The sort order: subscribers with a problem come first. Idle and flowing have the same rank, so
 * that healthy subscribers keep their order.
 */
function rankSubscriber(subscriber: Subscriber): number {
  const standing = classifySubscriber(subscriber);
  return [
    standing === "stalled",
    standing === "critical",
    subscriber.state === "failing",
    standing === "givingUp",
    standing === "behind",
    subscriber.undelivered > 0,
    standing === "unconfirmed",
    standing === "unknown",
    standing !== "unmonitored",
    true,
  ].indexOf(true);
}

const fetchSubscribers = (signal: AbortSignal) =>
  sendCountRequest(api.subscribers.$get({}, withAbortSignal(signal)));

export function SubscribersPage(): JSX.Element {
  followOverview();
  const subscribers = createPolled("subscribers", fetchSubscribers);
  const [sendingTo, setSendingTo] = createSignal<Subscriber>();
  const words = () => t().subscribers;
  // A missing subscriber is no longer a subscription of the topic, so the list does not have it.
  const missing = () => overview.data?.causes.filter(({ code }) => code === "subscriber_missing");
  return (
    <>
      <PageHead
        title={words().title}
        actions={
          <ExportButton
            name="subscribers"
            columns={[
              "name",
              "protocol",
              "state",
              "progress",
              "waiting",
              "oldest_at",
              "failures",
              "error",
              "undelivered",
              "check",
              "checked_to",
            ]}
            load={async (_, signal) => ({
              items: (await fetchSubscribers(signal)).items.map((subscriber) => ({
                ...subscriber,
                ...subscriber.failing,
                check: subscriber.check?.state,
                checked_to: subscriber.check?.checked_to,
                progress: subscriber.progress?.giving_up ? "giving_up" : subscriber.progress?.state,
              })),
            })}
          />
        }
      />
      <JobsUnderWay about="subscriber" />
      <Loaded of={subscribers}>
        {(page) => (
          <Show
            when={page().total > 0 || missing()?.length}
            fallback={<Empty kind="nothing" title={words().none} />}
          >
            <ul class="findings subscribers" aria-label={words().title}>
              <For each={missing()}>
                {(cause) => (
                  <Finding
                    tone="bad"
                    standing={t().pipeline.states.missing}
                    title={cause.subscriber}
                  >
                    <p>{words().missing}</p>
                  </Finding>
                )}
              </For>
              <For each={page().items.toSorted((a, b) => rankSubscriber(a) - rankSubscriber(b))}>
                {(subscriber) => (
                  <SubscriberItem
                    subscriber={subscriber}
                    onSendAgain={() => setSendingTo({ ...subscriber })}
                  />
                )}
              </For>
            </ul>
            <p class="quiet small">
              {t().common.total(number(page().total))} · {t().overview.delays}{" "}
              {explainMissedCheck(format)}
            </p>
          </Show>
        )}
      </Loaded>
      <Show when={sendingTo()} keyed>
        {({ name, progress, undelivered }) => (
          <SendAgainDialog
            subscriber={progress && name}
            letters={undelivered > 0 ? { subscriber: name } : undefined}
            total={{ count: undelivered, read_at: subscribers.data?.read_at }}
            onClose={() => setSendingTo(undefined)}
          />
        )}
      </Show>
    </>
  );
}

function SubscriberItem(props: { subscriber: Subscriber; onSendAgain: () => void }): JSX.Element {
  const words = () => t().subscribers;
  const subscriber = () => props.subscriber;
  function advice(): string | undefined {
    const byStanding: Readonly<Record<string, string>> = {
      stalled: words().stalled,
      unknown: subscriber().progress?.waiting
        ? t().overview.state.silent(subscriber().name)
        : words().noFigures,
      unmonitored: subscriber().state === "unknown" ? words().noQueue : words().notOwn,
      unconfirmed: t().system.of.subscriptions.remedy,
    };
    return byStanding[classifySubscriber(subscriber())];
  }
  return (
    <Finding
      tone={tones[classifySubscriber(subscriber())]}
      standing={
        { ...t().pipeline.states, unconfirmed: words().unconfirmed }[
          classifySubscriber(subscriber())
        ]
      }
      title={
        <>
          {subscriber().name}{" "}
          <Show when={subscriber().failing}>
            <Pill tone={chooseErrorTone(subscriber())}>{t().pipeline.marks.errors}</Pill>
          </Show>{" "}
          <Show when={subscriber().undelivered > 0}>
            <StatePill state="undelivered" />
          </Show>
        </>
      }
      action={
        <Show when={subscriber().progress || subscriber().undelivered > 0}>
          <Button icon="send" needs="operator" onPress={props.onSendAgain}>
            {t().sendAgain.open}
          </Button>
        </Show>
      }
    >
      <Show when={subscriber().progress?.since}>
        {(since) => (
          <p class="subscriber-since">
            {words().since} <Moment at={since()} />
          </p>
        )}
      </Show>
      <SubscriberFigures subscriber={subscriber()} />
      <Show when={advice()}>{(text) => <p class="subscriber-advice">{text()}</p>}</Show>
      <Show when={subscriber().failing}>
        {(failing) => (
          <div>
            <p>{words().failures(number(failing().failures), relative(failing().failed_at))}</p>
            <p class="error">{failing().error}</p>
          </div>
        )}
      </Show>
      <For each={subscriber().notes}>
        {(note) => <p class="quiet small">{words().notes[note.kind](note.event_type)}</p>}
      </For>
      <Show when={subscriber().types}>
        {(types) => <p class="quiet small">{words().onlyTypes(types().join(", "))}</p>}
      </Show>
      <Show when={subscriber().check}>
        {(check) => (
          <p class={needsAction(check()) ? "caution" : "quiet small"}>
            <WithCode text={describeMissedCheck(check(), format)} />
          </p>
        )}
      </Show>
    </Finding>
  );
}

/** Every subscriber has the same figures in the same places, so that they can be compared. */
function SubscriberFigures(props: { subscriber: Subscriber }): JSX.Element {
  const words = () => t().subscribers;
  const progress = () => props.subscriber.progress;
  const oldestAt = () => progress()?.oldest_at ?? props.subscriber.oldest_at;
  // A subscriber that was not created with `subscribe` does not report what it has given up, so its
  // count of 0 proves nothing.
  const undelivered = () => props.subscriber.undelivered || (progress() && 0);
  // The API leaves out a rate of 0.
  const givenUp = () =>
    progress()?.finished_per_minute === undefined
      ? undefined
      : (progress()?.given_up_per_minute ?? 0);
  const undeliveredPath = () =>
    `/dead-letters?kind=undelivered&subscriber=${encodeURIComponent(props.subscriber.name)}`;
  return (
    <Show
      when={props.subscriber.waiting !== undefined || oldestAt() || undelivered() !== undefined}
    >
      <dl class="subscriber-figures">
        <Count name={words().waiting} value={props.subscriber.waiting} />
        <Figure name={words().oldest}>
          <Moment at={oldestAt()} as="age" />
        </Figure>
        <Count
          name={formatCountName("retrying")}
          tone={stateTones.retrying}
          value={progress()?.retrying}
          href={buildRetryingPath(props.subscriber.name)}
        />
        <Count
          name={formatCountName("undelivered")}
          tone={stateTones.undelivered}
          value={undelivered()}
          href={undeliveredPath()}
        />
        <Count name={words().arriving} value={progress()?.arriving_per_minute} isRate />
        <Count name={words().finished} value={progress()?.finished_per_minute} isRate />
        <Count name={t().pipeline.givenUpTitle} value={givenUp()} isRate />
      </dl>
    </Show>
  );
}

/** A count that the API does not give is a dash, never 0. Only a count above 0 links to its list. */
function Count(props: {
  name: string;
  value: number | undefined;
  tone?: Tone;
  href?: string;
  isRate?: boolean;
}): JSX.Element {
  const text = () => {
    if (props.value === undefined) return t().common.none;
    return props.isRate ? t().subscribers.perMinute(number(props.value)) : number(props.value);
  };
  return (
    <Figure name={props.name} href={props.value ? props.href : undefined}>
      <span class={props.value ? `count-value tone-${props.tone ?? "plain"}` : "quiet"}>
        {text()}
      </span>
    </Figure>
  );
}
