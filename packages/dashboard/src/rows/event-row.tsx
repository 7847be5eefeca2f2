import type { Event } from "@todoke/api/contract";
import { For, type JSX, Show } from "solid-js";
import { Pill, StatePill } from "../elements/pill.tsx";
import { EventLink, Moment } from "../elements/values.tsx";
import { Tick } from "../forms/fields.tsx";
import { number, t } from "../text/text.ts";

const columns = [
  "state",
  "event_id",
  "event_type",
  "recorded_at",
  "age",
  "attempts",
  "last_error",
  "sent_by",
  "ttl",
] as const;

export function EventRow(props: {
  event: Event;
  selected: boolean;
  /** The event has left this list, so its state is out of date. */
  gone: boolean;
  onFocus?: () => void;
  onSelect?: () => void;
}): JSX.Element {
  return (
    <tr
      data-row={props.event.event_id}
      class="event"
      classList={{ selected: props.selected, gone: props.gone }}
      onFocusIn={() => props.onFocus?.()}
    >
      <td class="cell-check">
        <Show when={props.onSelect}>
          {(select) => (
            <Tick
              label={t().events.select(props.event.event_id)}
              checked={props.selected}
              onChange={() => select()()}
            />
          )}
        </Show>
      </td>
      <td class="cell-state">
        <Show when={props.gone} fallback={<StatePill state={props.event.state} />}>
          <Pill tone="idle">{t().events.changed}</Pill>
        </Show>
      </td>
      <th scope="row" class="cell-event_id">
        <EventLink id={props.event.event_id} />
      </th>
      <td class="cell-event_type" title={props.event.event_type}>
        {props.event.event_type ?? t().common.none}
      </td>
      <td class="cell-recorded_at">
        <Moment at={props.event.recorded_at} />
      </td>
      <td class="cell-age">
        <Moment at={props.event.recorded_at} as="age" />
      </td>
      <td class="cell-attempts" data-label={t().events.columns.attempts}>
        {number(props.event.attempts)}
      </td>
      <td class="cell-last_error" title={props.event.last_error}>
        {props.event.last_error ?? t().common.none}
      </td>
      <td class="cell-sent_by">
        {props.event.sent_by ? t().common.sentBy[props.event.sent_by] : t().common.none}
      </td>
      <td class="cell-ttl" data-label={t().events.columns.ttl}>
        <Show
          when={props.event.ttl}
          fallback={props.event.keep ? t().events.never : t().common.none}
        >
          {(ttl) => <Moment at={new Date(ttl() * 1_000).toISOString()} as="nearly" />}
        </Show>
      </td>
    </tr>
  );
}

export function EventColumns(): JSX.Element {
  return (
    <For each={columns}>
      {(name) => (
        <th scope="col" class={`cell-${name}`}>
          {t().events.columns[name]}
        </th>
      )}
    </For>
  );
}

export const csvColumns = [
  "event_id",
  "state",
  "event_type",
  "recorded_at",
  "due_at",
  "sent_at",
  "parked_at",
  "attempts",
  "last_error",
  "sent_by",
  "message_id",
  "keep",
  "ttl",
] as const;
