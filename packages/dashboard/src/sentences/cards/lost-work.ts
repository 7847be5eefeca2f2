// Warnings that mean lost or doubled work.

import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

export const lostWorkCards = {
  lost_work({
    cause,
    format,
    cards,
    buttons,
    types,
    subscriber,
    lastDeploy,
    sinceNote,
  }: CardFacts): Wording {
    const { moment } = format;
    const { reason = "", warning = "", event_id, failed_at = "", deadline = "" } = cause;
    const words = cards.lostWork;
    const lastSeen = words.lastSeen(moment(failed_at));
    const advice = reason === "handler_removed" ? words.handlerRemoved : words.advice;
    return {
      title: words.title(cause.subscriber ?? cards.sources.consumer, types),
      effect: warning,
      advice: advice + lastSeen + words.stays(moment(deadline)),
      afterwards: lastSeen + words.mayRemain,
      // Only the consumer's deploys are known.
      notes: [reason, event_id && words.firstEvent(event_id), sinceNote, !subscriber && lastDeploy],
      sinceNote,
      ...(event_id && { button: buttons.event, href: `/events/${encodeURIComponent(event_id)}` }),
    };
  },
};
