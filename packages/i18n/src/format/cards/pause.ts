import type { Wording } from "./card.ts";
import type { CardFacts } from "./facts.ts";

/**
 * The wording for a card whose failing events have all thrown `RetryAfter`. It replaces the usual
 * wording of a failure.
 *
 * @returns undefined if the cause is not such a pause
 */
export function describeRequestedPause(
  name: string,
  { cause, cards, format, held, overview }: CardFacts,
): Wording | undefined {
  if (cause.paused_until === undefined) return undefined;
  const words = cards.pause;
  // SQS does not say to which groups the waiting messages belong, so the pause can hide a stall.
  const longPauseAdvice = words.long + (overview.fifo ? words.mayHide : "");
  const why = words.effect(format.moment(cause.paused_until));
  return {
    title: words.title(name),
    why,
    effect: why + held,
    advice: cause.severity === "info" ? words.short : longPauseAdvice,
    error: undefined,
    errorHint: undefined,
  };
}
