// The notes that the pages of events show while the overview has an open problem of lost work.

import type { JSX } from "@solidjs/web";
import {
  buildAffectedEventsPath,
  findLostWorkEffect,
  formatLostWorkTitle,
  hasAffectedEvents,
} from "@todoke/i18n/format/cards/lost-work";
import type { Cause, EventDetail } from "@todoke/operations/contract";
import { Show } from "solid-js";
import { overview } from "../../state/session.ts";
import { format, t } from "../../text/text.ts";
import type { Filter } from "./filter.ts";

/** The open problems of lost work for an event type. */
export const findLostWorkCauses = (type: string | undefined): Cause[] =>
  (overview.data?.causes ?? []).filter(
    (cause) => hasAffectedEvents(cause) && cause.event_types?.[0] === type,
  );

/** The note above the list of events, when the user came from a problem's card on the overview. */
export function LostWorkNotes(props: { filter: Filter }): JSX.Element {
  // A problem's card links to its type, from `recorded_from` to `failed_at`. `since` and
  // `failed_at` are the times of its first and its last warning. A filter without an end did not
  // come from a card.
  const causesOfType = () => (props.filter.to ? findLostWorkCauses(props.filter.event_type) : []);
  /** The problems whose time range is exactly that of the filter, as after a click on their card. */
  const causes = () =>
    causesOfType().filter(
      ({ recorded_from, failed_at }) =>
        recorded_from === props.filter.from && failed_at === props.filter.to,
    );
  /**
   * A problem that now covers more time than the filter, because the loss went on while the list
   * was open.
   */
  const grownCause = () =>
    causesOfType().find(({ recorded_from = "", since = "", failed_at = "" }) => {
      const { from = "", to = "" } = props.filter;
      const hadBegun = since <= to;
      const exceedsFilter = to < failed_at || from > recorded_from;
      return hadBegun && exceedsFilter;
    });
  const formatCauseTitle = (cause: Cause) =>
    t().overview.state.sentence(formatLostWorkTitle(cause, format));
  return (
    <Show
      when={causes().length > 0}
      fallback={
        <Show when={grownCause()}>
          {(cause) => (
            <p class="caution">
              {formatCauseTitle(cause())}{" "}
              <a href={buildAffectedEventsPath(cause())}>{t().lostWork.showAll}</a>
            </p>
          )}
        </Show>
      }
    >
      <p class="caution">
        {[...new Set(causes().map(formatCauseTitle))].join(" ")} {t().lostWork.list}
      </p>
    </Show>
  );
}

/**
 * Checks whether a step of the timeline that has ended well has lost work.
 *
 * @param subscriber undefined for the consumer
 * @returns how to show the step, or undefined if no open problem covers the event
 */
export function describeLoss(
  { event_id, event }: EventDetail,
  subscriber: string | undefined,
): { tone: "warn"; note: string; error?: string } | undefined {
  const at = event?.recorded_at ?? "";
  const stepCauses = findLostWorkCauses(event?.event_type).filter(
    (candidate) => candidate.subscriber === subscriber,
  );
  const exactCause = stepCauses.find(
    (candidate) => candidate.event_id === event_id || candidate.event_ids?.includes(event_id),
  );
  const cause =
    exactCause ??
    stepCauses.find(
      ({ event_ids, recorded_from = "", failed_at = "" }) =>
        !event_ids && recorded_from <= at && at <= failed_at,
    );
  if (cause === undefined) return undefined;
  const words = t().lostWork;
  return exactCause
    ? { tone: "warn", note: words.affected(findLostWorkEffect(cause)), error: words.warning(cause) }
    : { tone: "warn", note: `${words.mayBeAffected(findLostWorkEffect(cause))} · ${cause.reason}` };
}
