// When `tryApp` delivers a message again: while it waits for another event, after `RetryAfter`, and
// after an error that the test has caught. The queues have their default settings.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { findDelayObstacle } from "@todoke/core/retrying/delays";
import { QUICK_PAUSES_SECONDS } from "@todoke/core/retrying/policy";

/** One delivery of a message. Times are epoch milliseconds. */
export interface Delivery {
  readonly messageId: string;
  readonly sentAt: number;
  readonly attempt: number;
  /** When SQS would deliver it. A message that waits for another event is also tried earlier. */
  readonly at: number;
  /** When it first had to wait for another event. */
  readonly waitingSince?: number | undefined;
}

export const toRecord = (
  message: QueueMessage,
  { messageId, sentAt, attempt }: Delivery,
): QueueRecord => ({
  body: message.body,
  messageAttributes: message.messageAttributes,
  messageId,
  eventSourceARN: "arn:aws:sqs:local:000000000000:events",
  attributes: { ApproximateReceiveCount: String(attempt), SentTimestamp: String(sentAt) },
});

const getBackoffSeconds = ({ attempt }: Delivery): number =>
  QUICK_PAUSES_SECONDS[attempt - 1] ?? limits.visibilitySeconds;

/** The consumer tries a waiting event three times, however short its wait is. */
const LEAST_WAIT_SECONDS = (limits.missingRowMaxReceives - 1) * limits.visibilitySeconds;
const LONGEST_WAIT_SECONDS = daysToSeconds(limits.queueRetentionDays - 1);
/** A long wait is tried less often than on AWS, to keep the test fast. */
const TRIES_OF_LONG_WAIT = 100;

/** @returns the time of the next try, or undefined if the wait is over */
export function planWait(delivery: Delivery, waitSeconds: number, now: number): number | undefined {
  // NaN waits as long as Infinity, as in the consumer.
  const allowed = Math.min(
    Number.isNaN(waitSeconds) ? Infinity : waitSeconds,
    LONGEST_WAIT_SECONDS,
  );
  const end = (delivery.waitingSince ?? now) + Math.max(allowed, LEAST_WAIT_SECONDS) * 1_000;
  if (now < delivery.at) return delivery.at;
  if (now >= end) return undefined;
  const isQuick = delivery.attempt <= QUICK_PAUSES_SECONDS.length;
  const seconds = Math.max(getBackoffSeconds(delivery), isQuick ? 0 : allowed / TRIES_OF_LONG_WAIT);
  return Math.min(end, now + Math.ceil(seconds) * 1_000);
}

/** An early try of a waiting message does not happen on AWS, so it uses up no attempt. */
export function toNextDelivery(
  delivery: Delivery,
  at: number,
  isWait: boolean,
  now: number,
): Delivery {
  if (isWait && now < delivery.at) return delivery;
  const waitingSince = isWait ? (delivery.waitingSince ?? now) : undefined;
  return { ...delivery, at, attempt: delivery.attempt + 1, waitingSince };
}

export const planRetry = (delivery: Delivery, now: number): number =>
  now + getBackoffSeconds(delivery) * 1_000;

/** `RetryAfter` never shortens the backoff. */
export const planDelay = (delivery: Delivery, notBefore: string, now: number): number =>
  Math.max(Date.parse(notBefore), planRetry(delivery, now));

/** @returns why SQS would not deliver the message again after this delay, if it would not */
export function findDelayFault(
  delivery: Delivery,
  notBefore: string,
  now: number,
  maxReceives: number,
): string | undefined {
  if (delivery.attempt >= maxReceives) return `All ${maxReceives} attempts are used up`;
  const record = toRecord({ body: "", messageAttributes: {} }, delivery);
  return findDelayObstacle(record, Date.parse(notBefore), now, {
    visibilitySeconds: limits.visibilitySeconds,
    retentionSeconds: daysToSeconds(limits.queueRetentionDays),
    maxReceives,
  });
}
