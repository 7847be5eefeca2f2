// After `GiveUp`, or if its handler was removed, a subscriber moves a message to where SQS would move
// it after the last attempt.
import type { ErrorFacts } from "../base/error-facts.ts";
import { errorText } from "../base/errors.ts";
import { isJsonObject, parseJson } from "../base/json.ts";
import type { UndeliveredReason } from "../base/reasons.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { originalMessage, withLabel } from "../messages/attributes.ts";
import type { QueueRecord } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import { sendToQueue } from "../messages/queue.ts";
import { type LazySqs, loadSqs, toQueueUrl } from "../retrying/client.ts";

export type GiveUpReason = Extract<UndeliveredReason, "subscriber_gave_up" | "handler_removed">;

export interface NotMoved {
  readonly cause: string;
}

/**
 * Sends a copy to the dead-letter queue of the message's queue. The sweeper stores it as undelivered.
 * If the process dies before SQS deletes the message, the next delivery sends a second copy. Both
 * name the same message, so they become one row.
 *
 * @param error its text, without the notification's values
 * @returns undefined if SQS has accepted the copy, or else why not
 */
export async function moveToUndelivered(
  record: QueueRecord,
  error: string,
  timeLeft: TimeLeft,
  sqs: LazySqs,
  reason: GiveUpReason = "subscriber_gave_up",
  facts?: ErrorFacts,
): Promise<NotMoved | undefined> {
  try {
    const { client, commands } = await loadSqs(sqs);
    const command = new commands.GetQueueAttributesCommand({
      QueueUrl: toQueueUrl(record.eventSourceARN),
      AttributeNames: ["RedrivePolicy"],
    });
    const { Attributes } = await client.send(command, {
      abortSignal: abortBefore(timeLeft, 1_000),
    });
    const policy = parseJson(Attributes?.RedrivePolicy ?? "");
    const target = isJsonObject(policy) ? policy.deadLetterTargetArn : undefined;
    if (typeof target !== "string") return { cause: "Its queue has no dead-letter queue" };

    const label = {
      source_message_id: record.messageId,
      given_up_in: record.eventSourceARN,
      error_facts: facts && JSON.stringify(facts),
    };
    const copy = {
      ...withLabel(originalMessage(record), label, { reason, detail: error }),
      groupId: messageGroupOf(record),
      deduplicationId: record.messageId,
    };
    const [outcome] = await sendToQueue(client, toQueueUrl(target), [copy], timeLeft);
    return outcome?.kind === "sent" ? undefined : { cause: outcome?.error ?? "SQS gave no result" };
  } catch (thrown) {
    return { cause: errorText(thrown) };
  }
}
