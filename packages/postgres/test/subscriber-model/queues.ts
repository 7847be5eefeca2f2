// SQS in memory, so that a test decides what each batch holds.
import { randomUUID } from "node:crypto";
import type {
  GetQueueAttributesCommand,
  SendMessageBatchCommand,
  SQSClient,
} from "@aws-sdk/client-sqs";
import { toQueueAttributes } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createQueueRecord } from "@todoke/testing/queue-record";

type Message = Pick<QueueRecord, "body" | "messageAttributes">;

export function createQueue(name: string, isFifo: boolean) {
  const fullName = isFifo ? `${name}.fifo` : name;
  const arn = `arn:aws:sqs:ap-northeast-1:000000000000:${fullName}`;
  const byDeduplicationId = new Map<string, string>();
  let records: QueueRecord[] = [];
  return {
    arn,
    url: `https://sqs.ap-northeast-1.amazonaws.com/000000000000/${fullName}`,
    records: (): readonly QueueRecord[] => records,
    /** @returns the message's id */
    add(
      { body, messageAttributes }: Message,
      group = "all",
      deduplicationId: string = randomUUID(),
    ) {
      const messageId = byDeduplicationId.get(deduplicationId) ?? randomUUID();
      if (byDeduplicationId.has(deduplicationId)) return messageId;
      byDeduplicationId.set(deduplicationId, messageId);
      const options = { messageId, receiveCount: 0, ...(isFifo && { groupId: group }) };
      records.push({ ...createQueueRecord(body, options), messageAttributes, eventSourceARN: arn });
      return messageId;
    },
    /** A standard queue returns any messages, in any order. */
    receive(count: number, random: () => number): QueueRecord[] {
      const order = records.map((record, index) => ({ record, rank: isFifo ? index : random() }));
      const chosen = order.toSorted((a, b) => a.rank - b.rank).slice(0, count);
      return chosen.map(({ record }) => {
        const ApproximateReceiveCount = `${Number(record.attributes.ApproximateReceiveCount) + 1}`;
        const attributes = { ...record.attributes, ApproximateReceiveCount };
        records = records.with(records.indexOf(record), { ...record, attributes });
        return { ...record, attributes };
      });
    },
    delete(id: string): void {
      records = records.filter(({ messageId }) => messageId !== id);
    },
  };
}

export type Queue = ReturnType<typeof createQueue>;

/** Answers the two calls that a subscriber makes for `send` and `GiveUp`. */
export function clientOf(events: Queue, undelivered: Queue): SQSClient {
  async function send({ input }: GetQueueAttributesCommand | SendMessageBatchCommand) {
    if (!("Entries" in input)) {
      const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: undelivered.arn });
      return { Attributes: { RedrivePolicy } };
    }
    const { QueueUrl, Entries = [] } = input;
    const queue = [events, undelivered].find(({ url }) => url === QueueUrl);
    if (queue === undefined) throw new Error(`The queue ${QueueUrl} does not exist`);
    const Successful = Entries.map(({ Id, MessageBody = "", MessageAttributes = {}, ...entry }) => {
      const message = {
        body: MessageBody,
        messageAttributes: toQueueAttributes(MessageAttributes),
      };
      const MessageId = queue.add(message, entry.MessageGroupId, entry.MessageDeduplicationId);
      return { Id, MessageId };
    });
    return { Successful };
  }
  return Object({ send });
}
