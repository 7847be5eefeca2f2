import { retryingPath } from "@todoke/i18n/format/cards";
import { describeCheck, explainCheck, needsAction } from "@todoke/i18n/format/missed-check";
import type { Subscriber } from "@todoke/operations/contract";
import { createSignal, For, type JSX, Show } from "solid-js";
import { api, askCount, until } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Button } from "../../components/button.tsx";
import { ExportButton } from "../../components/export.tsx";
import { Empty, Loaded } from "../../components/loaded.tsx";
import { Fact, Finding } from "../../components/panel.tsx";
import { Pill, progressTones, shownState } from "../../components/pill.tsx";
import { Moment } from "../../components/values.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { WithCode } from "../../rows/dead-letter-table.tsx";
import { followOverview, overview } from "../../state/session.ts";
import { format, number, relative, t } from "../../text/text.ts";
import { JobsUnderWay } from "../activity/jobs.tsx";
import { SendAgainDialog } from "../activity/send-again.tsx";

const tones = { ...progressTones, unconfirmed: "warn", unmonitored: "idle" } as const;

/** The state that the overview shows. Errors and undelivered notifications are marks beside it. */
const standingOf = ({ state, progress }: Subscriber) =>
  state === "unconfirmed" ? state : progress ? shownState(progress) : "unmonitored";

/** Those with a problem come first. Idle and flowing have one rank, so that healthy ones keep their order. */
function rankOf(one: Subscriber): number {
  const standing = standingOf(one);
  return [
    standing === "stalled",
    one.state === "failing",
    standing === "givingUp",
    standing === "behind",
    one.undelivered > 0,
    standing === "unconfirmed",
    standing === "unknown",
    standing !== "unmonitored",
    true,
  ].indexOf(true);
}

const load = (signal: AbortSignal) => askCount(api.subscribers.$get({}, until(signal)));

export function SubscribersPage(): JSX.Element {
  followOverview();
  const subscribers = createPolled("subscribers", load);
  const [sendingTo, setSendingTo] = createSignal<Subscriber>();
  const words = () => t().subscribers;
  // These are not subscriptions of the topic any more, so the list does not have them.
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
              items: (await load(signal)).items.map((one) => ({
                ...one,
                ...one.failing,
                check: one.check?.state,
                checked_to: one.check?.checked_to,
                progress: one.progress?.giving_up ? "giving_up" : one.progress?.state,
              })),
            })}
          />
        }
      />
      <JobsUnderWay about="subscriber" />
      <Loaded of={subscribers}>
        {(known) => (
          <Show
            when={known().total > 0 || missing()?.length}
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
              <For each={known().items.toSorted((a, b) => rankOf(a) - rankOf(b))}>
                {(one) => (
                  <SubscriberItem subscriber={one} onSendAgain={() => setSendingTo({ ...one })} />
                )}
              </For>
            </ul>
            <p class="quiet small">
              {t().common.total(number(known().total))} · {t().overview.delays}{" "}
              {explainCheck(format)}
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
  const one = () => props.subscriber;
  function advice(): string | undefined {
    const byStanding: Readonly<Record<string, string>> = {
      stalled: words().stalled,
      unknown: one().progress?.waiting ? t().overview.state.silent(one().name) : words().noFigures,
      unmonitored: one().state === "unknown" ? words().noQueue : words().notOwn,
      unconfirmed: t().system.of.subscriptions.remedy,
    };
    return byStanding[standingOf(one())];
  }
  return (
    <Finding
      tone={tones[standingOf(one())]}
      standing={{ ...t().pipeline.states, ...words().states }[standingOf(one())]}
      title={
        <>
          {one().name}{" "}
          <Show when={one().failing}>
            <Pill tone="warn">{t().pipeline.marks.errors}</Pill>
          </Show>{" "}
          <Show when={one().undelivered > 0}>
            <Pill tone="warn">{t().pipeline.marks.undelivered}</Pill>
          </Show>
        </>
      }
      action={
        // Only those that `subscribe` has made have a progress.
        <Show when={one().progress || one().undelivered > 0}>
          <Button icon="send" needs="operator" onPress={props.onSendAgain}>
            {t().sendAgain.open}
          </Button>
        </Show>
      }
    >
      <dl class="line evidence">
        <Show when={one().progress?.since}>
          {(since) => (
            <Fact name={words().since}>
              <Moment at={since()} />
            </Fact>
          )}
        </Show>
        <Show when={one().waiting !== undefined}>
          <Fact name={words().waiting}>{number(one().waiting ?? 0)}</Fact>
        </Show>
        <Show when={one().progress?.oldest_at ?? one().oldest_at}>
          {(at) => (
            <Fact name={words().oldest}>
              <Moment at={at()} as="age" />
            </Fact>
          )}
        </Show>
        <Show when={one().progress?.retrying}>
          {(count) => (
            <Fact name={t().overview.retrying}>
              <a href={retryingPath(one().name)}>{number(count())}</a>
            </Fact>
          )}
        </Show>
        <Rate name={words().arriving} perMinute={one().progress?.arriving_per_minute} />
        <Rate name={words().finished} perMinute={one().progress?.finished_per_minute} />
        <Rate name={t().pipeline.givenUpTitle} perMinute={one().progress?.given_up_per_minute} />
        <Show when={one().undelivered}>
          <Fact name={words().states.undelivered}>
            <a href={`/dead-letters?kind=undelivered&subscriber=${encodeURIComponent(one().name)}`}>
              {number(one().undelivered)}
            </a>
          </Fact>
        </Show>
      </dl>
      <Show when={one().types}>
        {(types) => <p class="quiet small">{words().onlyTypes(types().join(", "))}</p>}
      </Show>
      <For each={one().notes}>
        {({ kind, event_type }) => <p class="quiet small">{words().notes[kind](event_type)}</p>}
      </For>
      <Show when={advice()}>{(text) => <p>{text()}</p>}</Show>
      <Show when={one().failing}>
        {(failing) => (
          <p>
            {words().failures(number(failing().failures), relative(failing().failed_at))}
            <code class="cause-error">{failing().error}</code>
          </p>
        )}
      </Show>
      <Show when={one().check}>
        {(check) => (
          <p class={needsAction(check()) ? "caution" : "quiet small"}>
            <WithCode text={describeCheck(check(), format)} />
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
