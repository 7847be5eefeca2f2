// What the pages of events say while a problem of lost work is open.

import {
  affectedPath,
  findEffect,
  formatTitle,
  hasAffectedEvents,
} from "@todoke/i18n/format/cards/lost-work";
import type { Cause, EventDetail } from "@todoke/operations/contract";
import { type JSX, Show } from "solid-js";
import { overview } from "../../state/session.ts";
import { format, t } from "../../text/text.ts";
import type { Filter } from "./filter.ts";

export const openOfType = (type: string | undefined): Cause[] =>
  (overview.data?.causes ?? []).filter(
    (cause) => hasAffectedEvents(cause) && cause.event_types?.[0] === type,
  );

/** On the list that a card leads to. */
export function LostWorkNotes(props: { filter: Filter }): JSX.Element {
  const all = () => (props.filter.to ? openOfType(props.filter.event_type) : []);
  const causes = () =>
    all().filter(
      ({ recorded_from, failed_at }) =>
        recorded_from === props.filter.from && failed_at === props.filter.to,
    );
  /** The list has stayed open while the loss went on. */
  const grown = () =>
    all().find(({ recorded_from = "", since = "", failed_at = "" }) => {
      const { from = "", to = "" } = props.filter;
      return since <= to && (to < failed_at || from > recorded_from);
    });
  const titleOf = (cause: Cause) => t().overview.state.sentence(formatTitle(cause, format));
  return (
    <Show
      when={causes().length > 0}
      fallback={
        <Show when={grown()}>
          {(cause) => (
            <p class="caution">
              {titleOf(cause())} <a href={affectedPath(cause())}>{t().lostWork.showAll}</a>
            </p>
          )}
        </Show>
      }
    >
      <p class="caution">
        {[...new Set(causes().map(titleOf))].join(" ")} {t().lostWork.list}
      </p>
    </Show>
  );
}

/**
 * A step that has ended well can still have lost work.
 *
 * @param subscriber undefined for the consumer
 * @returns how the step looks then
 */
export function describeLoss(
  { event_id, event }: EventDetail,
  subscriber: string | undefined,
): { tone: "warn"; note: string; error?: string } | undefined {
  const at = event?.recorded_at ?? "";
  const own = openOfType(event?.event_type).filter((one) => one.subscriber === subscriber);
  const named = own.find((one) => one.event_id === event_id || one.event_ids?.includes(event_id));
  const cause =
    named ??
    own.find(
      ({ event_ids, recorded_from = "", failed_at = "" }) =>
        !event_ids && recorded_from <= at && at <= failed_at,
    );
  if (cause === undefined) return undefined;
  const words = t().lostWork;
  return named
    ? { tone: "warn", note: words.affected(findEffect(cause)), error: words.warning(cause) }
    : { tone: "warn", note: `${words.mayBeAffected(findEffect(cause))} · ${cause.reason}` };
}
