// Warnings that mean lost or doubled work.

import type { Cause } from "@todoke/api/contract";
import type { Format } from "../format.ts";
import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/** A renamed subscriber doubles copies of earlier events, and no list has those. */
export const hasAffectedEvents = ({ code, reason }: Cause): boolean =>
  code === "lost_work" && reason !== "subscriber_renamed";

export function affectedPath({ event_types, recorded_from: from, failed_at: to }: Cause): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries({ event_type: event_types?.[0], from, to }))
    if (value) query.set(name, value);
  return `/events?${query}`;
}

function describeMark({ fixed_up_to, since = "" }: Cause, { t, moment }: Format): string {
  if (fixed_up_to === undefined) return "";
  const words = t().lostWork;
  // Those events must not be repaired twice.
  return words.returned + (since <= fixed_up_to ? words.hasMarked(moment(fixed_up_to)) : "");
}

export const lostWorkCards = {
  lost_work({ cause, format, cards, buttons, types, lastDeploy, sinceNote }: CardFacts): Wording {
    const { t, moment } = format;
    const { reason, subscriber, event_id, failed_at = "", deadline = "" } = cause;
    const words = t().lostWork;
    const lastSeen = words.lastSeen(moment(failed_at));
    const fix = reason === "handler_removed" ? words.handlerRemoved : words.advice;
    const next = hasAffectedEvents(cause)
      ? { advice: fix + words.list, button: buttons.events, href: affectedPath(cause) }
      : { advice: words.renamed, button: buttons.subscribers, href: "/subscribers" };
    return {
      ...next,
      title: words.title(subscriber ?? cards.sources.consumer, types),
      effect: words.warning(cause),
      advice: describeMark(cause, format) + next.advice + lastSeen,
      // A list up to this moment would lack the later losses, and those get no alert.
      ...(hasAffectedEvents(cause) && {
        inAlert: { advice: describeMark(cause, format) + fix + lastSeen, href: "/" },
      }),
      afterwards: lastSeen + words.mayRemain,
      notes: [
        reason,
        event_id && words.firstEvent(event_id),
        sinceNote,
        words.stays(moment(deadline)),
        // Only the consumer's deploys are known.
        !subscriber && lastDeploy,
      ],
      sinceNote,
    };
  },
};
