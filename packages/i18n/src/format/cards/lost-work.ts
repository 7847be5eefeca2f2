// The overview's card for warnings that mean lost or doubled work.

import type { Cause, LostWorkCode } from "@todoke/operations/contract";
import type { Effect } from "../../locales/en/lost-work.ts";
import type { Format } from "../format.ts";
import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/** No function gives these warnings, but a row that an earlier release has stored can have them. */
const STORED_EFFECTS = {
  unstable_id: "doubled",
  write_returned_nothing: "lost",
  write_misspelled: "lost",
  subscriber_renamed: "doubled",
  handler_removed: "lost",
  follow_up_id_changed: "doubled",
  failed_after_once: "lost",
  once_repeated: "lost",
  once_after_return: "lost",
  step_after_once: "lost",
  step_after_return: "lost",
  handler_returned_writes: "lost",
  transaction_awaited: "lost",
  sql_nested_transaction: "lost",
} as const;

const EFFECTS: Readonly<Record<string, Effect>> = {
  ...STORED_EFFECTS,
  late_write: "doubled",
  handler_work_failed: "lost",
  sql_late_query: "lost",
  sql_failed_late: "lost",
  sql_second_connection: "unknown",
} satisfies Record<LostWorkCode, Effect>;

export const findLostWorkEffect = ({ reason = "" }: Cause): Effect => EFFECTS[reason] ?? "unknown";

export function formatLostWorkTitle(cause: Cause, { t }: Format): string {
  const { subscriber = t().overview.cards.sources.consumer, event_types } = cause;
  return t().lostWork.title(subscriber, event_types?.[0] ?? "", findLostWorkEffect(cause));
}

/**
 * Whether the affected events can be listed. A renamed subscriber handles copies of earlier events
 * twice, and no list has those events.
 */
export const hasAffectedEvents = ({ code, reason }: Cause): boolean =>
  code === "lost_work" && reason !== "subscriber_renamed";

/**
 * The list has exactly the problem's events if all their ids are stored. Otherwise it has the
 * events of the problem's type and time.
 */
export function buildAffectedEventsPath(cause: Cause): string {
  const {
    event_types,
    event_ids,
    reason: warning,
    subscriber,
    recorded_from: from,
    failed_at: to,
  } = cause;
  const selection = event_ids ? { warning, subscriber } : { from, to };
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries({ event_type: event_types?.[0], ...selection }))
    if (value) query.set(name, value);
  return `/events?${query}`;
}

/** What the card adds if an operator has marked the problem as fixed, and it has returned. */
export function describeFixedMark(
  { fixed_up_to, since = "" }: Cause,
  { t, moment }: Format,
): string {
  if (fixed_up_to === undefined) return "";
  const words = t().lostWork;
  // The card says which events were already marked, because they must not be repaired twice.
  return words.returned + (since <= fixed_up_to ? words.hasMarked(moment(fixed_up_to)) : "");
}

export const lostWorkCards = {
  lost_work({ cause, format, buttons, lastDeploy, sinceNote }: CardFacts): Wording {
    const { t, moment } = format;
    const { reason, subscriber, event_id, failed_at = "", shown_until } = cause;
    const words = t().lostWork;
    const lastSeen = words.lastSeen(moment(failed_at));
    const fix = reason === "handler_removed" ? words.handlerRemoved : words.advice;
    const list = cause.event_ids ? words.exactList : words.list;
    const next = hasAffectedEvents(cause)
      ? { advice: fix + list, button: buttons.events, href: buildAffectedEventsPath(cause) }
      : { advice: words.renamed, button: buttons.subscribers, href: "/subscribers" };
    return {
      ...next,
      title: formatLostWorkTitle(cause, format),
      why: words.warning(cause),
      effect: words.warning(cause),
      advice: describeFixedMark(cause, format) + next.advice + lastSeen,
      // An alert has no link to the list. A list up to this moment would lack the later losses, and
      // those get no alert.
      ...(hasAffectedEvents(cause) && {
        inAlert: { advice: describeFixedMark(cause, format) + fix + lastSeen, href: "/" },
      }),
      afterwards: lastSeen + words.mayRemain,
      notes: [
        reason,
        event_id && words.firstEvent(event_id),
        sinceNote,
        shown_until && words.stays(moment(shown_until)),
        // Only the consumer's deploys are known.
        !subscriber && lastDeploy,
      ],
      sinceNote,
    };
  },
};
