// The overview's cards for notifications that are not sent, and for the sweeper that retries them.

import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";
import { chooseOutageAdvice } from "./outages.ts";

export const publishingCards = {
  /**
   * Notifications are not sent. `cause.source` is set if the reason is an outage of SNS, and
   * `cause.error` if an error of publishing is known.
   */
  not_announcing({
    cause,
    overview,
    cards,
    buttons,
    since,
    pending,
    outageTitle,
  }: CardFacts): Wording {
    const { sweeper } = overview;
    const adviceIfInfo = sweeper.pause ? cards.sentAfterResume : cards.sentLater;
    const adviceIfRefused = cards.advice[chooseOutageAdvice("sns", cause)] + cards.sentAfterwards;
    const adviceIfUrgent = cause.source || cause.error ? adviceIfRefused : cards.advice.publishing;
    return {
      title: cause.source ? outageTitle(cards.outages.sns(since), "SNS") : cards.notSent(since),
      effect: cards.pending(pending),
      advice: cause.severity === "info" ? adviceIfInfo : adviceIfUrgent,
      button: buttons.events,
    };
  },

  catching_up({ cause, format, cards, buttons, since, pending }: CardFacts): Wording {
    const { duration } = format;
    const left = duration(Math.ceil((cause.seconds_left ?? 0) / 60) * 60);
    return {
      title: cards.catchingUp(pending, left),
      effect: cards.oldestFrom(since),
      advice: cards.advice.catchingUp,
      button: buttons.events,
    };
  },

  parked({ overview, format, cards, buttons }: CardFacts): Wording {
    const { countText } = format;
    const { backlog } = overview;
    return {
      title: cards.stopped(countText(backlog.parked)),
      advice: cards.advice.stopped,
      button: buttons.events,
    };
  },

  sweeper_late(facts: CardFacts): Wording {
    const { cards, since } = facts;
    return {
      ...buildSweeperWording(facts),
      title: since ? cards.sweeperLate(since) : cards.sweeperNever,
    };
  },

  sweeper_failing(facts: CardFacts): Wording {
    const { cards } = facts;
    return {
      ...buildSweeperWording(facts),
      title: cards.sweeperFailing,
      advice: cards.advice.sweeperFailing,
    };
  },

  sweeper_paused(facts: CardFacts): Wording {
    const { overview, format, cards, since } = facts;
    const { relative } = format;
    const { sweeper } = overview;
    const { by = "", reason = "", until } = sweeper.pause ?? {};
    return {
      ...buildSweeperWording(facts),
      title: cards.sweeperPaused(by, since),
      why: cards.reason(reason),
      advice: cards.advice.sweeperPaused,
      notes: [cards.reason(reason), until && cards.resumes(relative(until))],
    };
  },
};

function buildSweeperWording({ cards, buttons, pending }: CardFacts): Omit<Wording, "title"> {
  return {
    effect: cards.notRetried(pending),
    advice: cards.advice.sweeper,
    button: buttons.sweeper,
  };
}
