// The calls to SNS: publishing in batches, and reading the topic's size limit. publisher.ts uses
// them.
import {
  GetTopicAttributesCommand,
  PublishBatchCommand,
  type PublishBatchResponse,
  type SNSClient,
} from "@aws-sdk/client-sns";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorName, errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { abortBefore, type Clock, type TimeLeft } from "../base/time.ts";
import {
  messageAttributes,
  type Notification,
  notificationBytes,
} from "../definition/notification.ts";
import { sha256Hex } from "../messages/fingerprint.ts";

/** The notification of one recorded event. */
export interface TopicEntry {
  readonly eventId: string;
  readonly eventType: string;
  readonly notification: Notification;
  /** The message group that the event was sent with, on a FIFO or a standard queue. */
  readonly groupId: string | undefined;
  /** If an operator has made a sent event pending again: the id that SNS gave its last notification. */
  readonly earlierMessageId?: string | undefined;
}

export type EntryOutcome =
  /** SNS returned a message id for this entry. */
  | { readonly kind: "acknowledged"; readonly messageId: string }
  /** SNS refused this entry. `permanent` is true if the entry's content is the cause. */
  | { readonly kind: "refused"; readonly error: string; readonly permanent: boolean }
  /** SNS may or may not have it. The event stays pending and is published again. */
  | { readonly kind: "unknown"; readonly error: string }
  | { readonly kind: "not-started" };

export interface Topic {
  /**
   * Publishes up to ten entries per request and reads every entry's result, because PublishBatch
   * answers 200 even if entries failed. A request that is refused for its content is split until
   * the invalid entry is found. The others are published.
   *
   * @returns one outcome per entry, in the order given; it never throws
   * @see https://docs.aws.amazon.com/sns/latest/api/API_PublishBatch.html
   */
  publish(entries: readonly TopicEntry[], timeLeft: TimeLeft): Promise<readonly EntryOutcome[]>;
  /** Reads the topic's `MaximumMessageSize`, at most once a minute. It never throws. */
  sizeLimit(timeLeft: TimeLeft): Promise<SizeLimit>;
}

export interface SizeLimit {
  readonly maxBytes: number;
  /** Set if SNS did not answer. `maxBytes` is then the last known limit, or SNS's default. */
  readonly error?: string;
}

const SIZE_LIMIT_CACHE_MILLISECONDS = 60_000;
/**
 * Short, because recording waits for the call that reads the limit, and must go on while SNS is
 * down.
 */
const SIZE_LIMIT_TIMEOUT_MILLISECONDS = 2_000;

const REQUEST = {
  maxEntries: limits.publishBatchEntries,
  bytesOf: (entry: TopicEntry) => notificationBytes(entry, entry.notification),
};

export function createTopic(sns: SNSClient, topicArn: string, clock: Clock = Date.now): Topic {
  const isFifo = topicArn.endsWith(".fifo");
  let cachedLimit: (SizeLimit & { readonly readAt: number }) | undefined;
  const readSizeLimit = async (timeLeft: TimeLeft): Promise<SizeLimit> => {
    try {
      const cappedTimeLeft = () => Math.min(timeLeft(), SIZE_LIMIT_TIMEOUT_MILLISECONDS);
      const { Attributes } = await sns.send(new GetTopicAttributesCommand({ TopicArn: topicArn }), {
        abortSignal: abortBefore(cappedTimeLeft, 0),
      });
      return { maxBytes: Number(Attributes?.MaximumMessageSize) || limits.notificationBytes };
    } catch (error) {
      const maxBytes = cachedLimit?.maxBytes ?? limits.notificationBytes;
      // A topic in another account may allow only Publish. Waiting would not change that.
      const isDenied = /Authorization|AccessDenied/.test(errorName(error));
      return isDenied ? { maxBytes } : { maxBytes, error: errorText(error) };
    }
  };
  const sizeLimit = async (timeLeft: TimeLeft): Promise<SizeLimit> => {
    if (
      cachedLimit === undefined ||
      clock() - cachedLimit.readAt >= SIZE_LIMIT_CACHE_MILLISECONDS
    ) {
      cachedLimit = { ...(await readSizeLimit(timeLeft)), readAt: clock() };
    }
    return cachedLimit;
  };
  const publishBatch = async (
    batch: readonly TopicEntry[],
    timeLeft: TimeLeft,
  ): Promise<EntryOutcome[]> => {
    if (timeLeft() < limits.stopStartingMilliseconds) {
      return batch.map(() => ({ kind: "not-started" }));
    }
    const PublishBatchRequestEntries = batch.map((entry, index) => toEntry(entry, index, isFifo));
    try {
      const response = await sns.send(
        new PublishBatchCommand({ TopicArn: topicArn, PublishBatchRequestEntries }),
        { abortSignal: abortBefore(timeLeft, 1_000) },
      );
      return batch.map((_, index) => parseEntryOutcome(String(index), response));
    } catch (error) {
      if (!blamesContent(error))
        return batch.map(() => ({ kind: "unknown", error: errorText(error) }));
      if (batch.length === 1)
        return [{ kind: "refused", error: errorText(error), permanent: true }];
      // The topic's size limit also applies to a whole request, and this request was over it. Read
      // the limit now, so that later calls pack their requests to fit.
      if (errorName(error).startsWith("BatchRequestTooLong")) await sizeLimit(timeLeft);
      const middle = Math.ceil(batch.length / 2);
      const firstOutcomes = await publishBatch(batch.slice(0, middle), timeLeft);
      return [...firstOutcomes, ...(await publishBatch(batch.slice(middle), timeLeft))];
    }
  };
  return {
    sizeLimit,
    async publish(entries, timeLeft) {
      const batches = inBatches(entries, {
        ...REQUEST,
        maxBytes: cachedLimit?.maxBytes ?? limits.notificationBytes,
      });
      const outcomes = await pMap(batches, (batch) => publishBatch(batch, timeLeft), {
        concurrency: limits.concurrency,
      });
      return outcomes.flat();
    },
  };
}

