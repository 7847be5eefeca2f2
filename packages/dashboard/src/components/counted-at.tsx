import { type JSX, Show } from "solid-js";
import { clock, t } from "../text/text.ts";

/** Says that the large counts of an answer are older than the answer. */
export function CountedAt(props: { at: string | undefined }): JSX.Element {
  return (
    <Show when={props.at}>
      {(at) => <p class="quiet small">{t().common.countedAt(clock(Date.parse(at())))}</p>}
    </Show>
  );
}
