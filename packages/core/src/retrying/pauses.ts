// Shortens the pause of failed messages, by changing their visibility.
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorName } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { abortBefore, type Random, type TimeLeft } from "../base/time.ts";
import type { Warnings } from "../diagnostics/warnings.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import { type LazySqs, loadSqs, queueUrlOf } from "./client.ts";
import { quickPauseSeconds, type RetryPolicy } from "./policy.ts";

export interface Pausing {
  readonly sqs: LazySqs;
  readonly retryPolicy: RetryPolicy;
  readonly random: Random;
  readonly warn?: Warnings;
}

interface Change {
  readonly record: QueueRecord;
  readonly seconds: number;
}

const TIMEOUT_MILLISECONDS = 2_000;
/** The function needs this time to answer. */
const RESERVE_MILLISECONDS = 500;

/**
 * It never throws. SQS delivers nothing of a FIFO group while one of its messages is hidden. So all
 * messages of a group get the pause of the first, and it is short only if SQS has changed them all.
 *
 * @param failed the messages of one batch that SQS must deliver again, in their order
 * @returns the pause in seconds by message id, for the messages that return early
 */
export async function shortenPauses(
  failed: readonly QueueRecord[],
  timeLeft: TimeLeft,
  pausing: Pausing,
): Promise<ReadonlyMap<string, number>> {
  const byGroup = Map.groupBy(failed, (record) => messageGroupOf(record) ?? record);
  const groups = [...byGroup.values()].map((group): Change[] => {
    const attempt = group[0] ? receiveCount(group[0]) : 0;
    const seconds = quickPauseSeconds(attempt, pausing.retryPolicy, pausing.random);
    return seconds === undefined ? [] : group.map((record) => ({ record, seconds }));
  });
  const batches = inBatches(groups.flat(), { maxEntries: limits.queueBatchEntries });
  const send = (batch: readonly Change[]) => changeVisibility(batch, timeLeft, pausing);
  const changed = new Set((await pMap(batches, send, { concurrency: limits.concurrency })).flat());
  const whole = groups.filter((group) => group.every((change) => changed.has(change)));
  return new Map(whole.flat().map(({ record, seconds }) => [record.messageId, seconds]));
}

/** @returns the changes that SQS has made. It answers 200 also if some have failed. */
async function changeVisibility(
  changes: readonly Change[],
  timeLeft: TimeLeft,
  { sqs, warn }: Pausing,
): Promise<Change[]> {
  const callTime = () => Math.min(timeLeft() - RESERVE_MILLISECONDS, TIMEOUT_MILLISECONDS);
  if (callTime() <= 0) return [];
  try {
    const { client, commands } = await loadSqs(sqs);
    const command = new commands.ChangeMessageVisibilityBatchCommand({
      QueueUrl: queueUrlOf(changes[0]?.record.eventSourceARN ?? ""),
      Entries: changes.map(({ record, seconds }, index) => ({
        Id: String(index),
        ReceiptHandle: record.receiptHandle,
        VisibilityTimeout: seconds,
      })),
    });
    const { Successful = [] } = await client.send(command, {
      abortSignal: abortBefore(callTime, 0),
    });
    return changes.filter((_, index) => Successful.some(({ Id }) => Id === String(index)));
  } catch (error) {
    if (errorName(error).includes("AccessDenied")) warn?.({ code: "quick_retry_denied" });
    return [];
  }
}
