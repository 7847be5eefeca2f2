import type { SQSClient } from "@aws-sdk/client-sqs";
import type { TimeLeft } from "../base/time.ts";
import { type Cause, fitWithLabel, type Label, type QueueMessage } from "../messages/attributes.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import { type OutgoingMessage, type SendOutcome, sendToQueue } from "../messages/queue.ts";

/** A dead letter on its way to a queue, as a copy or as a redrive. */
export interface Labelled extends Pick<OutgoingMessage, "groupId" | "deduplicationId"> {
  readonly message: QueueMessage;
  readonly label: Label;
  readonly cause?: Cause;
}

/**
 * Sends dead letters to a queue, each with its label. A queue that the app supplied can have a
 * lower size limit. The consumer has no permission to read the queue's attributes, so the limit is
 * taken from SQS's refusal.
 *
 * @returns one outcome per dead letter, in the order given. Errors of SQS are outcomes.
 */
export async function sendLabelled(
  sqs: SQSClient,
  queueUrl: string,
  deadLetters: readonly Labelled[],
  timeLeft: TimeLeft,
): Promise<readonly SendOutcome[]> {
  const send = (batch: readonly Labelled[], maxBytes?: number) => {
    const messages = batch.map(({ message, label, cause, ...ids }) => ({
      ...fitWithLabel(message, sha256Hex(message.body), label, cause, maxBytes),
      ...ids,
    }));
    return sendToQueue(sqs, queueUrl, messages, timeLeft);
  };
  const outcomes = [...(await send(deadLetters))];
  for (const [index, deadLetter] of deadLetters.entries()) {
    const maxBytes = parseSizeLimit(outcomes[index]);
    // Each is sent again alone, because the limit may have been that of the whole request.
    if (maxBytes !== undefined) outcomes.splice(index, 1, ...(await send([deadLetter], maxBytes)));
  }
  return outcomes;
}

/** "Message must be shorter than 262144 bytes", or "Batch requests cannot be longer than …". */
function parseSizeLimit(outcome: SendOutcome | undefined): number | undefined {
  if (outcome?.kind !== "unsent") return undefined;
  const bytes = /(?:shorter|longer) than (\d+) bytes/.exec(outcome.error)?.[1];
  return bytes === undefined ? undefined : Number(bytes);
}
