// The overview's cards for events that are refused or deleted before they are recorded.

import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

export const intakeCards = {
  webhook_refused({ cause, format, cards, latest, sinceNote }: CardFacts): Wording {
    const { moment, number } = format;
    const { webhook, reason = "", count = 0, accepted_at, deadline } = cause;
    const words = cards.webhook;
    const [why, advice] = new Map(Object.entries(words.reasons)).get(reason) ?? words.unknown;
    const end =
      accepted_at && deadline ? words.accepted(moment(accepted_at), moment(deadline)) : words.ends;
    return {
      title: webhook === undefined ? words.unnamed : words.title(webhook, why),
      effect: words.effect(number(count)),
      advice: advice + cards.sendAgain + (webhook === undefined ? "" : end),
      afterwards: words.effect(number(count)) + cards.sendAgain,
      notes: [reason, sinceNote, latest],
      sinceNote,
    };
  },

  type_ignored({
    cause,
    format,
    cards,
    buttons,
    types,
    latest,
    lastDeploy,
    sinceNote,
  }: CardFacts): Wording {
    const { number } = format;
    return {
      title: cards.typeIgnored(types),
      effect: cards.deleted(number(cause.count ?? 0)),
      advice: cards.advice.typeIgnored,
      afterwards: cards.deleted(number(cause.count ?? 0)) + cards.sendAgain,
      notes: [sinceNote, latest, lastDeploy],
      sinceNote,
      button: buttons.types,
    };
  },
};
