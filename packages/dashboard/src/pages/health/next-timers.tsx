import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { api, sendRequest, withAbortSignal } from "../../api/client.ts";
import { createPolled } from "../../api/live.ts";
import { ProblemNote } from "../../components/loaded.tsx";
import { Panel } from "../../components/panel.tsx";
import { TimerTable } from "../../rows/timer-table.tsx";
import { countText, t } from "../../text/text.ts";

/** The timers that are due first. An app without timers gets no panel. */
export function NextTimers(): JSX.Element {
  const next = createPolled("next timers", (signal) =>
    sendRequest(api.sweeper.timers.$get({}, withAbortSignal(signal))),
  );
  const listed = () => (next.data?.items.length ? next.data : undefined);
  return (
    <Show when={listed() || next.error}>
      <Panel flush title={t().timers.next}>
        <Show when={next.error}>{(error) => <ProblemNote error={error()} />}</Show>
        <Show when={listed()}>
          {(timers) => (
            <>
              <TimerTable withSetter timers={timers().items} />
              <p class="list-foot quiet small">{t().common.total(countText(timers().total))}</p>
            </>
          )}
        </Show>
      </Panel>
    </Show>
  );
}
