// The overview's cards for a subscriber that fails, is behind, or misses a type.

import { describeBehind } from "./behind.ts";
import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";
import { describeRequestedPause } from "./pause.ts";

export const subscriberCards = {
  subscriber_stalled(facts: CardFacts): Wording {
    const { cause, cards, since, subscriber } = facts;
    return {
      ...buildCommonWording(facts),
      title: cards.stalled(subscriber),
      effect: cards.nothingFinished(since) + buildCommonWording(facts).effect,
      advice: cause.error ? buildSubscriberAdvice(facts) : cards.advice.stalled,
    };
  },

  subscriber_failing(facts: CardFacts): Wording {
    const { cards, since, subscriber, outageTitle } = facts;
    return {
      ...buildCommonWording(facts),
      title: outageTitle(cards.failing(subscriber, since), subscriber),
      advice: buildSubscriberAdvice(facts),
      ...describeRequestedPause(subscriber, facts),
    };
  },

  subscriber_behind(facts: CardFacts): Wording {
    const { cards, waited, subscriber } = facts;
    return {
      ...buildCommonWording(facts),
      title: cards.behind(subscriber, waited),
      ...describeBehind(subscriber, buildCommonWording(facts).effect, facts),
    };
  },

  subscriber_slow(facts: CardFacts): Wording {
    const { cards, waited, subscriber } = facts;
    return {
      ...buildCommonWording(facts),
      title: cards.slow(subscriber, waited),
      advice: cards.advice.slow,
    };
  },

  type_missed({ cause, cards, buttons, types, subscriber, its }: CardFacts): Wording {
    const { reason, wanted = "" } = cause;
    const words = cards.typeMissed;
    const isFilteredOut = its?.types?.includes(types) === false;
    const optionsToChange = words.places(isFilteredOut);
    const why = reason === "alias" ? words.alias(wanted) : words.misspelled(wanted);
    const replay = words.replay(types);
    return {
      title: words.title(subscriber, types),
      why,
      effect: (isFilteredOut ? words.filtered : words.skipped) + why,
      advice:
        (reason === "alias" ? words.add(types, optionsToChange) : words.correct(optionsToChange)) +
        replay,
      afterwards: replay,
      button: buttons.subscribers,
    };
  },
};

function buildCommonWording({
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

function buildSubscriberAdvice({ cards, groupsWait, earlierAttempt }: CardFacts): string {
  return cards.advice.subscriber + groupsWait + earlierAttempt;
}
