import type { Delivery, Step } from "@todoke/operations/contract";

export const isRerunOfDelivery = ({ subscriber }: Delivery, entry: Step | Delivery): boolean =>
  "action" in entry && entry.action === "subscriber.rerun" && entry.subscriber === subscriber;

/**
 * Merges the deliveries to subscribers into an event's steps, by time. The steps keep their order.
 *
 * A subscriber can finish before the inbox row is marked sent, so no delivery is put before the
 * first `sent`. It can also finish before a job has stored its result, so no delivery is put before
 * its own Repeat handler. An unfinished delivery comes last: each attempt changes its time, and
 * would move it.
 */
export function mergeTimeline(
  steps: readonly Step[],
  deliveries: readonly Delivery[],
): (Step | Delivery)[] {
  const firstSent = steps.findIndex(({ kind }) => kind === "sent");
  const entries: (Step | Delivery)[] = [...steps];
  const unfinished: Delivery[] = [];
  for (const delivery of deliveries) {
    const { state, at } = delivery;
    if (state !== "handled" || at === undefined) {
      unfinished.push(delivery);
      continue;
    }
    const causeIndex = Math.max(
      firstSent,
      entries.findLastIndex((entry) => isRerunOfDelivery(delivery, entry)),
    );
    const laterIndex = entries.findIndex(
      (entry, index) => index > causeIndex && (entry.at ?? "") > at,
    );
    entries.splice(laterIndex === -1 ? entries.length : laterIndex, 0, delivery);
  }
  return [...entries, ...unfinished];
}
