import type { JSX } from "@solidjs/web";
import type { RetryingEvent } from "@todoke/operations/contract";
import { For, Show } from "solid-js";
import { now } from "../api/client.ts";
import { Pill } from "../components/pill.tsx";
import { StatePill } from "../components/states.tsx";
import { EventLink, Id, Moment } from "../components/values.tsx";
import { number, t } from "../text/text.ts";
import { CommittedRowsNote } from "./committed-rows.tsx";
import { EarlierAttemptAdvice } from "./dead-letter-table.tsx";
import { ListTable } from "./list-table.tsx";

/**
 * The name of a queue's reader.
 *
 * @param reader as in the API: `consumer`, or `subscriber:NAME`
 */
export const formatReaderName = (reader: string): string =>
  reader === "consumer" ? t().retrying.consumer : reader.replace("subscriber:", "");

/** A newer API may have reasons that this page does not know. */
export function formatRetryReason({ reason, dependency, error_function }: RetryingEvent): string {
  if (dependency === "postgres") return t().retrying.postgres;
  if (reason === "load_failed" && error_function === "transaction()")
    return t().retrying.transaction;
  return t().retrying.reasons[reason] ?? reason;
}

export function RetryingTable(props: {
  events: readonly RetryingEvent[];
  /** Ids of rows that have left the list since it was loaded. */
  gone?: readonly string[];
  /** Errors that the page shows elsewhere. A row does not repeat them. */
  shownErrors?: readonly string[];
}): JSX.Element {
  const columns = () => {
    const { state, event_id, event_type, attempts } = t().events.columns;
    const { first, next, deadline, reason } = t().retrying.columns;
    return {
      state,
      event_id,
      event_type,
      time: first,
      ttl: deadline,
      attempts,
      due_at: next,
      reason,
    };
  };
  return (
    <ListTable label={t().frame.places.retrying} kind="retrying" columns={columns()}>
      <For each={props.events}>
        {(event) => (
          <Row
            event={event}
            gone={props.gone?.includes(event.id) === true}
            isErrorShown={props.shownErrors?.includes(event.error ?? "") === true}
          />
        )}
      </For>
    </ListTable>
  );
}

function Row(props: { event: RetryingEvent; gone: boolean; isErrorShown: boolean }): JSX.Element {
  const words = () => t().retrying;
  return (
    <tr class={{ gone: props.gone }} data-row={props.event.id}>
      <td class="cell-check" />
      <td class="cell-state">
        <Show when={!props.gone} fallback={<Pill tone="idle">{t().events.outOfDate}</Pill>}>
          <StatePill state="retrying" />
        </Show>
      </td>
      <th scope="row" class="cell-event_id">
        <Show
          when={props.event.event_id}
          fallback={
            <>
              {words().unread} <Id whole text={props.event.message_id} />
            </>
          }
        >
          {(id) => <EventLink id={id()} />}
        </Show>
      </th>
      <td class="cell-event_type" title={props.event.event_type}>
        {props.event.event_type ?? t().common.none}
      </td>
      <td class="cell-time">
        <Moment at={props.event.first_at} />
      </td>
      <td class="cell-ttl" data-label={words().columns.deadline}>
        <Moment at={props.event.deadline} as="nearly" />
      </td>
      <td class="cell-attempts" data-label={t().events.columns.attempts}>
        {number(props.event.attempts)}
      </td>
      <td class="cell-due_at" data-label={words().columns.next}>
        <Show when={Date.parse(props.event.next_at) > now()} fallback={words().dueNow}>
          <Moment at={props.event.next_at} as="nearly" />
        </Show>
      </td>
      <td class="cell-reason">
        <Reason event={props.event} isErrorShown={props.isErrorShown} />
      </td>
    </tr>
  );
}

function Reason(props: { event: RetryingEvent; isErrorShown: boolean }): JSX.Element {
  const words = () => t().retrying;
  const toGroupPath = (group: string) =>
    `/retrying?${new URLSearchParams({ reader: props.event.reader, group })}`;
  return (
    <>
      <p>
        <strong>
          {formatReaderName(props.event.reader)} · {formatRetryReason(props.event)}
        </strong>
      </p>
      <Show when={props.event.waits_for ?? (!props.isErrorShown && props.event.error)}>
        {(text) => <p class="mono">{text()}</p>}
      </Show>
      <CommittedRowsNote of={props.event} />
      <EarlierAttemptAdvice of={props.event} />
      <Show when={props.event.holds_group}>
        <p>
          {words().holdsGroup}{" "}
          <Show when={props.event.message_group_id}>
            {(group) => (
              <a href={toGroupPath(group())}>
                <Id whole text={group()} />
              </a>
            )}
          </Show>
        </p>
      </Show>
      <Show when={props.event.behind_event_id}>
        {(id) => (
          <p>
            {words().behind} <EventLink whole id={id()} />
          </p>
        )}
      </Show>
    </>
  );
}
