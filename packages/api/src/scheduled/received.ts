import type { Message } from "@aws-sdk/client-sqs";
import type { Failure } from "@todoke/core/dead-letters/store";
import { readDeadLetters } from "@todoke/core/dead-letters/table";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { originalMessage, readLabel, toQueueAttributes } from "@todoke/core/messages/attributes";
import { readNotification } from "@todoke/core/subscriber/subscriber";
import { subscriberFailureKey } from "@todoke/core/telemetry/signals";
import { isLabelWithoutRow } from "@todoke/core/upgrades/queued-dead-letters";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import type { Subscription } from "../base/subscriptions.ts";

/** A message in the dead-letter queue or the undelivered queue that belongs to this component. */
export interface OwnMessage {
  readonly message: Message;
  readonly rowId: string;
  /** Undefined if the message is only the copy of a row. */
  readonly failure?: Failure;
  /** Epoch milliseconds. Undefined if SQS may have moved it: it then keeps its first timestamp. */
  readonly arrivedAt: number | undefined;
}

const toQueueMessage = ({ Body = "", MessageAttributes = {} }: Message) => ({
  body: Body,
  messageAttributes: toQueueAttributes(MessageAttributes),
});

const commonFields = ({ MessageId = "", Attributes = {} }: Message) => ({
  id: MessageId,
  sourceMessageId: MessageId,
  receiveCount: Number(Attributes.ApproximateReceiveCount ?? 1),
  messageGroupId: Attributes.MessageGroupId,
});

/** @param keepsTimestamp SQS has moved it. On a FIFO queue, that resets the timestamp. */
const arrivalOf = ({ Attributes = {} }: Message, keepsTimestamp: boolean): number | undefined =>
  keepsTimestamp && Attributes.SequenceNumber === undefined
    ? undefined
    : Number(Attributes.SentTimestamp);

/** Picks this component's messages from those of the dead-letter queue. */
export async function readDeadLetterMessages(
  messages: readonly Message[],
  context: OperationsContext,
): Promise<OwnMessage[]> {
  const { events, deadLettersSupplied = false } = context.queues;
  const labelOf = (message: Message) => readLabel(toQueueMessage(message).messageAttributes);
  const rows = await readDeadLetters(
    messages.flatMap((message) => labelOf(message)?.message_id ?? []),
    context,
  );
  return messages.flatMap((message): OwnMessage[] => {
    const label = labelOf(message);
    const movedFrom = message.Attributes?.DeadLetterQueueSourceArn?.split(":").at(-1);
    const isMoved = movedFrom !== undefined || label === undefined || label.job_id !== undefined;
    const arrivedAt = arrivalOf(message, isMoved);
    const row = rows.get(label?.message_id ?? "");
    if (movedFrom !== undefined && movedFrom !== events.split("/").at(-1)) return [];
    if (row && !isMoved) return [{ message, rowId: row.message_id, arrivedAt }];
    // A label that names an unknown row is from another component. In a queue that the app
    // supplied, only proof makes a message ours.
    const isFromOldVersion = label !== undefined && isLabelWithoutRow(label);
    const isOurs = row !== undefined || movedFrom !== undefined || isFromOldVersion;
    if (!isOurs && (deadLettersSupplied || label !== undefined)) return [];

    const received = toQueueMessage(message);
    const { reason, detail } = received.messageAttributes;
    const failure: Failure = {
      ...commonFields(message),
      ...(row && { id: row.message_id }),
      kind: "dead_letter",
      message: originalMessage(received),
      reason: (!isMoved && reason?.stringValue) || "too_many_receives",
      detail: isMoved ? undefined : detail?.stringValue,
      eventId: label?.event_id,
      eventType: label?.event_type,
      jobId: label?.job_id,
      at: arrivedAt ?? context.clock(),
    };
    return [{ message, rowId: failure.id, failure, arrivedAt }];
  });
}

/** SNS and Lambda add these to a message that they could not deliver. */
const FAILURE_ATTRIBUTE = /^(RequestID|ErrorCode|ErrorMessage|AWS\..*)$/;

/** Finds the event, the subscriber and the error of each message in the undelivered queue. */
export async function readUndeliveredMessages(
  messages: readonly Message[],
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<OwnMessage[]> {
  const keyOf = ({ MessageId = "" }: Message) => toItem(subscriberFailureKey(MessageId), "Ops");
  const notes = await readItems(context, context.tables.Ops, messages.map(keyOf));
  return messages.map((message) => {
    const { body, messageAttributes } = toQueueMessage(message);
    const attributes = Object.entries(messageAttributes);
    const texts = Object.fromEntries(attributes.map(([name, one]) => [name, one.stringValue]));
    const note = notes.find(({ id }) => id?.S === keyOf(message).id?.S);
    // SQS names the queue from which it moved a message. SNS's envelope names the subscription.
    const queueArn = message.Attributes?.DeadLetterQueueSourceArn ?? note?.queue_arn?.S;
    const subscriptionArn = /"UnsubscribeURL"\s*:\s*"[^"]*SubscriptionArn=([^"&]+)/.exec(body)?.[1];
    const subscription = subscriptions.find((one) =>
      queueArn ? one.endpoint === queueArn : one.subscriptionArn === subscriptionArn,
    );
    const snsError = [texts.ErrorCode, texts.ErrorMessage].filter(Boolean).join(": ");
    const notification = readNotification(body, texts);
    const arrivedAt = arrivalOf(message, snsError === "");
    const original = attributes.filter(([name]) => !snsError || !FAILURE_ATTRIBUTE.test(name));
    const failure: Failure = {
      ...commonFields(message),
      kind: "undelivered",
      message: { body, messageAttributes: Object.fromEntries(original) },
      reason: snsError ? "delivery_failed" : "subscriber_failed",
      detail: snsError || note?.error?.S,
      subscriber: subscription?.name ?? queueArn?.split(":").at(-1),
      eventId: notification?.eventId,
      eventType: notification?.eventType,
      at: arrivedAt ?? context.clock(),
    };
    return { message, rowId: failure.id, failure, arrivedAt };
  });
}
