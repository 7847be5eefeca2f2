import type { JSX } from "@solidjs/web";
import type { Timer } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { StatePill } from "../components/states.tsx";
import { Table } from "../components/table.tsx";
import { EventLink, Id, Moment } from "../components/values.tsx";
import { t } from "../text/text.ts";

/** @param props.withSetter adds a column with the event that has set each timer */
export function TimerTable(props: { timers: readonly Timer[]; withSetter?: boolean }): JSX.Element {
  const words = () => t().timers;
  const columns = () => [
    words().event,
    words().state,
    words().dueAt,
    words().type,
    ...(props.withSetter ? [words().setBy] : []),
  ];
  return (
    <Table label={words().title} columns={columns()} texts={columns().length}>
      <For each={props.timers} keyed={false}>
        {(timer) => (
          <tr>
            <th scope="row">
              <Show
                when={timer().state !== "erased"}
                fallback={<Id whole text={timer().event_id} />}
              >
                <EventLink whole id={timer().event_id} />
              </Show>
            </th>
            <td>
              <StatePill state={timer().state} />
            </td>
            <td>
              <Moment at={timer().due_at} />{" "}
              <span class="quiet small">
                <Show when={!timer().set_at} fallback={words().setLate}>
                  <Moment at={timer().due_at} as="nearly" />
                </Show>
              </span>
            </td>
            <td>{timer().event_type}</td>
            <Show when={props.withSetter}>
              <td>
                <Show when={timer().set_by}>{(id) => <EventLink whole id={id()} />}</Show>
              </td>
            </Show>
          </tr>
        )}
      </For>
    </Table>
  );
}
