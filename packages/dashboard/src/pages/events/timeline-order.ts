import type { Delivery, Step } from "@todoke/api/contract";

/**
 * Puts the deliveries among the steps, which keep their order.
 *
 * A subscriber can finish before the row is marked, so no delivery stands before the first `sent`.
 * An unfinished delivery comes last: each attempt changes its time, and would move it.
 */
export function inTimeOrder(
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
    const later = entries.findIndex((entry, index) => index > firstSent && (entry.at ?? "") > at);
    entries.splice(later === -1 ? entries.length : later, 0, delivery);
  }
  return [...entries, ...unfinished];
}
