// When an operator sends a notification again, SQS counts that as a first delivery. This message
// attribute tells the subscriber that the notification was sent before.
import { limits } from "../base/limits.ts";
import { MAX_ATTRIBUTES, messageBytes, type QueueMessage } from "./attributes.ts";

export const RESENT_ATTRIBUTE = "todoke_resent";

export const isResent = ({ messageAttributes }: QueueMessage): boolean =>
  RESENT_ATTRIBUTE in messageAttributes;

/** Adds the attribute. A message that has no room for it is returned unchanged. */
export function markResent(message: QueueMessage): QueueMessage {
  const messageAttributes = {
    ...message.messageAttributes,
    [RESENT_ATTRIBUTE]: { dataType: "String", stringValue: "true" },
  };
  const marked = { body: message.body, messageAttributes };
  const fits =
    Object.keys(messageAttributes).length <= MAX_ATTRIBUTES &&
    messageBytes(marked) <= limits.queueMessageBytes;
  return fits ? marked : message;
}