/**
 * True if an error (`Code: message`) is about throttling, the topic's KMS key or permissions. SNS
 * reports these with `SenderFault: true`, but no event causes them.
 */
export const isOutage = (error: string): boolean =>
  /^[^:]*(Thrott|TooManyRequests|LimitExceeded|KMS|Authorization|AccessDenied)/i.test(error);

/**
 * True if SNS refused a request for an attribute, a text or its size. A wrong topic ARN has the
 * same error name, but no entry causes it.
 */
const blamesContent = (error: unknown): boolean =>
  /InvalidParameter|ParameterValueInvalid|Validation|BatchRequestTooLong/.test(errorName(error)) &&
  !/TopicArn/i.test(errorText(error));

function toEntry(entry: TopicEntry, index: number, isFifo: boolean) {
  const attributes = Object.entries(messageAttributes(entry, entry.notification));
  const { subject, body } = entry.notification;
  return {
    Id: String(index),
    Message: body,
    ...(subject === undefined ? {} : { Subject: subject }),
    MessageAttributes: Object.fromEntries(
      attributes.map(([name, value]) => [name, { DataType: "String", StringValue: value }]),
    ),
    // A standard topic passes the group on to SQS subscribers, for fair queuing.
    ...(entry.groupId === undefined ? {} : { MessageGroupId: entry.groupId }),
    ...(isFifo
      ? {
          MessageGroupId: entry.groupId ?? "none",
          MessageDeduplicationId: computeDeduplicationId(entry),
        }
      : {}),
  };
}

/**
 * A FIFO topic acknowledges and drops a message whose id it has seen in the last five minutes. That
 * removes the copy after a crash, but must not remove an operator's republish. So each republish has
 * an id of its own, which all its attempts share.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/fifo-message-dedup.html
 */
function computeDeduplicationId({ eventType, eventId, earlierMessageId }: TopicEntry): string {
  // The type is included, because another component on this topic can have the same id.
  const event = `${eventType}\t${eventId}`;
  // Hashed, because an event id can be longer than the 128 characters of a deduplication id.
  return sha256Hex(earlierMessageId === undefined ? event : `${event}\t${earlierMessageId}`);
}

/** Looks up by id, because SNS returns failed and successful entries in separate lists. */
function parseEntryOutcome(id: string, response: PublishBatchResponse): EntryOutcome {
  const messageId = response.Successful?.find((success) => success.Id === id)?.MessageId;
  if (messageId !== undefined) return { kind: "acknowledged", messageId };
  const failed = response.Failed?.find((failure) => failure.Id === id);
  if (failed === undefined) return { kind: "unknown", error: "SNS did not answer for this entry" };
  const error = `${failed.Code}: ${failed.Message ?? ""}`;
  return { kind: "refused", error, permanent: failed.SenderFault === true && !isOutage(error) };
}
