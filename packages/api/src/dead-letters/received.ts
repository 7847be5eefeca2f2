import type { Message } from "@aws-sdk/client-sqs";
import { rowOf } from "@todoke/core/dead-letters/send";
import type { Failure } from "@todoke/core/dead-letters/store";
import { readDeadLetters } from "@todoke/core/dead-letters/table";
import {
  producersAttributes,
  readLabel,
  toQueueAttributes,
} from "@todoke/core/messages/attributes";
import { kinds } from "@todoke/core/ops/kinds";
import { opsKey } from "@todoke/core/ops/store";
import { readNotification } from "@todoke/core/subscriber/subscriber";
import { isLabelWithoutRow } from "@todoke/core/upgrades/queued-dead-letters";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import type { Subscription } from "../base/subscriptions.ts";

/** A message in the dead-letter queue or the undelivered queue that belongs to this component. */
export interface OwnMessage {
  readonly message: Message;
  readonly failure: Failure;
  /** Its failure is already stored. */
  readonly isCopy: boolean;
  /** SQS has moved it here. */
  readonly isMoved: boolean;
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

/** On a standard queue, a message that SQS has moved keeps the time at which it was first sent. */
const arrivalOf = ({ Attributes = {} }: Message, isMoved: boolean, { clock }: OperationsContext) =>
  isMoved && Attributes.SequenceNumber === undefined ? clock() : Number(Attributes.SentTimestamp);

const labelOf = (message: Message) => readLabel(toQueueMessage(message).messageAttributes);

const readNamedRows = (messages: readonly Message[], context: OperationsContext) =>
  readDeadLetters(
    messages.flatMap((message) => labelOf(message)?.message_id ?? []),
    context,
  );

/** Picks this component's messages from those of the dead-letter queue. */
export async function readDeadLetterMessages(
  messages: readonly Message[],
  context: OperationsContext,
): Promise<OwnMessage[]> {
  const { events, deadLettersSupplied = false } = context.queues;
  const rows = await readNamedRows(messages, context);
  return messages.flatMap((message): OwnMessage[] => {
    const label = labelOf(message);
    const row = rows.get(label?.message_id ?? "");
    const movedFrom = message.Attributes?.DeadLetterQueueSourceArn?.split(":").at(-1);
    if (movedFrom !== undefined && movedFrom !== events.split("/").at(-1)) return [];
    // A label that names an unknown row is from another component. In a queue that the app
    // supplied, only proof makes a message ours.
    const needsRow = label?.store_in === context.tables.TodokeDeadLetters;
    const isFromOldVersion = label !== undefined && isLabelWithoutRow(label);
    const isOurs = row !== undefined || movedFrom !== undefined || needsRow || isFromOldVersion;
    if (!isOurs && (deadLettersSupplied || label !== undefined)) return [];

    const common = commonFields(message);
    const record = { ...toQueueMessage(message), messageId: common.id };
    const { reason, detail } = record.messageAttributes;
    const isRedrive = label?.job_id !== undefined && !needsRow;
    const isMoved = movedFrom !== undefined || label === undefined || isRedrive;
    const at = arrivalOf(message, isMoved, context);
    // As in the consumer: a body that was edited gets a row of its own.
    const place = rowOf({ record, body: record.body }, rows);
    // A row keeps only its latest correction, and a copy may hold an earlier one.
    const mayBeReplaced = row?.history.some(({ action }) => action === "corrected");
    const isCopy =
      row !== undefined &&
      !isMoved &&
      (place.id === row.message_id || mayBeReplaced === true) &&
      (!needsRow || at < Date.parse(row.failed_at));
    const failure: Failure = {
      ...common,
      ...place,
      at,
      ...((isCopy || (needsRow && !row)) && { id: label?.message_id ?? place.id }),
      // A copy stands for the failure that its label names.
      ...(!isMoved && !isFromOldVersion && { sourceMessageId: label.source_message_id }),
      kind: "dead_letter",
      reason: (!isMoved && reason?.stringValue) || "too_many_receives",
      detail: isMoved ? undefined : detail?.stringValue,
      eventId: label?.event_id,
      eventType: label?.event_type,
      jobId: label?.job_id,
    };
    return [{ message, failure, isCopy, isMoved }];
  });
}

/** Lambda adds these to an event that it has given up. SNS adds nothing. */
const FAILURE_ATTRIBUTE = /^(RequestID|ErrorCode|ErrorMessage|AWS\..*)$/;

/** Finds the event, the subscriber and the error of each message in the undelivered queue. */
export async function readUndeliveredMessages(
  messages: readonly Message[],
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<OwnMessage[]> {
  const keyOf = ({ MessageId = "" }: Message) => opsKey(kinds.subscriberFailure.row(MessageId));
  const [notes, rows] = await Promise.all([
    readItems(context, context.tables.Ops, messages.map(keyOf)),
    readNamedRows(messages, context),
  ]);
  return messages.map((message) => {
    const { body, messageAttributes } = toQueueMessage(message);
    const attributes = Object.entries(producersAttributes(messageAttributes));
    const texts = Object.fromEntries(attributes.map(([name, one]) => [name, one.stringValue]));
    const note = notes.find(({ id }) => id?.S === keyOf(message).id?.S);
    // SQS names the queue from which it moved a message. Without one, SNS has put it here, and its
    // envelope names the subscription.
    const queueArn = message.Attributes?.DeadLetterQueueSourceArn ?? note?.queue_arn?.S;
    const isMoved = queueArn !== undefined;
    const subscriptionArn = /"UnsubscribeURL"\s*:\s*"[^"]*SubscriptionArn=([^"&]+)/.exec(body)?.[1];
    const subscription = subscriptions.find((one) =>
      isMoved ? one.endpoint === queueArn : one.subscriptionArn === subscriptionArn,
    );
    const error = isMoved ? "" : [texts.ErrorCode, texts.ErrorMessage].filter(Boolean).join(": ");
    const notification = readNotification(body, texts);
    const original = attributes.filter(([name]) => !error || !FAILURE_ATTRIBUTE.test(name));
    const row = isMoved ? undefined : rows.get(labelOf(message)?.message_id ?? "");
    const isCopy = row?.kind === "undelivered";
    const failure: Failure = {
      ...commonFields(message),
      ...(isCopy && { id: row.message_id, sourceMessageId: row.last_message_id }),
      kind: "undelivered",
      message: { body, messageAttributes: Object.fromEntries(original) },
      reason: isMoved ? "subscriber_failed" : "delivery_failed",
      detail: error || note?.error?.S,
      subscriber: subscription?.name ?? queueArn?.split(":").at(-1),
      eventId: notification?.eventId,
      eventType: notification?.eventType,
      at: arrivalOf(message, isMoved, context),
    };
    return { message, failure, isCopy, isMoved };
  });
}
