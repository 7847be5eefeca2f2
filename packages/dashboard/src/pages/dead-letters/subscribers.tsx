import type { DeadLetterGroup, Subscriber } from "@todoke/api/contract";
import { For, type JSX, Show } from "solid-js";
import { api, ask, until } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { ExportButton } from "../../elements/export.tsx";
import { Empty, Loaded } from "../../elements/loaded.tsx";
import { Fact, Finding } from "../../elements/panel.tsx";
import type { Tone } from "../../elements/pill.tsx";
import { Moment } from "../../elements/values.tsx";
import { PageHead } from "../../frame/page-head.tsx";
import { reasonTitle } from "../../rows/dead-letter-table.tsx";
import { number, relative, t } from "../../text/text.ts";
import { ResendButton } from "./actions.tsx";

/** In the order of the list. */
const tones: Readonly<Record<Subscriber["state"], Tone>> = {
  failing: "bad",
  undelivered: "warn",
  behind: "warn",
  unconfirmed: "warn",
  ok: "good",
  unknown: "idle",
};
const rankOf = ({ state }: Subscriber): number => Object.keys(tones).indexOf(state);

const load = (signal: AbortSignal) => ask(api.subscribers.$get({}, until(signal)));

export function SubscribersPage(): JSX.Element {
  const subscribers = createPolled("subscribers", load);
  const words = () => t().subscribers;
  return (
    <>
      <PageHead
        title={words().title}
        actions={
          <>
            <a class="button button-plain" href="/dead-letters?kind=undelivered">
              {words().allUndelivered}
            </a>
            <ExportButton
              name="subscribers"
              columns={[
                "name",
                "protocol",
                "state",
                "waiting",
                "oldest_at",
                "failures",
                "error",
                "undelivered",
              ]}
              load={async (_, signal) => ({
                items: (await load(signal)).items.map((one) => ({ ...one, ...one.failing })),
              })}
            />
          </>
        }
      />
      <Loaded of={subscribers}>
        {(known) => (
          <Show when={known().total > 0} fallback={<Empty kind="nothing" title={words().none} />}>
            <ul class="panel findings" aria-label={words().title}>
              <For each={known().items.toSorted((a, b) => rankOf(a) - rankOf(b))}>
                {(one) => <SubscriberItem subscriber={one} />}
              </For>
            </ul>
            <p class="quiet small">
              {t().common.total(number(known().total))} · {t().overview.delays}
            </p>
          </Show>
        )}
      </Loaded>
    </>
  );
}

function SubscriberItem(props: { subscriber: Subscriber }): JSX.Element {
  const words = () => t().subscribers;
  const one = () => props.subscriber;
  return (
    <Finding
      tone={tones[one().state]}
      standing={words().states[one().state]}
      title={one().name}
      action={
        <Show when={one().undelivered > 0}>
          <ResendButton filter={{ subscriber: one().name }} count={one().undelivered} />
        </Show>
      }
    >
      <dl class="line evidence">
        <Fact name={words().protocol}>{one().protocol}</Fact>
        <Show when={one().waiting !== undefined}>
          <Fact name={words().waiting}>{number(one().waiting ?? 0)}</Fact>
          <Fact name={words().oldest}>
            <Moment at={one().oldest_at} as="age" />
          </Fact>
        </Show>
        <Fact name={words().states.undelivered}>{number(one().undelivered)}</Fact>
      </dl>
      <Show when={one().state === "unknown"}>
        <p>{words().noQueue}</p>
      </Show>
      <Show when={one().state === "unconfirmed"}>
        <p>{t().system.of.subscriptions.remedy}</p>
      </Show>
      <Show when={one().failing}>
        {(failing) => (
          <p>
            {words().failures(number(failing().failures), relative(failing().failed_at))}
            <code class="cause-error">{failing().error}</code>
          </p>
        )}
      </Show>
      <For each={one().groups}>{(group) => <UndeliveredGroup group={group} />}</For>
    </Finding>
  );
}

function UndeliveredGroup(props: { group: DeadLetterGroup }): JSX.Element {
  return (
    <p>
      <a href={`/dead-letters?kind=undelivered&group=${props.group.id}`}>
        {t().overview.cards.count.undelivered(number(props.group.count))}
      </a>
      <code class="cause-error">
        {props.group.example ?? props.group.error ?? reasonTitle(props.group.reason)}
      </code>
    </p>
  );
}
