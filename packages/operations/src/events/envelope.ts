import { messageAttributes, type Notification } from "@todoke/core/definition/notification";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import type { EventName } from "@todoke/core/subscriber/key";
import type { OperationsContext } from "../base/context.ts";

export const ENVELOPE_COLUMNS = [
  ...["event_id", "event_type", "status", "notification", "source"],
  ...["message_id", "sent_at", "no_notification", "erased_at"],
];

/**
 * Rebuilds the message that SNS delivers for an event, so that Todoke can send it straight to a
 * subscriber's queue. SNS's signature and its link to unsubscribe are left out. The message has
 * SNS's envelope, because only that has a place for the subject, and every version of a subscriber
 * reads it.
 *
 * @see https://docs.aws.amazon.com/sns/latest/dg/sns-sqs-as-subscriber.html
 */
export function toEnvelope(
  event: EventName,
  row: InboxRow,
  notification: Notification,
  context: OperationsContext,
): QueueMessage & { readonly groupId: string | undefined } {
  const attributes = Object.entries(messageAttributes(event, notification));
  const envelope = {
    Type: "Notification",
    MessageId: row.message_id,
    TopicArn: context.topicArn,
    Subject: notification.subject,
    Message: notification.body,
    Timestamp: row.sent_at,
    MessageAttributes: Object.fromEntries(
      attributes.map(([name, Value]) => [name, { Type: "String", Value }]),
    ),
  };
  return {
    body: JSON.stringify(envelope),
    messageAttributes: {},
    groupId: row.source.group_id ?? (context.fifo ? "none" : undefined),
  };
}
