import { For, type JSX } from "solid-js";
import { Empty } from "../components/loaded.tsx";
import { t } from "../text/text.ts";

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
  return (
    <div class={`list list-${props.kind}`}>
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
        <tbody>{props.children}</tbody>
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
