import type { JSX } from "@solidjs/web";
import type { CommittedRows } from "@todoke/operations/contract";
import { Show } from "solid-js";
import { WithCode } from "../components/values.tsx";
import { t } from "../text/text.ts";

function describe({ stored_rows, once_repeated }: CommittedRows): string | undefined {
  const words = t().retrying;
  return once_repeated ? words.onceRepeated : stored_rows && words.storedRows[stored_rows];
}

/** Says that a subscriber has written the rows of a notification that it has not finished. */
export function CommittedRowsNote(props: { of: CommittedRows; class?: string }): JSX.Element {
  return (
    <Show when={describe(props.of)}>
      {(text) => (
        <p class={props.class}>
          <WithCode text={text()} />
        </p>
      )}
    </Show>
  );
}
