// A subscriber fails, is behind, or misses a type.

import { describeBehind } from "./behind.ts";
import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";
import { describeRequestedPause } from "./pause.ts";

export const subscriberCards = {
  subscriber_stalled(facts: CardFacts): Wording {
    const { cause, cards, since, subscriber } = facts;
    return {
      ...ofSubscriber(facts),
      title: cards.stalled(subscriber),
      effect: cards.nothingFinished(since) + ofSubscriber(facts).effect,
      advice: cause.error ? subscriberAdvice(facts) : cards.advice.stalled,
    };
  },

  subscriber_failing(facts: CardFacts): Wording {
    const { cards, since, subscriber, outageTitle } = facts;
    return {
      ...ofSubscriber(facts),
      title: outageTitle(cards.failing(subscriber, since), subscriber),
      advice: subscriberAdvice(facts),
      ...describeRequestedPause(subscriber, facts),
    };
  },

  subscriber_behind(facts: CardFacts): Wording {
    const { cards, waited, subscriber } = facts;
    return {
      ...ofSubscriber(facts),
      title: cards.behind(subscriber, waited),
      ...describeBehind(subscriber, ofSubscriber(facts).effect, facts),
    };
  },

  subscriber_slow(facts: CardFacts): Wording {
    const { cards, waited, subscriber } = facts;
    return {
      ...ofSubscriber(facts),
      title: cards.slow(subscriber, waited),
      advice: cards.advice.slow,
    };
  },

  type_missed({ cause, cards, buttons, types, subscriber, its }: CardFacts): Wording {
    const { reason, wanted = "" } = cause;
    const words = cards.typeMissed;
    const isFilteredOut = its?.types?.includes(types) === false;
    const places = words.places(isFilteredOut);
    const replay = words.replay(types);
    return {
      title: words.title(subscriber, types),
      effect:
        (isFilteredOut ? words.filtered : words.skipped) +
        (reason === "alias" ? words.alias(wanted) : words.misspelled(wanted)),
      advice: (reason === "alias" ? words.add(types, places) : words.correct(places)) + replay,
      afterwards: replay,
      button: buttons.subscribers,
    };
  },
};

function ofSubscriber({
  cause,
  format,
  cards,
  buttons,
  its,
  latest,
  held,
  isListed,
  toRetrying,
}: CardFacts): Partial<Wording> & { effect: string } {
  const { number } = format;
  const waiting = its?.waiting === undefined ? "" : cards.subscriberWaiting(number(its.waiting));
  return {
    effect: waiting + held,
    notes: [latest],
    ...(isListed ? toRetrying({ reason: cause.reason }) : { button: buttons.subscribers }),
  };
}

function subscriberAdvice({ cards, groupsWait, earlierAttempt }: CardFacts): string {
  return cards.advice.subscriber + groupsWait + earlierAttempt;
}
