// Moves the messages of the event queue to dead letters.
//
// Unlike other dead letters, these get no copy in the dead-letter queue. A pause can leave millions
// of them, and the import would receive every copy again and again.
import {
  DeleteMessageBatchCommand,
  type Message,
  ReceiveMessageCommand,
} from "@aws-sdk/client-sqs";
import { limits } from "@todoke/core/base/limits";
import { PAUSED_TOO_LONG } from "@todoke/core/base/reasons";
import { abortBefore, type TimeLeft } from "@todoke/core/base/time";
import { rowOf } from "@todoke/core/dead-letters/send";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { readDeadLetters } from "@todoke/core/dead-letters/table";
import { readLabel } from "@todoke/core/messages/attributes";
import { deleteLastErrors } from "@todoke/core/retrying/left-over";
import { toRetryRow } from "@todoke/core/retrying/rows";
import type { OperationsContext } from "@todoke/operations/base/context";
import { toCommonFields, toQueueMessage } from "@todoke/operations/dead-letters/received";

/** Longer than the sweeper runs. If it is killed, the messages reappear after this time. */
const HIDDEN_SECONDS = 60;
/** No batch is received with less time, so that each can be stored and deleted. */
const RESERVE_MILLISECONDS = 8_000;
/** More would mostly conflict with each other on the counters of the dead letters. */
const MOST_RECEIVERS = 4;
const MESSAGES_PER_RECEIVER = 100;

export interface MoveOptions {
  /** How many messages the queue probably holds. */
  readonly depth: number;
  /** Asked before each receive. */
  isStillPaused(): Promise<boolean>;
  /** Gets the size of each batch that is stored and deleted. */
  onMoved(count: number): void;
}

/**
 * Goes on until the queue gives no more messages, the pause ends, or the time is over. Two calls at
 * once are harmless.
 *
 * @throws if SQS, DynamoDB or Lambda fails. No message is deleted before its dead letter is stored.
 */
export async function moveToDeadLetters(
  { depth, isStillPaused, onMoved }: MoveOptions,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  let lastBatchAt = 0;

  // An error ends its receiver, because each further receive would use up retries for nothing.
  async function runReceiver(): Promise<void> {
    while (timeLeft() > RESERVE_MILLISECONDS && (await isStillPaused())) {
      const messages = await receiveBatch(timeLeft, context);
      if (messages.length === 0) return;
      // A redrive sorts by this time, and then by the place in the batch. SQS gives the next
      // messages of a FIFO group only when these are deleted, so a later time keeps their order.
      lastBatchAt = Math.max(context.clock(), lastBatchAt + 1);
      // Store before deleting: after a crash in between, the message is received again, and finds
      // its dead letter. The other order could lose the event.
      await storeBatch(messages, lastBatchAt, timeLeft, context);
      await deleteBatch(messages, timeLeft, context);
      onMoved(messages.length);
      await deleteRetryRows(messages, context);
    }
  }

  const length = Math.min(MOST_RECEIVERS, Math.ceil(depth / MESSAGES_PER_RECEIVER));
  const results = await Promise.allSettled(Array.from({ length }, runReceiver));
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

async function receiveBatch(
  timeLeft: TimeLeft,
  { sqs, queues }: OperationsContext,
): Promise<Message[]> {
  const command = new ReceiveMessageCommand({
    QueueUrl: queues.events,
    MaxNumberOfMessages: limits.queueBatchEntries,
    VisibilityTimeout: HIDDEN_SECONDS,
    // Without a wait, SQS asks only some of its servers and can miss messages.
    WaitTimeSeconds: 1,
    MessageAttributeNames: ["All"],
    MessageSystemAttributeNames: ["All"],
  });
  return (await sqs.send(command, { abortSignal: abortBefore(timeLeft, 500) })).Messages ?? [];
}

/**
 * A message that an operator has redriven during the pause returns to its own dead letter, with the
 * cause that it had. The others get no event type, so they are one group, which one redrive sends in
 * its order.
 */
async function storeBatch(
  messages: readonly Message[],
  at: number,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const received = messages.map((message) => {
    const fields = toCommonFields(message);
    const record = { ...toQueueMessage(message), messageId: fields.id };
    return { fields, record, label: readLabel(record.messageAttributes) };
  });
  const redrivenIds = received.flatMap(({ label }) => label?.message_id ?? []);
  const redriven = await readDeadLetters(redrivenIds, context, timeLeft);
  const failures = received.map(({ fields, record, label }): FailedMessage => {
    const { id, message } = rowOf({ record, body: record.body }, redriven);
    const { reason = PAUSED_TOO_LONG, detail, error_facts, version } = redriven.get(id) ?? {};
    const cause = { reason, detail, facts: error_facts, version };
    return { ...fields, ...cause, id, message, kind: "dead_letter", at, jobId: label?.job_id };
  });
  await storeFailures(failures, timeLeft, context);
}

async function deleteBatch(
  messages: readonly Message[],
  timeLeft: TimeLeft,
  { sqs, queues }: OperationsContext,
): Promise<void> {
  const Entries = messages.map(({ ReceiptHandle }, index) => ({ Id: `${index}`, ReceiptHandle }));
  const { Failed = [] } = await sqs.send(
    new DeleteMessageBatchCommand({ QueueUrl: queues.events, Entries }),
    { abortSignal: abortBefore(timeLeft, 500) },
  );
  if (Failed.length > 0) throw new Error(`SQS did not delete a message: ${Failed[0]?.Code}`);
}

/** These events are no longer retrying. The rows of a message with several events only expire. */
function deleteRetryRows(messages: readonly Message[], context: OperationsContext): Promise<void> {
  const retried = messages.map(toCommonFields).filter(({ receiveCount }) => receiveCount > 1);
  return deleteLastErrors(
    retried.map(({ id }) => toRetryRow("consumer", id)),
    context,
  );
}
