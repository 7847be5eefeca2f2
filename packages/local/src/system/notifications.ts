import { appendFileSync, createReadStream, existsSync, rmSync } from "node:fs";
import { unescape as percentDecode } from "node:querystring";
import { createInterface } from "node:readline";
import {
  DeleteMessageBatchCommand,
  ReceiveMessageCommand,
  type SQSClient,
} from "@aws-sdk/client-sqs";

/**
 * Every notification that the topic delivered. The local system subscribes a queue of its own to
 * the topic to see them.
 */
export type Notifications = ReturnType<typeof collectNotifications>;

/**
 * Copies the queue's messages to a file, one SNS envelope per line. A message is deleted after its
 * line is written, and is counted by SNS's message id, so a kill in between changes no count.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/sns-message-and-json-formats.html
 */
export function collectNotifications(sqs: SQSClient, QueueUrl: string, file: string) {
  const stopping = new AbortController();
  let since = 0;
  let count = 0;
  const drain = async () => {
    while (!stopping.signal.aborted) {
      const command = new ReceiveMessageCommand({
        QueueUrl,
        MaxNumberOfMessages: 10,
        WaitTimeSeconds: 1,
        MessageSystemAttributeNames: ["SentTimestamp"],
        // Short, so that the next run gets the messages soon if this run is killed.
        VisibilityTimeout: 5,
      });
      const { Messages = [] } = await sqs.send(command);
      if (Messages.length === 0) continue;
      const wanted = Messages.filter(
        ({ Attributes }) => Number(Attributes?.SentTimestamp) >= since,
      );
      // The envelopes contain no line breaks.
      appendFileSync(file, wanted.map(({ Body }) => `${Body}\n`).join(""));
      count += wanted.length;
      const Entries = Messages.map(({ ReceiptHandle }, index) => ({
        Id: `${index}`,
        ReceiptHandle,
      }));
      await sqs.send(new DeleteMessageBatchCommand({ QueueUrl, Entries }));
    }
  };
  const draining = drain();
  return {
    /** Notifications received since the start. */
    get count() {
      return count;
    },
    /**
     * The number of notifications by event id, over all runs of this state folder.
     *
     * @param topicArn all topics have one file. @default all
     * @param types by event id. Another component on the topic can use an id for another type.
     */
    async byEvent(topicArn?: string, types?: ReadonlyMap<string, unknown>) {
      const counts = new Map<string, number>();
      const seen = new Set<string>();
      if (!existsSync(file)) return counts;
      for await (const line of createInterface({ input: createReadStream(file) })) {
        // A kill can truncate a line. Its message was then delivered again.
        if (!line.endsWith("}")) continue;
        const { MessageId, MessageAttributes, TopicArn } = JSON.parse(line);
        if (seen.has(MessageId) || TopicArn !== (topicArn ?? TopicArn)) continue;
        seen.add(MessageId);
        // The attribute has `%` and characters such as 𠮷 percent-encoded.
        const eventId = percentDecode(MessageAttributes.event_id.Value);
        const type = types?.get(eventId);
        if (type !== undefined && type !== percentDecode(MessageAttributes.event_type.Value))
          continue;
        counts.set(eventId, (counts.get(eventId) ?? 0) + 1);
      }
      return counts;
    },
    /** Forgets every notification published so far, including those still in the queue. */
    forget() {
      since = Date.now();
      rmSync(file, { force: true });
    },
    stop: async () => {
      stopping.abort();
      await draining;
    },
  };
}
