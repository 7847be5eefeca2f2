// SQS counts an operator's resend as a first delivery. This attribute tells a subscriber that it is none.
import { limits } from "../base/limits.ts";
import { MAX_ATTRIBUTES, messageBytes, type QueueMessage } from "./attributes.ts";

export const RESENT_ATTRIBUTE = "todoke_resent";

export const isResent = ({ messageAttributes }: QueueMessage): boolean =>
  RESENT_ATTRIBUTE in messageAttributes;

/** A message that has no room for the attribute stays as it is. */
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
