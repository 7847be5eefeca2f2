import type { RetryingEvent, RetryReason } from "@todoke/api/contract";
import { For, type JSX, Show } from "solid-js";
import { now } from "../api/client.ts";
import { Pill } from "../elements/pill.tsx";
import { Table } from "../elements/table.tsx";
import { EventLink, Id, Moment } from "../elements/values.tsx";
import { fullMoment, moment, number, t } from "../text/text.ts";

/** @param reader as in the API: `consumer`, or `subscriber:NAME` */
export const readerName = (reader: string): string =>
  reader === "consumer" ? t().retrying.consumer : reader.replace("subscriber:", "");

/** A newer API may have reasons that this page does not know. */
export const retryReasonText = ({ reason, dependency }: RetryingEvent): string =>
  dependency === "postgres" ? t().retrying.postgres : (t().retrying.reasons[reason] ?? reason);

/** With these, nothing has failed in the event itself. */
const CALM: readonly RetryReason[] = [
  "not_yet",
  "row_missing",
  "not_committed",
  "behind_a_failure",
  "claimed",
];

export const hasFailed = ({ reason }: RetryingEvent): boolean => !CALM.includes(reason);

export function RetryingTable(props: {
  events: readonly RetryingEvent[];
  /** Ids of rows that have left the list since it was loaded. */
  gone?: readonly string[];
}): JSX.Element {
  return (
    <Table
      label={t().frame.places.retrying}
      columns={Object.values(t().retrying.columns)}
      texts={2}
    >
      <For each={props.events}>
        {(event) => <Row event={event} gone={props.gone?.includes(event.id) === true} />}
      </For>
    </Table>
  );
}

function Row(props: { event: RetryingEvent; gone: boolean }): JSX.Element {
  const words = () => t().retrying;
  return (
    <tr class="retrying" data-row={props.event.id}>
      <th scope="row" class="retrying-event">
        <Show
          when={props.event.event_id}
          fallback={
            <>
              {words().unread} <Id whole text={props.event.message_id} />
            </>
          }
        >
          {(id) => <EventLink whole id={id()} />}
        </Show>
        <p class="quiet small">
          {[readerName(props.event.reader), props.event.event_type].filter(Boolean).join(" · ")}
        </p>
      </th>
      <td class="retrying-reason">
        <Show when={!props.gone} fallback={<Pill tone="idle">{t().events.changed}</Pill>}>
          <Reason event={props.event} />
        </Show>
      </td>
      <td class="number">
        {number(props.event.attempts)}{" "}
        <time
          class="quiet small retrying-since"
          datetime={props.event.first_at}
          title={fullMoment(props.event.first_at)}
        >
          {words().since(moment(props.event.first_at))}
        </time>
      </td>
      <td class="number">
        <Show when={!props.gone} fallback={t().common.none}>
          <Show when={Date.parse(props.event.next_at) > now()} fallback={words().dueNow}>
            <Moment at={props.event.next_at} as="relative" />
          </Show>
        </Show>
      </td>
      <td class="number">
        <Moment at={props.gone ? undefined : props.event.deadline} />
      </td>
    </tr>
  );
}

function Reason(props: { event: RetryingEvent }): JSX.Element {
  const words = () => t().retrying;
  const groupPath = (group: string) =>
    `/retrying?${new URLSearchParams({ reader: props.event.reader, group })}`;
  return (
    <>
      <Pill tone={hasFailed(props.event) ? "warn" : "calm"}>{retryReasonText(props.event)}</Pill>
      <Show when={props.event.waits_for ?? props.event.error}>
        {(text) => <p class="mono small">{text()}</p>}
      </Show>
      <Show when={props.event.holds_group}>
        <p class="small">
          {words().holdsGroup}{" "}
          <Show when={props.event.message_group_id}>
            {(group) => (
              <a href={groupPath(group())}>
                <Id whole text={group()} />
              </a>
            )}
          </Show>
        </p>
      </Show>
      <Show when={props.event.behind_event_id}>
        {(id) => (
          <p class="small">
            {words().behind} <EventLink whole id={id()} />
          </p>
        )}
      </Show>
    </>
  );
}
