import type { JSX } from "@solidjs/web";
import { Match, Switch } from "solid-js";
import { Empty } from "../../components/loaded.tsx";
import { NoMatch } from "../../rows/list-table.tsx";
import { buildTabPath } from "../../rows/tabs.ts";
import { overview } from "../../state/session.ts";
import { countText, t } from "../../text/text.ts";
import { type Filter, isFinal, isNarrowed } from "./filter.ts";

/** Explains an empty list: nothing matches, nothing is in this state, or there are no events yet. */
export function NoEvents(props: { filter: Filter }): JSX.Element {
  const words = () => t().events.empty;
  /**
   * Alerts about unsent events link to the tab Pending. That tab must not look fine when it is
   * empty only because all unsent events are overdue.
   */
  const overdue = () => {
    const { stale } = overview.data?.backlog ?? {};
    return props.filter.state === "pending" && stale?.count ? stale : undefined;
  };
  return (
    <Switch
      fallback={
        <Empty kind="nothing" title={words().nothingYet}>
          <p>{words().sendOne}</p>
        </Empty>
      }
    >
      <Match when={isNarrowed(props.filter)}>
        <NoMatch unfiltered={buildTabPath(props.filter.state ?? "recorded")} />
      </Match>
      <Match when={overdue()}>
        {(count) => (
          <Empty
            kind="bad"
            title={words().allOverdue}
            action={
              <a class="button button-main" href={buildTabPath("stale")}>
                {words().showOverdue(countText(count()))}
              </a>
            }
          />
        )}
      </Match>
      <Match when={props.filter.state}>
        {(state) => <Empty kind={isFinal(state()) ? "nothing" : "good"} title={words()[state()]} />}
      </Match>
    </Switch>
  );
}
