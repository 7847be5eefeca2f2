import type { Cause, Progress } from "@todoke/operations/contract";
import type { Format } from "./format.ts";

/**
 * What the events of a cause hold back on a FIFO queue. Viewers and alerts are not told the group.
 *
 * @param progress of the function that retries them
 * @returns an empty text on a standard queue
 */
export function describeHeldGroups(
  { held_groups = 0, held_messages = 0, event_id, message_group_id: group }: Cause,
  progress: Progress | undefined,
  { t, number }: Format,
): string {
  if (held_groups === 0) return "";
  const { fifo, holdsGroup } = t().overview.cards;
  const { waiting = 0, retrying = 0 } = progress ?? {};
  const isNamed = event_id !== undefined && group !== undefined;
  return [
    isNamed && holdsGroup(event_id, group),
    (!isNamed || held_groups > 1) && fifo.heldGroups(number(held_groups)),
    held_messages > 0 && fifo.heldMessages(number(held_messages)),
    held_messages > 0 &&
      waiting > retrying &&
      fifo.onlyDelivered(number(retrying), number(waiting)),
  ]
    .filter(Boolean)
    .join("");
}
