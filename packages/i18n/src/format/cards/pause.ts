import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/**
 * The wording that replaces that of a failure on a card, if all the failing events have thrown
 * `RetryAfter`. Undefined otherwise.
 */
export function describeRequestedPause(
  name: string,
  { cause, cards, format, held, overview }: CardFacts,
): Wording | undefined {
  if (cause.paused_until === undefined) return undefined;
  const words = cards.pause;
  // SQS does not say to which groups the waiting messages belong, so the pause can hide a stall.
  const long = words.long + (overview.fifo ? words.mayHide : "");
  return {
    title: words.title(name),
    effect: words.effect(format.moment(cause.paused_until)) + held,
    advice: cause.severity === "info" ? words.short : long,
    error: undefined,
    errorHint: undefined,
  };
}
