import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/**
 * The wording of the card for a consumer or a subscriber that is behind. The result has a title
 * only if the queue has grown.
 *
 * @param queued the sentence that says how much waits
 */
export function describeBehind(
  name: string,
  queued: string,
  { cause, progress, overview, format, cards }: CardFacts,
): Partial<Wording> & Pick<Wording, "advice"> {
  const { since = "", reason, count = 0 } = cause;
  const { moment, number } = format;
  const {
    growing_since,
    arriving_per_minute: arriving = 0,
    finished_per_minute: finished = 0,
  } = progress ?? {};
  // `reason` is the most common one among the failures that no other card reports, and `count` says
  // how many have it. A hot row is one that many events change at the same time.
  const isHotRow = reason === "row_changed" || reason === "transaction_conflict";
  const retried = isHotRow ? cards.conflicts(number(count)) : cards.retried(number(count));
  const why = reason === undefined ? "" : retried;
  const topic = isHotRow ? "hotRow" : "behind";
  // A few failures do not explain a queue that grows.
  const isDueToFailures =
    reason !== undefined && (growing_since === undefined || count * 2 >= (progress?.backlog ?? 0));
  const adviceKey = isDueToFailures && !isHotRow ? "keepFailing" : topic;
  const advice = cards.advice[adviceKey] + (overview.fifo ? cards.fifo[topic] : "");
  if (growing_since === undefined)
    return { effect: queued + (since && cards.oldestFrom(moment(since))) + why, advice };
  return {
    title: arriving < finished ? cards.shrinks(name) : cards.grows(name),
    effect: queued + cards.rates(number(arriving), number(finished)) + why,
    advice,
  };
}
