import { buildRetryingPath } from "@todoke/i18n/format/cards";
import {
  describeMissedCheck,
  explainMissedCheck,
  needsAction,
} from "@todoke/i18n/format/missed-check";
import type { Subscriber } from "@todoke/operations/contract";
import { createSignal, For, type JSX, Show } from "solid-js";
import { api, sendCountRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Fact, Finding } from "../../components/panel.tsx";
import { Pill, progressTones, toShownState } from "../../components/pill.tsx";
import { Moment } from "../../components/values.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { WithCode } from "../../rows/dead-letter-table.tsx";
import { followOverview, overview } from "../../state/session.ts";
import { format, number, relative, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";

const tones = { ...progressTones, unconfirmed: "warn", unmonitored: "idle" } as const;

/**
 * The state that the overview shows. Errors and undelivered notifications are shown as separate
 * labels beside it.
 */
const classifySubscriber = ({ state, progress }: Subscriber) =>
  state === "unconfirmed" ? state : progress ? toShownState(progress) : "unmonitored";

/**
 * The sort order: subscribers with a problem come first. Idle and flowing have the same rank, so
 * that healthy subscribers keep their order. The rank is the index of the first condition that is
 * true.
 */
function rankSubscriber(subscriber: Subscriber): number {
  const standing = classifySubscriber(subscriber);
  return [
    standing === "stalled",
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
            <ul class="panel findings" aria-label={words().title}>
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
      standing={{ ...t().pipeline.states, ...words().states }[classifySubscriber(subscriber())]}
      title={
        <>
          {subscriber().name}{" "}
          <Show when={subscriber().failing}>
            <Pill tone="warn">{t().pipeline.marks.errors}</Pill>
          </Show>{" "}
          <Show when={subscriber().undelivered > 0}>
            <Pill tone="warn">{t().pipeline.marks.undelivered}</Pill>
          </Show>
        </>
      }
      action={
        // Only subscribers that were created with `subscribe` have `progress`.
        <Show when={subscriber().progress || subscriber().undelivered > 0}>
          <Button icon="send" needs="operator" onPress={props.onSendAgain}>
            {t().sendAgain.open}
          </Button>
        </Show>
      }
    >
      <dl class="line evidence">
        <Show when={subscriber().progress?.since}>
          {(since) => (
            <Fact name={words().since}>
              <Moment at={since()} />
            </Fact>
          )}
        </Show>
        <Show when={subscriber().waiting !== undefined}>
          <Fact name={words().waiting}>{number(subscriber().waiting ?? 0)}</Fact>
        </Show>
        <Show when={subscriber().progress?.oldest_at ?? subscriber().oldest_at}>
          {(at) => (
            <Fact name={words().oldest}>
              <Moment at={at()} as="age" />
            </Fact>
          )}
        </Show>
        <Show when={subscriber().progress?.retrying}>
          {(count) => (
            <Fact name={t().overview.retrying}>
              <a href={buildRetryingPath(subscriber().name)}>{number(count())}</a>
            </Fact>
          )}
        </Show>
        <Rate name={words().arriving} perMinute={subscriber().progress?.arriving_per_minute} />
        <Rate name={words().finished} perMinute={subscriber().progress?.finished_per_minute} />
        <Rate
          name={t().pipeline.givenUpTitle}
          perMinute={subscriber().progress?.given_up_per_minute}
        />
        <Show when={subscriber().undelivered}>
          <Fact name={words().states.undelivered}>
            <a
              href={`/dead-letters?kind=undelivered&subscriber=${encodeURIComponent(subscriber().name)}`}
            >
              {number(subscriber().undelivered)}
            </a>
          </Fact>
        </Show>
      </dl>
      <Show when={subscriber().types}>
        {(types) => <p class="quiet small">{words().onlyTypes(types().join(", "))}</p>}
      </Show>
      <For each={subscriber().notes}>
        {({ kind, event_type }) => <p class="quiet small">{words().notes[kind](event_type)}</p>}
      </For>
      <Show when={advice()}>{(text) => <p>{text()}</p>}</Show>
      <Show when={subscriber().failing}>
        {(failing) => (
          <p>
            {words().failures(number(failing().failures), relative(failing().failed_at))}
            <code class="cause-error">{failing().error}</code>
          </p>
        )}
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

function Rate(props: { name: string; perMinute: number | undefined }): JSX.Element {
  return (
    <Show when={props.perMinute !== undefined}>
      <Fact name={props.name}>{t().subscribers.perMinute(number(props.perMinute ?? 0))}</Fact>
    </Show>
  );
}
