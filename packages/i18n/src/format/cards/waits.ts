// The overview's card for events that wait on purpose, in the consumer or in a subscriber.

import type { Cause } from "@todoke/operations/contract";
import type { Format } from "../format.ts";
import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

export const waitCards = {
  not_yet({
    cause,
    format,
    cards,
    types,
    subscriber,
    latest,
    sinceNote,
    held,
    groupsWait,
    earlierAttempt,
    toRetrying,
  }: CardFacts): Wording {
    const { moment, relative, number } = format;
    const { reason, count = 0, past_half = 0, deadline } = cause;
    const usualTitle =
      reason === "not_committed" ? cards.notCommitted(types) : cards.notYet(types, subscriber);
    return {
      title:
        cause.severity === "info"
          ? usualTitle
          : cards.waitEnds(number(past_half), types, subscriber),
      effect:
        (deadline ? cards.waits(number(count), moment(deadline), relative(deadline, 1)) : "") +
        held,
      advice:
        (cause.severity === "info" ? "" : cards.advice.waitEnds) +
        chooseWaitAdvice(cause, format) +
        groupsWait +
        earlierAttempt,
      notes: [sinceNote, latest],
      sinceNote,
      ...toRetrying({ reason, type: types }),
    };
  },
};

function chooseWaitAdvice({ reason, subscriber }: Cause, { t }: Format): string {
  const { advice } = t().overview.cards;
  if (reason === "row_missing") return advice.rowMissing;
  if (reason === "not_committed") return advice.notCommitted;
  return subscriber ? advice.subscriberWaits : advice.notYet;
}
