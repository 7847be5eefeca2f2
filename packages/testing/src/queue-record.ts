import type { JsonObject } from "@todoke/core/base/json";
import type { QueueAttribute } from "@todoke/core/messages/attributes";
import type { QueueRecord } from "@todoke/core/messages/message";

export interface RecordOptions {
  readonly messageId?: string;
  readonly receiveCount?: number;
  readonly attributes?: Readonly<Record<string, QueueAttribute | string>>;
  /** Makes it a message of a FIFO queue. */
  readonly groupId?: string;
}

/** An SQS message as Lambda delivers it; an object becomes its JSON. */
export function createQueueRecord(body: string | object, options: RecordOptions = {}): QueueRecord {
  const fifo = options.groupId === undefined ? {} : { MessageGroupId: options.groupId };
  const attributes = Object.entries(options.attributes ?? {}).map(([name, value]) => [
    name,
    typeof value === "string" ? toStringAttribute(value) : value,
  ]);
  return {
    messageId: options.messageId ?? "message-1",
    body: typeof body === "string" ? body : JSON.stringify(body),
    eventSourceARN: `arn:aws:sqs:ap-northeast-1:000000000000:events${options.groupId === undefined ? "" : ".fifo"}`,
    attributes: { ApproximateReceiveCount: String(options.receiveCount ?? 1), ...fifo },
    messageAttributes: Object.fromEntries(attributes),
  };
}

export const toStringAttribute = (stringValue: string): QueueAttribute => ({
  stringValue,
  dataType: "String",
});

/** SNS's envelope around a text, as a subscription without raw delivery puts it into a queue. */
export const wrapInSnsEnvelope = (message: string, attributes: JsonObject = {}): string =>
  JSON.stringify({
    Type: "Notification",
    MessageId: "9f1c0f0e-0000-5000-8000-000000000001",
    TopicArn: "arn:aws:sns:ap-northeast-1:000000000000:orders",
    Message: message,
    Timestamp: "2026-05-20T00:00:00.000Z",
    MessageAttributes: attributes,
  });
