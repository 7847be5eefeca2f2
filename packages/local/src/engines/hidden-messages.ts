// Reads and shortens the waits of messages: visibility timeouts and delays. The local system needs
// this, and SQS's API cannot do it.
import { getChangedVisibility, type SqsQueue } from "./fauxqs.ts";

/** A message that was received, and is neither deleted nor visible again. */
export interface HiddenMessage {
  readonly receiptHandle: string;
  /** The latest ChangeMessageVisibility since that receive, if there was one. */
  changedSeconds(): number | undefined;
  /** In epoch milliseconds, by the machine's clock. */
  visibleAt(): number;
  /** Makes it visible earlier. */
  shorten(milliseconds: number): void;
  /** Raises its receive count to this number, unless it is higher. */
  countReceives(receives: number): void;
}

export function findHiddenMessage(
  queue: SqsQueue,
  receiptHandle: string,
): HiddenMessage | undefined {
  const inflight = queue.inflightMessages.get(receiptHandle);
  if (inflight === undefined) return undefined;
  const { message } = inflight;
  return {
    receiptHandle,
    changedSeconds: () => getChangedVisibility(inflight),
    visibleAt: () => inflight.visibilityDeadline,
    shorten(milliseconds) {
      inflight.visibilityDeadline -= milliseconds;
    },
    countReceives(receives) {
      message.approximateReceiveCount = Math.max(message.approximateReceiveCount, receives);
    },
  };
}

export const listHiddenMessages = (queue: SqsQueue): HiddenMessage[] =>
  [...queue.inflightMessages.keys()].flatMap((handle) => findHiddenMessage(queue, handle) ?? []);

/**
 * Shortens the delays of messages that were sent with `DelaySeconds`. Only standard queues have
 * such messages.
 */
export function shortenDelays({ delayedMessages }: SqsQueue, milliseconds: number): void {
  for (const message of delayedMessages) {
    if (message.delayUntil !== undefined) message.delayUntil -= milliseconds;
  }
}
