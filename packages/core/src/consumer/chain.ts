// Ends a loop of events: the consumer refuses an event whose chain is too long. messages/depth.ts
// says what a chain is, and how the depth is passed on.
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { readLabel } from "../messages/attributes.ts";
import { type Depth, FIRST, type PlaceInChain } from "../messages/depth.ts";
import type { RefusedEvent } from "./content.ts";
import type { Identified, RunInput } from "./definition-run.ts";

/**
 * A redrive, which has a label, starts the count again. Otherwise the last event of a long chain
 * could never be recorded.
 */
const findPlaceInChain = ({ unwrapped, arrival }: RunInput): PlaceInChain | undefined =>
  readLabel(arrival.record.messageAttributes) ? undefined : unwrapped.place;

export const getChainDepth = (run: RunInput): Depth => findPlaceInChain(run)?.depth ?? FIRST;

/**
 * Refuses an event whose chain is too long. The refusal has `identified`, with which the consumer
 * looks the event up before it stores the dead letter. A duplicate gets no dead letter, because it
 * is skipped, which ends its chain anyway.
 */
export function refuseIfTooDeep(
  { eventId, type, compare }: Identified,
  run: RunInput,
): RefusedEvent | undefined {
  const place = findPlaceInChain(run);
  if (place === undefined || place.depth === "unknown" || place.depth <= limits.chainEvents)
    return undefined;
  return {
    kind: "refused",
    reason: "chain_too_long",
    detail: `This ${type.type} was caused by ${printable(place.causeType, 200)}, in a chain that already has ${limits.chainEvents} events. That looks like a loop. If the chain repeats or delays work on purpose, see docs/timers.md`,
    eventId,
    eventType: type.type,
    // The arguments say that the definition has read no field yet, and may read more.
    identified: { eventId, mismatch: compare(new Map(), true).mismatch },
  };
}
