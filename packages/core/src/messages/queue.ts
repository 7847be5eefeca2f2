import type { SQSClient } from "@aws-sdk/client-sqs";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { messageBytes, type QueueMessage, toSdkAttributes } from "./attributes.ts";
import { removeLineage } from "./lineage.ts";

export interface OutgoingMessage extends QueueMessage {
  readonly groupId: string | undefined;
  /** A FIFO queue drops a second message with this id within five minutes. */
  readonly deduplicationId: string;
  /** Not for a FIFO queue. @default the queue's own delay */
  readonly delaySeconds?: number | undefined;
  /**
   * The message carries the depth of its chain (see depth.ts), so it does not need Lambda's count
   * of invocations.
   */
  readonly hasDepth?: boolean;
}

export type SendOutcome =
  | { readonly kind: "sent"; readonly messageId: string }
  | { readonly kind: "unsent"; readonly error: string };

/** For the error of an outcome, which begins with SQS's code for an entry or for a request. */
export const isTooLong = (error: string): boolean =>
  /^[^:]*(InvalidParameterValue|TooLong)/.test(error);

/** Whether SQS refuses this message, and may still accept others. */
export const isFaultOfMessage = (error: string): boolean =>
  isTooLong(error) || /^[^:]*InvalidMessageContents/.test(error);

/**
 * Sends messages to an SQS queue in batches, and reads the result of each entry.
 *
 * @returns one outcome per message, in the order given. Errors of SQS are outcomes.
 */
export async function sendToQueue(
  sqs: SQSClient,
  QueueUrl: string,
  messages: readonly OutgoingMessage[],
  timeLeft: TimeLeft,
): Promise<readonly SendOutcome[]> {
  // Loaded here: a consumer that has no dead letters never needs the SQS client.
  const { SendMessageBatchCommand } = await import("@aws-sdk/client-sqs");
  const fifo = QueueUrl.endsWith(".fifo");
  const toUnsent = (error: string): SendOutcome => ({ kind: "unsent", error });

  async function sendBatch(batch: readonly OutgoingMessage[]): Promise<SendOutcome[]> {
    if (timeLeft() < limits.stopStartingMilliseconds) {
      return batch.map(() => toUnsent("No time was left"));
    }
    const Entries = batch.map(
      ({ body, messageAttributes, groupId, deduplicationId, delaySeconds }, index) => ({
        Id: String(index),
        MessageBody: body,
        MessageAttributes: toSdkAttributes(messageAttributes),
        MessageGroupId: groupId ?? (fifo ? deduplicationId : undefined),
        MessageDeduplicationId: fifo ? deduplicationId : undefined,
        DelaySeconds: delaySeconds,
      }),
    );
    const command = new SendMessageBatchCommand({ QueueUrl, Entries });
    if (batch.every(({ hasDepth }) => hasDepth)) removeLineage(command);
    try {
      const { Successful = [], Failed = [] } = await sqs.send(command, {
        abortSignal: abortBefore(timeLeft, 1_000),
      });
      return Entries.map(({ Id }) => {
        const sent = Successful.find((entry) => entry.Id === Id);
        if (sent) return { kind: "sent", messageId: sent.MessageId ?? "" };
        const failed = Failed.find((entry) => entry.Id === Id);
        return toUnsent(failed ? `${failed.Code}: ${failed.Message ?? ""}` : "SQS gave no result");
      });
    } catch (error) {
      return batch.map(() => toUnsent(errorText(error)));
    }
  }

  const batches = inBatches(messages, {
    maxEntries: limits.queueBatchEntries,
    maxBytes: limits.queueMessageBytes,
    bytesOf: messageBytes,
  });
  // A FIFO queue keeps the order in which the batches arrive.
  return (await pMap(batches, sendBatch, { concurrency: fifo ? 1 : limits.concurrency })).flat();
}
