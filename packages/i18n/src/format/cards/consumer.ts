// The overview's cards for a consumer that fails, is behind, or does not run.

import type { Overview } from "@todoke/operations/contract";
import type { Format } from "../format.ts";
import { describeBehind } from "./behind.ts";
import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";
import { chooseOutageAdvice } from "./outages.ts";
import { describeRequestedPause } from "./pause.ts";

export const consumerCards = {
  not_recording(facts: CardFacts): Wording {
    const { cause, format, cards, since, queued, toRetrying, outageTitle } = facts;
    const { number } = format;
    const { source } = cause;
    // No service is known to fail, so the consumer has only stalled.
    if (source === undefined) {
      // A message that has crashed the function stays in flight until its retry.
      const takesNothing = facts.overview.event_queue?.in_flight === 0;
      return {
        ...buildCommonWording(facts),
        title: cards.consumerStalled,
        effect: cards.nothingFinished(since) + queued,
        advice: takesNothing ? cards.advice.notInvoked : cards.advice.stalled,
      };
    }
    const advice = cards.advice[chooseOutageAdvice(source, cause)];
    if (cause.failed_minutes) {
      return {
        ...buildCommonWording(facts),
        ...toRetrying(),
        title: cards.recurs(cards.sources[source]),
        effect: cards.failedMinutes(number(cause.failed_minutes)) + queued,
        advice,
      };
    }
    const title = outageTitle(cards.outages[source](since), cards.sources[source]);
    return { ...buildCommonWording(facts), title, advice };
  },

  consumer_behind(facts: CardFacts): Wording {
    const { cards, waited, queued } = facts;
    return {
      ...buildCommonWording(facts),
      title: cards.consumerBehind(waited),
      ...describeBehind(cards.sources.consumer, queued, facts),
    };
  },

  consumer_slow(facts: CardFacts): Wording {
    const { cards, waited } = facts;
    return {
      ...buildCommonWording(facts),
      title: cards.consumerSlow(waited),
      advice: cards.advice.slow,
    };
  },

  load_failing(facts: CardFacts): Wording {
    const { cause, overview, format, cards, since, types, lastDeploy, held } = facts;
    const { toRetrying, outageTitle } = facts;
    const { number } = format;
    const isSql = cause.error_function === "transaction()";
    const name = isSql ? cards.transactionOf(types) : cards.loadOf(types);
    const advice = isSql ? cards.advice.transaction : cards.advice.load;
    return {
      title: outageTitle(cards.failing(name, since), name),
      effect: cards.retried(number(cause.count ?? 0)) + held,
      advice: (overview.fifo ? cards.fifo.othersContinue : cards.othersContinue) + advice,
      notes: [lastDeploy],
      ...toRetrying({ reason: "load_failed", type: types }),
      ...describeRequestedPause(name, facts),
    };
  },

  no_database({ cards, queued, held, toRetrying }: CardFacts): Wording {
    return {
      title: cards.noDatabase,
      effect: queued + held,
      advice: cards.advice.noDatabase,
      ...toRetrying({ reason: "no_database" }),
    };
  },

  commit_unknown({ cards, queued, held, toRetrying }: CardFacts): Wording {
    return {
      title: cards.commitUnknown,
      effect: queued + held,
      advice: cards.advice.commitUnknown,
      ...toRetrying({ reason: "commit_unknown" }),
    };
  },

  consumer_paused({ overview, format, queued }: CardFacts): Wording {
    return { ...describePause(overview, format), effect: queued };
  },

  dev_not_running({ cards, queued }: CardFacts): Wording {
    return { title: cards.devStopped, effect: queued, advice: cards.advice.devStopped };
  },

  awaiting_retry({ cards, queued, toRetrying }: CardFacts): Wording {
    return {
      title: cards.recovered,
      effect: queued,
      advice: cards.advice.recovered,
      ...toRetrying(),
    };
  },
};

function buildCommonWording({
  cause,
  overview,
  buttons,
  queued,
  types,
  lastDeploy,
  held,
  isListed,
  toRetrying,
}: CardFacts): Partial<Wording> {
  const { log_url } = overview;
  const unlisted = log_url ? { button: buttons.log, href: log_url } : toRetrying();
  return {
    effect: queued + held,
    notes: [types, lastDeploy],
    ...(isListed ? toRetrying({ reason: cause.reason }) : unlisted),
  };
}

function describePause({ consumer }: Overview, { t, moment }: Format): Wording {
  const { cards, buttons } = t().overview;
  const { state = "paused", pause, error } = consumer ?? {};
  const isPaused = state === "paused";
  const reason = pause && cards.reason(pause.reason);
  const why = reason ?? (isPaused ? cards.pausedElsewhere : undefined);
  return {
    title:
      isPaused && pause
        ? cards.consumerPaused(pause.by, moment(pause.at))
        : t().consumer.states[state === "running" ? "resuming" : state],
    advice: isPaused ? cards.advice.paused : error ? cards.changeRefused : cards.changing,
    why,
    notes: [why],
    button: buttons.system,
  };
}
