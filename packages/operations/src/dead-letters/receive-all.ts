import {
  ChangeMessageVisibilityBatchCommand,
  DeleteMessageBatchCommand,
  type Message,
  ReceiveMessageCommand,
} from "@aws-sdk/client-sqs";
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { abortBefore, type TimeLeft } from "@todoke/core/base/time";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";

/** Longer than a function runs. If it is killed, the messages reappear after this time. */
const HIDDEN_SECONDS = 60;

/** The time that it takes to make one message visible again: 80 in a round trip of 20 ms. */
const RELEASE_MILLISECONDS = 0.25;

export interface ReceiveOptions {
  readonly url: string;
  /** How many messages the queue probably holds. */
  readonly depth: number;
  /** @returns the messages to delete */
  handle(messages: readonly Message[]): Promise<readonly Message[]>;
  /** True ends the reading early. */
  isDone(): boolean;
}

export const getMessageGroupId = ({ Attributes }: Message): string | undefined =>
  Attributes?.MessageGroupId;

/**
 * Receives the messages of a queue, deletes those that `handle` returns, and makes the others
 * visible again at the end. On a FIFO queue, ten messages that stay hide the rest of their group,
 * and `handle` can get a message more than once.
 *
 * @returns whether the queue had no more messages to give
 */
export async function receiveAll(
  { url: QueueUrl, depth, handle, isDone }: ReceiveOptions,
  timeLeft: TimeLeft,
  { sqs }: OperationsContext,
): Promise<boolean> {
  const inFlight = new Set<Message>();
  const options = () => ({ abortSignal: abortBefore(timeLeft, 500) });
  const toEntries = (messages: readonly Message[]) =>
    messages.map(({ ReceiptHandle }, index) => ({ Id: String(index), ReceiptHandle }));

  async function release(messages: readonly Message[]): Promise<void> {
    if (messages.length === 0) return;
    const Entries = toEntries(messages).map((entry) => ({ ...entry, VisibilityTimeout: 0 }));
    await sqs.send(new ChangeMessageVisibilityBatchCommand({ QueueUrl, Entries }), options());
    for (const message of messages) inFlight.delete(message);
  }

  async function remove(messages: readonly Message[]): Promise<void> {
    if (messages.length === 0) return;
    const command = new DeleteMessageBatchCommand({ QueueUrl, Entries: toEntries(messages) });
    const { Successful = [], Failed = [] } = await sqs.send(command, options());
    for (const [index, message] of messages.entries()) {
      if (Successful.some(({ Id }) => Id === String(index))) inFlight.delete(message);
    }
    if (Failed.length > 0) throw new Error(`SQS did not delete a message: ${Failed[0]?.Code}`);
  }

  /**
   * One receiver.
   *
   * @returns true if the queue had no more messages, and false if it stopped before that
   */
  async function receive(): Promise<boolean> {
    const reserve = () =>
      limits.stopStartingMilliseconds + 2_000 + inFlight.size * RELEASE_MILLISECONDS;
    while (timeLeft() > reserve() && !isDone()) {
      const { Messages = [] } = await sqs.send(
        new ReceiveMessageCommand({
          QueueUrl,
          MaxNumberOfMessages: limits.queueBatchEntries,
          VisibilityTimeout: HIDDEN_SECONDS,
          // Without a wait, SQS asks only some of its servers and can miss messages.
          WaitTimeSeconds: 1,
          MessageAttributeNames: ["All"],
          MessageSystemAttributeNames: ["All"],
        }),
        options(),
      );
      if (Messages.length === 0) return true;
      for (const message of Messages) inFlight.add(message);
      const deleted = await handle(Messages);
      await remove(deleted);
      if (QueueUrl.endsWith(".fifo")) await release(findBlockingMessages(Messages, deleted));
    }
    return false;
  }

  const receivers = Math.min(limits.concurrency, Math.floor(depth / 100) + 1);
  const results = await Promise.allSettled(Array.from({ length: receivers }, receive));
  const batches = inBatches([...inFlight], { maxEntries: limits.queueBatchEntries });
  await pMap(batches, release, { concurrency: limits.concurrency });
  return results
    .map((result) => {
      if (result.status === "rejected") throw result.reason;
      return result.value;
    })
    .every(Boolean);
}

/**
 * A FIFO message in flight hides its group. The returned messages are released and received again,
 * because the next receive can show more of their group: some of it was deleted, or the batch had
 * no room for it. SQS fills a batch from one group before it takes the next.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/FIFO-queues-understanding-logic.html
 */
function findBlockingMessages(batch: readonly Message[], deleted: readonly Message[]): Message[] {
  const groups = [...new Set(batch.map(getMessageGroupId))];
  const isLastGroupCut = batch.length === limits.queueBatchEntries && groups.length > 1;
  const groupsWithMore = new Set([
    ...deleted.map(getMessageGroupId),
    ...(isLastGroupCut ? groups.slice(-1) : []),
  ]);
  return batch.filter(
    (message) => groupsWithMore.has(getMessageGroupId(message)) && !deleted.includes(message),
  );
}
