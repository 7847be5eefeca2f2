import type { JSX } from "@solidjs/web";
import type { Timer } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { Panel } from "../../components/panel.tsx";
import { CodeBlock, Id } from "../../components/values.tsx";
import { TimerTable } from "../../rows/timer-table.tsx";
import { TimersWaiting } from "../../rows/timers-waiting.tsx";
import { t } from "../../text/text.ts";

/** The timers that an event has set, or that will send it. Operators also get the messages of those that wait. */
export function EventTimers(props: {
  timers: readonly Timer[];
  withSetter?: boolean;
}): JSX.Element {
  const withBody = () => props.timers.filter(({ body }) => body !== undefined);
  return (
    <>
      <Show when={props.timers.some(({ state }) => state === "late")}>
        <TimersWaiting />
      </Show>
      <Panel flush title={t().timers.title}>
        <TimerTable {...props} />
      </Panel>
      <Show when={withBody().length > 0}>
        <details class="panel raw">
          <summary>{t().timers.bodies}</summary>
          <For each={withBody()} keyed={false}>
            {(timer) => (
              <CodeBlock label={<Id whole text={timer().event_id} />} text={timer().body ?? ""} />
            )}
          </For>
        </details>
      </Show>
    </>
  );
}
