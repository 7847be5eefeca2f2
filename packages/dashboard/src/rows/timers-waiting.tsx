import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { overview } from "../state/session.ts";
import { moment, t } from "../text/text.ts";

/** Says why due timers wait, if the sweeper's last run has held some back. */
export function TimersWaiting(): JSX.Element {
  const words = () => t().timers.waiting;
  return (
    <Show when={overview.data?.sweeper.timers_waiting}>
      {(waiting) => (
        <div class="caution">
          <p>
            <strong>{words().title}</strong>
          </p>
          <p>
            {words().since(moment(waiting().since))}
            {words().reasons[waiting().reason]}
          </p>
        </div>
      )}
    </Show>
  );
}
