import type { JSX } from "@solidjs/web";
import type { Event, EventState } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { Pill } from "../components/pill.tsx";
import { StatePill } from "../components/states.tsx";
import { EventLink, Moment } from "../components/values.tsx";
import { Tick } from "../forms/fields.tsx";
import { number, t } from "../text/text.ts";
import { ListTable } from "./list-table.tsx";

/**
 * The tab that a row is in. Only the tabs of unsent events show attempts, because only those events
 * differ in them.
 */
interface ListProps {
  readonly state?: EventState | undefined;
}

const hasAttempts = ({ state }: ListProps): boolean => state === "parked" || isRetried({ state });
const isRetried = ({ state }: ListProps): boolean => state === "pending" || state === "stale";

export function EventRow(
  props: ListProps & {
    event: Event;
    selected: boolean;
    /** The event has left this list, so its state is out of date. */
    gone: boolean;
    onFocus?: () => void;
    onSelect?: () => void;
  },
): JSX.Element {
  const words = () => t().events;
  const hasDeliveryProblem = () => props.event.undelivered_to || props.event.retried_by?.length;
  /** What is unusual about the event. */
  const note = () => {
    const { state, last_error, sent_by = "consumer" } = props.event;
    if (state !== "sent") return last_error;
    return sent_by === "consumer" ? undefined : t().event.steps.sent(t().common.sentBy[sent_by]);
  };
  return (
    <tr
      data-row={props.event.event_id}
      class={["event", { selected: props.selected, gone: props.gone }]}
      onFocusIn={() => props.onFocus?.()}
    >
      <td class="cell-check">
        <Show when={props.onSelect}>
          {(select) => (
            <Tick
              label={words().select(props.event.event_id)}
              checked={props.selected}
              disabled={props.gone}
              onChange={() => select()()}
            />
          )}
        </Show>
      </td>
      <td class="cell-state">
        <Show when={!props.gone} fallback={<Pill tone="idle">{words().outOfDate}</Pill>}>
          <StatePill state={props.event.state} />
        </Show>
      </td>
      <th scope="row" class="cell-event_id">
        <EventLink id={props.event.event_id} />
      </th>
      <td class="cell-event_type" title={props.event.event_type}>
        {props.event.event_type ?? t().common.none}
      </td>
      <td class="cell-time">
        <Moment at={props.event.recorded_at} />
      </td>
      <td class="cell-ttl" data-label={words().columns.ttl}>
        <Show when={props.event.ttl} fallback={props.event.keep ? words().never : words().noTtl}>
          {(ttl) => <Moment at={new Date(ttl() * 1_000).toISOString()} as="nearly" />}
        </Show>
      </td>
      <Show when={hasAttempts(props)}>
        <td class="cell-attempts" data-label={words().columns.attempts}>
          {number(props.event.attempts)}
        </td>
      </Show>
      <Show when={isRetried(props)}>
        <td class="cell-due_at" data-label={words().columns.due_at}>
          <Moment at={props.event.due_at} as="nearly" />
        </td>
      </Show>
      <td class="cell-note" title={hasDeliveryProblem() ? undefined : note()}>
        <Show when={hasDeliveryProblem()} fallback={note()}>
          <Show when={props.event.undelivered_to}>
            {(names) => (
              <StatePill state="undelivered">
                {t().event.delivery.undelivered(names().join(", "))}
              </StatePill>
            )}
          </Show>
          <For each={props.event.retried_by}>
            {(name) => <StatePill state="retrying">{t().retrying.atSubscriber(name)}</StatePill>}
          </For>
        </Show>
      </td>
    </tr>
  );
}

export function EventTable(
  props: ListProps & { selectAll?: JSX.Element; children: JSX.Element },
): JSX.Element {
  const columns = () => {
    const { state, event_id, event_type, recorded_at, ttl, attempts, due_at, note, last_error } =
      t().events.columns;
    const always = { state, event_id, event_type, time: recorded_at, ttl };
    if (!hasAttempts(props)) return { ...always, note };
    return { ...always, attempts, ...(isRetried(props) && { due_at }), note: last_error };
  };
  return (
    <ListTable
      label={t().frame.places.events}
      kind={props.state ?? "recorded"}
      columns={columns()}
      selectAll={props.selectAll}
    >
      {props.children}
    </ListTable>
  );
}

export const eventCsvColumns = [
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

/** `ttl` is in epoch seconds, which people cannot read. Exports have this column last. */
export const withExpiresAt = <Row extends Event>(event: Row) => ({
  ...event,
  expires_at: event.ttl === undefined ? undefined : new Date(event.ttl * 1_000).toISOString(),
});
