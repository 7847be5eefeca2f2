import type { JSX } from "@solidjs/web";
import type { Check, Deploy } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { aheadMilliseconds, api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { Icon } from "../../components/icon.tsx";
import { Loaded } from "../../components/loaded.tsx";
import { Fact, Facts, Finding, Panel } from "../../components/panel.tsx";
import type { Tone } from "../../components/pill.tsx";
import { Moment } from "../../components/values.tsx";
import { PageHead } from "../../layout/page-head.tsx";
import { followOverview, me, overview } from "../../state/session.ts";
import { duration, number, t } from "../../text/text.ts";
import { ConsumerSwitch } from "./consumer-switch.tsx";

/** The checks are listed in this order of their results. */
const tones = {
  failure: "bad",
  warning: "warn",
  unknown: "idle",
  note: "calm",
  ok: "good",
} as const satisfies Record<Check["result"], Tone>;
const order = Object.keys(tones);

/** Checks of the deployed system, the consumer with its deploys, and the version. */
export function SystemPage(): JSX.Element {
  followOverview();
  const checks = createPolled(
    "checks",
    (signal) => sendRequest(api.system.checks.$get({}, withAbortSignal(signal))),
    60,
  );
  return (
    <>
      <PageHead
        title={t().frame.places.system}
        actions={
          <a class="button button-plain" href="/personal-data">
            {t().erase.title}
          </a>
        }
      />
      <Loaded of={checks}>
        {(report) => (
          <ul class="panel findings" aria-label={t().system.checks}>
            <For
              each={report().checks.toSorted(
                (a, b) => order.indexOf(a.result) - order.indexOf(b.result),
              )}
            >
              {(check) => <CheckItem check={check} />}
            </For>
          </ul>
        )}
      </Loaded>
      <ConsumerPanel deploys={checks.data?.deploys ?? []} />
      <Environment version={checks.data?.version} />
    </>
  );
}

function CheckItem(props: { check: Check }): JSX.Element {
  const words = () => t().system.of[props.check.id];
  const isWrong = () => ["warning", "failure"].includes(props.check.result);
  const formatFact = (name: string, value: string | number) => {
    if (typeof value === "string") return t().system.values[value] ?? value;
    if (!name.endsWith("_seconds")) return number(value);
    return `${value < 0 ? "−" : ""}${duration(Math.abs(value))}`;
  };
  return (
    <Finding
      tone={tones[props.check.result]}
      standing={t().system.results[props.check.result]}
      title={words().title}
    >
      <p>{props.check.result === "note" ? words().note : words().why}</p>
      <dl class="line evidence">
        <For each={Object.entries(props.check.facts)}>
          {([name, value]) => (
            <Fact name={t().system.facts[name] ?? name}>{formatFact(name, value)}</Fact>
          )}
        </For>
      </dl>
      <Show when={isWrong()}>
        <p class="remedy">
          <strong>{t().system.remedy}</strong> {words().remedy}
        </p>
      </Show>
      <Show when={props.check.result === "unknown"}>
        <p class="remedy">{t().system.noAnswer}</p>
      </Show>
    </Finding>
  );
}

function ConsumerPanel(props: { deploys: readonly Deploy[] }): JSX.Element {
  return (
    <Show when={overview.data?.consumer?.state}>
      {(state) => (
        <Panel
          title={t().consumer.states[state()]}
          actions={
            <ConsumerSwitch
              action={state() === "paused" || state() === "pausing" ? "resume" : "pause"}
            />
          }
        >
          <Show when={props.deploys.length > 0}>
            <Facts>
              <For each={props.deploys}>
                {(deploy) => (
                  <Fact name={t().consumer.deployed}>
                    <Moment at={deploy.at} /> <code>{deploy.code_sha256.slice(0, 8)}</code>
                  </Fact>
                )}
              </For>
            </Facts>
          </Show>
        </Panel>
      )}
    </Show>
  );
}

function Environment(props: { version: string | undefined }): JSX.Element {
  const words = () => t().system.environment;
  const ahead = () => aheadMilliseconds() / 1_000;
  return (
    <Panel
      title={words().title}
      actions={
        <a
          class="button button-quiet button-small"
          href="/api/openapi.json"
          target="_blank"
          rel="noopener external"
        >
          OpenAPI <Icon name="external" size={13} />
        </a>
      }
    >
      <Show when={me.data}>
        {(user) => (
          <Facts>
            <Fact name={words().stage}>{user().stage}</Fact>
            <Fact name={words().version}>{props.version}</Fact>
            <Fact name={words().authentication}>{words().modes[user().authentication]}</Fact>
            <Fact name={words().clock}>
              {ahead() === 0
                ? words().agrees
                : words().differs(duration(Math.abs(ahead())), ahead() > 0)}
            </Fact>
          </Facts>
        )}
      </Show>
    </Panel>
  );
}
