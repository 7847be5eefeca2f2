// The retention of an SQS queue, which fauxqs stores but does not apply.
import type { SqsQueue } from "./fauxqs.ts";

export const getRetentionMilliseconds = ({ attributes }: SqsQueue): number =>
  Number(attributes.MessageRetentionPeriod) * 1_000;

/**
 * Deletes the messages that are older than the retention, as SQS does without any notice.
 *
 * @param ageOf the age in milliseconds of a message that was sent at this time of the machine
 */
export function deleteExpiredMessages(queue: SqsQueue, ageOf: (sentAt: number) => number): void {
  type Stored = SqsQueue["messages"][number];
  const isExpired = ({ sentTimestamp }: Stored) =>
    ageOf(sentTimestamp) >= getRetentionMilliseconds(queue);
  function keepUnexpired(messages: readonly Stored[]): Stored[] {
    for (const { messageId } of messages.filter(isExpired))
      queue.persistence?.deleteMessage(messageId);
    return messages.filter((message) => !isExpired(message));
  }
  queue.processTimers();
  for (const [receiptHandle, { message }] of queue.inflightMessages)
    if (isExpired(message)) queue.deleteMessage(receiptHandle);
  queue.messages = keepUnexpired(queue.messages);
  for (const [group, messages] of queue.fifoMessages) {
    const unexpired = keepUnexpired(messages);
    if (unexpired.length > 0) queue.fifoMessages.set(group, unexpired);
    else queue.fifoMessages.delete(group);
  }
}
