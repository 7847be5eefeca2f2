import type { Delivery, Step } from "@todoke/operations/contract";

type Entry = Step | Delivery;

/**
 * How long each entry of a timeline has waited, in milliseconds. A wait begins with the step that
 * made the work possible, which need not be the entry before: all subscribers wait from the sending.
 *
 * @param now epoch milliseconds. An event that is still pending has waited until then.
 * @returns undefined for an entry that has not waited for another, such as an operator's action
 */
export function measureWaits(entries: readonly Entry[], now: number): (number | undefined)[] {
  return entries.map((entry, index) => {
    const [earlier, later] = [entries.slice(0, index), entries.slice(index + 1)];
    const start =
      "kind" in entry
        ? findStartOfStep(entry, earlier, later)
        : findStartOfDelivery(entry, earlier, later);
    if (start?.at === undefined || entry.at === undefined) return undefined;
    const end = isStep(entry, "due") ? now : Date.parse(entry.at);
    // A subscriber can finish before the row is marked sent.
    return Math.max(0, end - Date.parse(start.at));
  });
}

const isStep = (entry: Entry, ...kinds: Step["kind"][]): boolean =>
  "kind" in entry && kinds.includes(entry.kind);

const isRepublish = (entry: Entry): boolean =>
  "action" in entry && entry.action === "event.republish";

function findStartOfStep(step: Step, earlier: Entry[], later: Entry[]): Entry | undefined {
  if (step.kind === "recorded") return earlier.findLast((other) => isStep(other, "received"));
  const isStillPending =
    step.kind === "due" && !later.some((other) => isStep(other, "due", "sent", "parked"));
  if (!isStillPending && !isStep(step, "sent", "parked")) return undefined;
  const previous = earlier.findLast((other) => isStep(other, "recorded", "sent", "parked"));
  if (previous === undefined || !isStep(previous, "sent")) return previous;
  // A sent notification is pending again since an operator's action.
  return earlier.slice(earlier.indexOf(previous)).find(isRepublish);
}

function findStartOfDelivery(
  { state, subscriber }: Delivery,
  earlier: Entry[],
  later: Entry[],
): Entry | undefined {
  const isForSubscriber = (other: Entry) => "action" in other && other.subscriber === subscriber;
  // A job can store its action after the subscriber has finished. The start is then not known.
  if (state !== "handled" || later.some(isForSubscriber)) return undefined;
  return earlier.findLast(
    (other) => isStep(other, "sent") || isRepublish(other) || isForSubscriber(other),
  );
}
