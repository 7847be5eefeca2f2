import type { SendMessageBatchCommand, SQSClient } from "@aws-sdk/client-sqs";
import { sleep } from "@todoke/core/base/time";
import { type QueueMessage, toQueueAttributes } from "@todoke/core/messages/attributes";
import type { QueueSender } from "@todoke/core/sending/send";

/**
 * The queue of `tryApp`, as the real `send` uses it. So a follow-up gets its cause and its depth.
 *
 * @param enqueue returns the message's id
 */
export function createAppQueue(
  enqueue: (message: QueueMessage, delaySeconds?: number) => string,
): QueueSender {
  const send = async ({ input: { Entries = [] } }: SendMessageBatchCommand) => ({
    Successful: Entries.map(({ Id, MessageBody: body = "", MessageAttributes, DelaySeconds }) => {
      const message = { body, messageAttributes: toQueueAttributes(MessageAttributes ?? {}) };
      return { Id, MessageId: enqueue(message, DelaySeconds) };
    }),
  });
  // The cast is safe: `sendEvents` makes only this call. A test's mock of the SDK cannot replace it.
  const sqs = { send } as unknown as SQSClient;
  return { sqs, queueUrl: "https://queue.invalid/events", sleep, random: Math.random };
}
