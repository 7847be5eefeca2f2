// The consumer's part in ending a loop of events. messages/depth.ts says how the depth travels.
import { limits } from "../base/limits.ts";
import { printable } from "../base/text.ts";
import { readLabel } from "../messages/attributes.ts";
import { type Depth, FIRST, type PlaceInChain } from "../messages/depth.ts";
import type { RefusedEvent } from "./content.ts";
import type { Identified, RunInput } from "./definition-run.ts";

/** A redrive starts the count again. Otherwise the last event of a long chain could never be recorded. */
const placeOf = ({ unwrapped, arrival }: RunInput): PlaceInChain | undefined =>
  readLabel(arrival.record.messageAttributes) ? undefined : unwrapped.place;

export const depthOf = (run: RunInput): Depth => placeOf(run)?.depth ?? FIRST;

/** The batch looks the event up before it stores the dead letter: a duplicate ends its chain anyway. */
export function refuseIfTooDeep(
  { eventId, type, compare }: Identified,
  run: RunInput,
): RefusedEvent | undefined {
  const place = placeOf(run);
  if (place === undefined || place.depth === "unknown" || place.depth <= limits.chainEvents)
    return undefined;
  return {
    kind: "refused",
    reason: "chain_too_long",
    detail: `This ${type.type} was caused by ${printable(place.causeType, 200)}, in a chain that already has ${limits.chainEvents} events. That looks like a loop`,
    eventId,
    eventType: type.type,
    identified: { eventId, mismatch: compare(new Map(), true).mismatch },
  };
}
