// A subscriber skips the types that it has no handler for. But a deploy or a rollback can remove a
// handler while its notifications are retrying. A claim without a receipt shows that, and such a
// notification becomes undelivered. If the inbox has failed and has no claim, the retry row shows it.
import { errorText } from "../base/errors.ts";
import type { TimeLeft } from "../base/time.ts";
import {
  type Carrier,
  claimOrOutcome,
  type ReceivedNotification,
  type Subscriber,
  type SubscriberOutcome,
  warnerOf,
} from "./subscriber.ts";

const REMOVED =
  "The subscriber was retrying this notification, and now has no handler for its type";

/** @returns undefined if the notification can be skipped. It never throws. */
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
  const error =
    notMoved?.cause ?? (await claim.addGivenUp(carrier.messageId).then(() => undefined, errorText));
  // The claim stays without a receipt, so that a resend finds it again.
  await claim.release().catch(() => undefined);
  if (error === undefined) return { kind: "given-up", error: REMOVED };
  if (!notMoved?.hasNoQueue)
    return { kind: "given-back", why: "unavailable", error: `${error}. ${REMOVED}` };
  warnerOf(notification, subscriber)({ code: "handler_removed" });
  return undefined;
}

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
