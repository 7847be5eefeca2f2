// The warnings and errors for settings that would fail only on AWS. A deploy and the local system
// report them in the same words.
import { limits } from "@todoke/core/base/limits";

/** Less than the 30 seconds that the router waits. */
export const API_TIMEOUT_SECONDS = 28;

/**
 * Todoke calls `Map.groupBy`, which older runtimes lack. The minimum is not Node 24, which refuses
 * a handler with a callback.
 */
const OLDEST_NODE = 22;

export const chooseUsableRuntime = (runtime: string): string =>
  Number(/^nodejs(\d+)/.exec(runtime)?.[1]) < OLDEST_NODE ? `nodejs${OLDEST_NODE}.x` : runtime;

/**
 * @param isKept the runtime was set in `subscribe`, so Todoke keeps it. That handler may use none
 * of Todoke's code, and need this runtime.
 */
export function findRuntimeWarning(
  name: string,
  runtime: string,
  isKept: boolean,
): string | undefined {
  const usable = chooseUsableRuntime(runtime);
  if (usable === runtime) return undefined;
  return isKept
    ? `${name} has the runtime ${runtime}, on which createSubscriber fails for each batch. If its handler uses that, set ${usable} or a later one.`
    : `${name} gets the runtime ${usable}, because Todoke does not run on ${runtime}. Set that runtime or a later one for this function.`;
}

/** For a function on arm64, if the app has not chosen that. Todoke cannot see a layer's architecture. */
export const findLayerWarning = (name: string, layers: readonly unknown[]): string | undefined =>
  layers.length === 0
    ? undefined
    : `${name} has layers and runs on arm64, but SST's default is x86_64. With a layer for x86_64, it cannot start. Set architecture to "x86_64" or "arm64" where you set layers. In a transform, use = and not ??=.`;

/** @see https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html */
export const formatLongTimeoutWarning = (
  name: string,
  seconds: number,
  visibilitySeconds: number,
  usedSeconds: number,
): string =>
  `${name}: its timeout of ${seconds} seconds is longer than its queue's visibility timeout of ${visibilitySeconds}. Lambda refuses to connect such a function to a queue. It runs with ${usedSeconds} seconds. If a $transform sets all timeouts, write args.timeout ??= there, so that Todoke's functions keep their own. For a slow subscriber, then pass timeout to subscribe.`;

/** A function starts no work in its last seconds, so with less time it would do nothing. */
export const isTimeoutTooShort = (timeout: string | undefined): boolean =>
  timeout === undefined || Number(/^([\d.]+) second/.exec(timeout)?.[1]) < limits.minTimeoutSeconds;

export const formatShortTimeoutWarning = (name: string, keptTimeout: unknown): string =>
  `${name} keeps its timeout of ${keptTimeout}. The one from $transform is too short for it.`;

export const findVisibilityFault = (name: string, seconds: number): string | undefined =>
  seconds < limits.minTimeoutSeconds
    ? `${name}: its queue's visibility timeout of ${seconds} seconds is too short for the function. Remove it from your transform.`
    : undefined;

export const findEventQueueFault = (name: string, seconds: number): string | undefined =>
  seconds < limits.visibilitySeconds
    ? `${name}: the queue delivers a message again after ${seconds} seconds, when a consumer may still be processing it. Set its visibilityTimeout to "${limits.visibilitySeconds} seconds".`
    : undefined;

export const formatScheduleWarning = (name: string): string =>
  `${name}: a transform turns its schedule off, so the sweeper does not run on AWS. Pending notifications are not retried, undelivered ones are not stored, and no alert is sent. If you need these, leave out names that start with ${name} in the transform.`;

const formatQueueType = (isFifo: boolean): string => (isFifo ? "FIFO" : "standard");

/** @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_CreateQueue.html */
export const findQueueTypeFault = (
  queue: string,
  isFifo: boolean,
  isDeadLetterQueueFifo: boolean,
): string | undefined =>
  isFifo === isDeadLetterQueueFifo
    ? undefined
    : `${queue} would be a ${formatQueueType(isFifo)} queue with a ${formatQueueType(isDeadLetterQueueFifo)} dead-letter queue, which SQS refuses. With a FIFO topic or deadLetterQueue, set fifo: true in new Todoke. With standard ones, leave it out. If the component is deployed, first read "Switching to FIFO" in docs/procedures.md of Todoke.`;

/**
 * SNS cannot use SQS's AWS-managed key, and drops the messages.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/sns-enable-encryption-for-topic-sqs-queue-subscriptions.html
 */
export const findKeyForSnsFault = (name: string, key: unknown): string | undefined =>
  typeof key === "string" && key.endsWith("alias/aws/sqs")
    ? `${name}: SNS cannot send to a queue with the key alias/aws/sqs, so notifications would be lost. Remove kmsMasterKeyId, or use your own key with a policy that allows SNS.`
    : undefined;
