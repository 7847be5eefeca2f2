// Lambda counts the invocations of a chain to detect loops. In the steady traffic of
// `npm run prove`, a subscriber sends a follow-up event, the "label", for each order. A label can
// share a batch with a later order. If labels inherited Lambda's count, it would therefore keep
// growing, although there is no loop. The traffic proves something only if that count would have
// exceeded Lambda's limit.
import { CONSUMER } from "./app/payload.ts";
import { type Shipment, subscriberOf } from "./plan.ts";
import type { Snapshot } from "./snapshot.ts";

/** Lambda stops a chain at "approximately" 16 invocations, so the traffic must go clearly beyond that. */
export const CONVINCING_COUNT = 20;

/**
 * How high Lambda's count for the consumer would have grown, if each label had inherited the count of
 * its order's batch. A batch takes the highest count of its messages. Without shared batches, it is 2.
 */
export function computeInheritedCount(
  { invocations }: Snapshot,
  traffic: readonly Shipment[],
): number {
  const labelByOrder = new Map(traffic.map(({ order, label }) => [order.id, label.id]));
  const labelCounts = new Map<string, number>();
  const notificationCounts = new Map<string, number>();
  for (const { reader, deliveries } of invocations) {
    const ids = deliveries.map(({ eventId }) => eventId);
    const findHighest = (counts: ReadonlyMap<string, number>) =>
      Math.max(...ids.map((id) => counts.get(id) ?? 0));
    // Only an event's first delivery counts, because a duplicate sends nothing.
    if (reader === CONSUMER) {
      for (const id of ids)
        if (!notificationCounts.has(id)) notificationCounts.set(id, findHighest(labelCounts) + 1);
    } else if (reader === subscriberOf.standard) {
      const labels = ids.flatMap((id) => labelByOrder.get(id) ?? []);
      for (const id of labels)
        if (!labelCounts.has(id)) labelCounts.set(id, findHighest(notificationCounts));
    }
  }
  return Math.max(0, ...notificationCounts.values());
}
