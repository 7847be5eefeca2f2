import type { Delivery, Step } from "@todoke/operations/contract";

export const isRerunOf = ({ subscriber }: Delivery, entry: Step | Delivery): boolean =>
  "action" in entry && entry.action === "subscriber.rerun" && entry.subscriber === subscriber;

/**
 * Puts the deliveries among the steps, which keep their order.
 *
 * A subscriber can finish before the row is marked, so no delivery stands before the first `sent`.
 * It can also finish before a job has stored its result, so none stands before its own Repeat handler.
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
    const cause = Math.max(
      firstSent,
      entries.findLastIndex((entry) => isRerunOf(delivery, entry)),
    );
    const later = entries.findIndex((entry, index) => index > cause && (entry.at ?? "") > at);
    entries.splice(later === -1 ? entries.length : later, 0, delivery);
  }
  return [...entries, ...unfinished];
}
