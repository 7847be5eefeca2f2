// A subscriber skips the types that it has no handler for. But a deploy or a rollback can remove a
// handler while its notifications are retrying. Such a notification must become undelivered, and
// not be skipped. Two things show that a handler has wanted it:
//
// - The inbox has a claim of an earlier attempt, and no receipt.
// - That attempt could not write its claim, but the message's retry row says that there was a
//   handler.
import { errorText } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import {
  type Carrier,
  claimOrOutcome,
  type ReceivedNotification,
  type Subscriber,
  type SubscriberOutcome,
} from "./subscriber.ts";

const REMOVED =
  "The subscriber was retrying this notification, and now has no handler for its type";

/**
 * For a notification without a handler: moves it to the undelivered queue if an earlier attempt had
 * a handler.
 *
 * @returns undefined if the notification can be skipped. It never throws.
 */
export async function keepIfWanted(
  notification: ReceivedNotification,
  carrier: Carrier,
  timeLeft: TimeLeft,
  subscriber: Subscriber,
): Promise<SubscriberOutcome | undefined> {
  // A first delivery is skipped without a check. Otherwise each notification of an unwanted type
  // would cost a call.
  if (!carrier.isRepeated) return undefined;
  const claim = await claimIfWanted(notification, carrier, timeLeft, subscriber);
  if (claim.kind === "untried" || claim.kind === "skipped") return undefined;
  if (claim.kind !== "claimed") return claim;

  const notMoved = await carrier.moveToUndelivered(REMOVED, "handler_removed");
  // The claim lists the moved message, so that a redelivery of it is skipped.
  const error =
    notMoved?.cause ?? (await claim.addGivenUp(carrier.messageId).then(() => undefined, errorText));
  // The claim stays without a receipt, so that a resend finds it again.
  await claim.release().catch(() => undefined);
  if (error === undefined) return { kind: "given-up", error: REMOVED };
  // A queue without a dead-letter queue keeps the message until the handler is back.
  return { kind: "given-back", why: "unavailable", error: `${error}. ${REMOVED}` };
}

/**
 * @returns `untried` if neither the inbox nor the retry row shows an earlier attempt with a
 * handler
 */
async function claimIfWanted(
  notification: ReceivedNotification,
  carrier: Carrier,
  timeLeft: TimeLeft,
  subscriber: Subscriber,
): Promise<Awaited<ReturnType<typeof claimOrOutcome>>> {
  const options = { onlyIfTried: true };
  const claim = await claimOrOutcome(notification, timeLeft, subscriber, carrier, options);
  if (claim.kind !== "untried") return claim;
  try {
    if (!(await carrier.hadHandler?.())) return claim;
  } catch (cause) {
    const error = `Its retry row could not be read: ${errorText(cause)}`;
    return { kind: "given-back", why: "unavailable", error };
  }
  return claimOrOutcome(notification, timeLeft, subscriber, carrier);
}
