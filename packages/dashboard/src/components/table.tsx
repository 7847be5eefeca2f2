import type { JSX } from "@solidjs/web";
import { For, Show } from "solid-js";
import { t } from "../text/text.ts";
import { Button } from "./button.tsx";

/**
 * A table. On a phone, a table with more than three columns shows each row as a card.
 *
 * @param props.texts how many columns, from the first, hold text; the others hold figures
 */
export function Table(props: {
  label: string;
  columns: readonly string[];
  texts: number;
  /** Use cards also with three columns or fewer, for a table in which a column holds a long text. */
  cards?: boolean;
  children: JSX.Element;
}): JSX.Element {
  // A card shows each column's name beside its value. The stylesheet reads them from here.
  const labels = () =>
    Object.fromEntries(
      props.columns.map((name, index) => [`--label-${index + 1}`, JSON.stringify(name)]),
    );
  return (
    // Not a region: the panel around it already is one, with the same name.
    // biome-ignore lint/a11y/useSemanticElements: a fieldset is for controls
    // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, also by keyboard
    <div role="group" class="table-scroll" aria-label={props.label} tabindex="0">
      <table class={{ cards: props.cards ?? props.columns.length > 3 }} style={labels()}>
        <thead>
          <tr>
            <For each={props.columns}>
              {(name, index) => (
                <th scope="col" class={{ number: index() >= props.texts }}>
                  {name}
                </th>
              )}
            </For>
          </tr>
        </thead>
        <tbody>{props.children}</tbody>
      </table>
    </div>
  );
}

/** The "Load more" button of a list, or a note that the list is complete. */
export function More(props: {
  more: boolean;
  busy?: boolean;
  onMore: () => void;
  /** Rows are known that the list does not show, so it must not claim to be complete. */
  lacksRows?: boolean;
  end?: string;
}): JSX.Element {
  return (
    <p class="list-foot">
      <Show
        when={props.more}
        fallback={
          <span class="quiet small">
            {props.lacksRows ? t().events.lacksRows : (props.end ?? t().common.end)}
          </span>
        }
      >
        <Button busy={props.busy === true} onPress={() => props.onMore()}>
          {t().common.older}
        </Button>
      </Show>
    </p>
  );
}
