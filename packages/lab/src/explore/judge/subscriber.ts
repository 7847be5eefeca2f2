import type { SentEvent } from "../queue.ts";
import type { Process } from "../state.ts";
import type { Change } from "../store.ts";
import type { Judge } from "./judge.ts";

// The explorer's checks of the subscriber. For each parcel, the subscriber buys a label from a
// simulated shop with `remember`, and passes it on with `send`. For a returned parcel, it first
// writes its row with `once`, and sends an email.

/** The id of the event that the subscriber sends for a parcel. */
export const toLabelEventId = (eventId: string): string => `${eventId}-label`;

/**
 * Answers a call to the shop. A call may be repeated only if its result never reached the store,
 * and a crash or a failed call explains that.
 *
 * @param isAnswered false if the shop's response is lost
 * @returns a new label
 */
export function sellLabel(judge: Judge, eventId: string, by: Process, isAnswered: boolean): string {
  const earlier = judge.labels.find(
    (label) =>
      label.eventId === eventId &&
      (label.isStored || (label.isAnswered && !label.by.hadStorageFault)),
  );
  if (earlier) {
    const state = earlier.isStored ? "was stored" : "could be stored";
    judge.violate(
      "one effect",
      `a second label was bought for ${eventId}, although the first ${state}`,
    );
  }
  const text = `<label ${judge.labels.length + 1}>`;
  judge.labels.push({ eventId, text, by, isAnswered, isStored: false });
  return text;
}

/** The consumer skips only equal copies. With another label, the event becomes a dead letter. */
export function checkSentLabel(judge: Judge, { eventId, payload }: SentEvent): void {
  if (judge.versionsOf(eventId).some((other) => other.payload.note !== payload.note))
    judge.violate("one effect", `${eventId} was sent with two different labels`);
}

/** Answers a call to the mail service. The email follows `once`, so its row must be committed. */
export function acceptEmail(judge: Judge, eventId: string): void {
  if (!judge.state.store.rows("Handled").has(eventId))
    judge.violate("steps of a subscriber", `once has resolved, but ${eventId} has no row`);
  judge.emailed.add(eventId);
}

/** Call it when the subscriber has finished a message, which SQS then deletes. */
export function checkFinished(judge: Judge, eventId: string, outcome: string): void {
  if (!judge.state.store.rows("Handled").has(eventId))
    judge.violate("no loss", `the subscriber answers ${outcome}, but has not handled ${eventId}`);
  if (judge.isReturned(eventId) && !judge.emailed.has(eventId)) {
    judge.violate(
      "steps of a subscriber",
      `the subscriber answers ${outcome}, but has not sent the email of ${eventId}`,
    );
  }
}

/** Notes which labels are stored, and checks the receipts of parcels. */
export function checkSubscriberReceipts(judge: Judge, changes: readonly Change[]): void {
  for (const { table, key, after } of changes) {
    if (table !== "SubscriberInbox") continue;
    const storedLabels = judge.labels.filter(({ text }) =>
      JSON.stringify(after ?? {}).includes(text),
    );
    for (const label of storedLabels) label.isStored = true;
    const eventId = key.replace(/^.*?\//, "");
    if (!after?.done_at || !judge.isParcel(eventId)) continue;
    // Once the receipt exists, no later delivery would send the email, or the label's event.
    if (judge.isReturned(eventId) && !judge.emailed.has(eventId))
      judge.violate("steps of a subscriber", `${key} has its receipt before its email`);
    if (judge.versionsOf(toLabelEventId(eventId)).length === 0)
      judge.violate("no loss", `${key} has its receipt, but SQS has not accepted its event`);
    if (storedLabels.length > 0)
      judge.violate("payloads expire", `the receipt ${key} holds the label`);
  }
}
