import type { JSX } from "@solidjs/web";
import { For, Show } from "solid-js";
import { formatCountName, type State, stateTones } from "../components/states.tsx";
import { countText, t } from "../text/text.ts";
import type { TabCount } from "./tab-counts.ts";

/** A count that is not known is never shown as 0. */
export function CountValue(props: { count: TabCount | undefined }): JSX.Element {
  return (
    <strong class={["count-value", { "count-none": !props.count?.count }]}>
      <Show when={props.count} fallback={t().common.none}>
        {(count) => (
          <>
            <small>{count().isEstimate && t().counts.about}</small> {countText(count())}
          </>
        )}
      </Show>
    </strong>
  );
}

/** The name of a state and its count, as a link to where its events are. */
export function CountLink(props: {
  state: State;
  count: TabCount | undefined;
  href: string;
  /** A few words on what the state means. */
  caption?: string;
  isCurrent?: boolean | undefined;
}): JSX.Element {
  return (
    <a
      href={props.href}
      class={`tone-${props.count?.count ? stateTones[props.state] : "idle"}`}
      // Without "false", the router would take over `aria-current`. It knows only one address of a tab.
      aria-current={props.isCurrent ? "page" : "false"}
    >
      <span>{formatCountName(props.state)}</span> <CountValue count={props.count} />
      <Show when={props.caption}>{(caption) => <small> {caption()}</small>}</Show>
      <For each={props.count?.overlaps}>{(note) => <small class="count-note"> {note}</small>}</For>
    </a>
  );
}
