// A "delay" is the time that the app asks for with `RetryAfter`. Its end is stored as `not_before`:
// in the consumer's retry row, or in a subscriber's claim. A delivery before then is "early". It
// runs none of the code that has asked, and hides the message again.
//
// This file decides whether SQS can keep a message for a delay.
import { daysToSeconds, limits } from "../base/limits.ts";
import type { RequestedPause } from "../base/retry-after.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import type { LazySqs } from "./client.ts";
import type { RetryPolicy } from "./policy.ts";
import { computeLatestReturn, type QueueSettings, readQueueSettings } from "./queue-settings.ts";

/**
 * The end of a delay, in ISO 8601. A header can ask for any time, so the delay is cut to the longest
 * retention of SQS. No queue can keep a message that long, so such a delay is still refused.
 *
 * @param now epoch milliseconds
 */
export function computeNotBefore(pause: RequestedPause, now: number): string {
  const at = "at" in pause ? pause.at : now + Math.ceil(pause.seconds * 1_000);
  const latest = now + daysToSeconds(limits.queueRetentionDays) * 1_000;
  return isoTime(Math.min(Math.max(at, now), latest));
}

/** The text of a refused delay, before the text of the app's error. */
export const describeRefusedDelay = (cause: string): string =>
  `The delay of RetryAfter is too long, because ${cause}. Use a timer for such a delay`;

/**
 * @param notBefore and `now` are epoch milliseconds
 * @returns why the queue cannot keep the message until then; undefined if it can
 */
export function findDelayObstacle(
  record: QueueRecord,
  notBefore: number,
  now: number,
  settings: QueueSettings,
): string | undefined {
  const seconds = (notBefore - now) / 1_000;
  // After a crash, the message would be hidden just as long.
  if (seconds <= settings.visibilitySeconds) return undefined;
  // Each early delivery uses up a receive, and the attempt after the delay needs one too.
  const earlyReceives = Math.ceil(seconds / limits.maxHiddenSeconds) - 1;
  const usedReceives = receiveCount(record) + earlyReceives;
  if (notBefore > computeLatestReturn(record, usedReceives, settings))
    return describeRefusedDelay("SQS could delete the message before its retries have ended");
  if (usedReceives >= (settings.maxReceives ?? Infinity))
    return describeRefusedDelay("the message has too few receives left");
  return undefined;
}

/**
 * Returns the text for a delay that must be refused, or else undefined. It never throws.
 *
 * If SQS does not return the queue's settings, the delay is not refused. The message then gets the
 * usual pause, and its early delivery is checked again.
 */
export type CheckDelay = (record: QueueRecord, notBefore: string) => Promise<string | undefined>;

interface Queue {
  readonly sqs: LazySqs;
  readonly retryPolicy: RetryPolicy;
  readonly clock: () => number;
}

/** For one batch. It reads the queue's settings once, and only for a delay above the usual pause. */
export function createDelayCheck(
  { sqs, retryPolicy, clock }: Queue,
  timeLeft: TimeLeft,
): CheckDelay {
  let reading: Promise<QueueSettings | undefined> | undefined;
  return async (record, notBefore) => {
    const [at, now] = [Date.parse(notBefore), clock()];
    if (!retryPolicy.isAssumed && at - now <= retryPolicy.pauseSeconds * 1_000) return undefined;
    reading ??= readQueueSettings(record.eventSourceARN, sqs, timeLeft);
    const settings = await reading;
    return settings && findDelayObstacle(record, at, now, settings);
  };
}
