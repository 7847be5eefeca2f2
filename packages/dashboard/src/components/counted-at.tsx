import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { clock, t } from "../text/text.ts";

/**
 * Shows when the large counts of a response were made. They can be cached, and so be older than the
 * response.
 */
export function CountedAt(props: { at: string | undefined }): JSX.Element {
  return (
    <Show when={props.at}>
      {(at) => <p class="quiet small">{t().common.countedAt(clock(Date.parse(at())))}</p>}
    </Show>
  );
}
