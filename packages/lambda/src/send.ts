import { randomUUID } from "node:crypto";
import { limits } from "@todoke/core/base/limits";
import { sleep, type TimeLeft } from "@todoke/core/base/time";
import { sendInTransaction } from "@todoke/core/sending/in-transaction";
import { type OutgoingEvent, toOutgoingEvents } from "@todoke/core/sending/outgoing-event";
import { type Send, sendEvents } from "@todoke/core/sending/send";
import { trialQueue } from "@todoke/core/sending/trial-queue";
import { createSenderTransaction } from "@todoke/postgres/sender";
import { Resource } from "sst";
import { findComponentOfQueue, requireLinkedQueueUrl } from "./linked-queue.ts";
import { createWarningLogger } from "./log.ts";
import { ownQueueUrl } from "./settings.ts";

const warn = createWarningLogger("send");

/**
 * Sends one event, or several of one type, to the component that this function links. It first
 * checks every payload as the consumer will: as JSON, with the definition's schema and `eventId`.
 * It does not run `load`, `write` or `notify`, or the consumer's `split`, `ignore` and `overrideType`.
 *
 * @param definition a result of `defineEvent`, or only its `type`, `schema` and `eventId`
 * @param payloads the schema's input, and not its output, which `write` and `load` get: the consumer
 * runs the schema on what you pass. An array is several payloads. Put a payload that is an array into
 * another array.
 * @throws SendRefused if a payload or an option is invalid, or no component is linked. Nothing was sent.
 * @throws SendFailed if SQS did not accept some events. Sending all of them again is safe.
 * @example
 * await db.transaction(async (tx) => {
 *   await tx.insert(orders).values(order);
 *   await send(orderPlaced, { orderId: order.id }, { tx });
 * });
 * @example
 * await send(invoicePaid, { invoiceId: "I-1", customerId: "C-7", yen: 500 });
 */
export const send: Send = async (definition, payloads, options) => {
  const toEvents = () => toOutgoingEvents(definition, payloads, options, warn);
  // An undefined `tx` is refused too. Ignoring it would remove the guarantee without a sign.
  if (options && "tx" in options) {
    return sendInTransaction(
      createSenderTransaction(options.tx),
      randomUUID(),
      toEvents,
      (events) => sendToComponent(events, createSendDeadline(events), options.to),
    );
  }
  // The caller's deadline is unknown. Each request still has its own timeout.
  await sendToComponent(toEvents(), () => Number.POSITIVE_INFINITY, options?.to);
};

/**
 * For a caller that must not wait long for an SQS that hangs: about seven seconds. On FIFO, each event
 * of a group needs a request of its own.
 */
export function createSendDeadline(events: readonly OutgoingEvent[]): TimeLeft {
  const end = performance.now() + limits.stopStartingMilliseconds + 5_000 + 50 * events.length;
  return () => end - performance.now();
}

/** @param defaultQueueUrl gets the events if `to` names no component */
export async function sendToComponent(
  events: readonly OutgoingEvent[],
  timeLeft: TimeLeft,
  to: string | undefined,
  defaultQueueUrl?: string,
): Promise<void> {
  const trial = trialQueue.getStore()?.(to);
  if (trial) return sendEvents(events, timeLeft, trial);
  const queueUrl = (to === undefined && defaultQueueUrl) || requireLinkedQueueUrl(Resource, to);
  // Loaded here: a subscriber that sends nothing never needs the SQS client.
  const sqs = (await import("./sqs.ts")).sqsFor(queueUrl);
  const isToOtherComponent = ownQueueUrl !== undefined && queueUrl !== ownQueueUrl;
  const component = isToOtherComponent ? findComponentOfQueue(Resource, queueUrl) : undefined;
  await sendEvents(events, timeLeft, { sqs, queueUrl, component, sleep, random: Math.random });
}
