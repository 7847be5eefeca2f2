import type { JSX } from "@solidjs/web";
import { Show } from "solid-js";
import { t } from "../text/text.ts";

/**
 * A label beside the event id of a dead letter. It appears if the id was guessed, and so may be
 * wrong.
 */
export function Guessed(props: { of: { event_id_guessed?: boolean | undefined } }): JSX.Element {
  return (
    <Show when={props.of.event_id_guessed}>
      {" "}
      <span class="quiet small">{t().deadLetters.guessed}</span>
    </Show>
  );
}
