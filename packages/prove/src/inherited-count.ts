import { CONSUMER } from "./app/payload.ts";
import { type Shipment, subscriberOf } from "./plan.ts";
import type { Snapshot } from "./snapshot.ts";

/** Lambda stops a chain at "approximately" 16 invocations, so the traffic must go clearly beyond that. */
export const CONVINCING_COUNT = 20;

/**
 * How high Lambda's count for the consumer would have grown, if each label had inherited the count of
 * its order's batch. A batch takes the highest count of its messages. Without shared batches, it is 2.
 */
export function inheritedCount({ invocations }: Snapshot, traffic: readonly Shipment[]): number {
  const labelOf = new Map(traffic.map(({ order, label }) => [order.id, label.id]));
  const ofLabels = new Map<string, number>();
  const ofNotifications = new Map<string, number>();
  for (const { reader, deliveries } of invocations) {
    const ids = deliveries.map(({ eventId }) => eventId);
    const highest = (counts: ReadonlyMap<string, number>) =>
      Math.max(...ids.map((id) => counts.get(id) ?? 0));
    // Only an event's first delivery counts, because a duplicate sends nothing.
    if (reader === CONSUMER) {
      for (const id of ids)
        if (!ofNotifications.has(id)) ofNotifications.set(id, highest(ofLabels) + 1);
    } else if (reader === subscriberOf.standard) {
      const labels = ids.flatMap((id) => labelOf.get(id) ?? []);
      for (const id of labels) if (!ofLabels.has(id)) ofLabels.set(id, highest(ofNotifications));
    }
  }
  return Math.max(0, ...ofNotifications.values());
}
