import type { JSX } from "@solidjs/web";
import { children, createMemo, For } from "solid-js";
import { Empty } from "../components/loaded.tsx";
import { t } from "../text/text.ts";

/** The width of a row's id, in characters of a monospace font. Japanese ones are twice as wide. */
function measureId(row: unknown): number {
  const id = (row instanceof Element && row.querySelector(".cell-event_id")?.textContent) || "";
  return id.length + (id.match(/\P{ASCII}/gu)?.length ?? 0);
}

/** The table of each list of events, retrying events and dead letters. On a phone, its rows are cards. */
export function ListTable(props: {
  label: string;
  /** Selects the widths of the columns in events.css. */
  kind: string;
  /** The headings, by the `cell-NAME` class of their cells. */
  columns: Readonly<Record<string, string>>;
  /** The box that selects all rows. */
  selectAll?: JSX.Element;
  children: JSX.Element;
}): JSX.Element {
  const rows = children(() => props.children);
  // Each row is its own grid, so the browser cannot fit a column to the longest id.
  const idCharacters = createMemo(() =>
    rows.toArray().reduce<number>((longest, row) => Math.max(longest, measureId(row)), 0),
  );
  return (
    <div class={`list list-${props.kind}`} style={{ "--id-characters": idCharacters() }}>
      <table>
        <caption class="unseen">{props.label}</caption>
        <thead>
          <tr>
            <td class="cell-check">{props.selectAll}</td>
            <For each={Object.keys(props.columns)}>
              {(name) => (
                <th scope="col" class={`cell-${name}`}>
                  {props.columns[name]}
                </th>
              )}
            </For>
          </tr>
        </thead>
        <tbody>{rows()}</tbody>
      </table>
    </div>
  );
}

/** In place of a list that its filter leaves empty. */
export function NoMatch(props: { unfiltered: string }): JSX.Element {
  return (
    <Empty
      kind="noMatch"
      title={t().events.empty.noMatch}
      action={
        <a class="button" href={props.unfiltered}>
          {t().retrying.showAll}
        </a>
      }
    />
  );
}
