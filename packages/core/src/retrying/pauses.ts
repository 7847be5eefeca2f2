// Sets the pause of failed messages, by changing their visibility: shorter for a quick retry, and longer
// after `RetryAfter`.
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorName } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import type { RequestedPause } from "../base/retry-after.ts";
import { abortBefore, type Clock, type Random, type TimeLeft } from "../base/time.ts";
import type { Warnings } from "../diagnostics/warnings.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import { type LazySqs, loadSqs, toQueueUrl } from "./client.ts";
import { chooseQuickPauseSeconds, type RetryPolicy } from "./policy.ts";
import { outlastsReceives, type QueueSettings, readQueueSettings } from "./queue-settings.ts";

export interface Pausing {
  readonly sqs: LazySqs;
  readonly retryPolicy: RetryPolicy;
  readonly random: Random;
  readonly clock: Clock;
  readonly warn?: Warnings;
}

interface Failures {
  /** Epoch milliseconds. SQS counts an unchanged pause from the receive. */
  readonly receivedAt: number;
  /** The messages of one batch that SQS must deliver again, in their order. */
  readonly failed: readonly QueueRecord[];
  /** One for each event that has thrown `RetryAfter`. A message can have several. */
  readonly requests: readonly { readonly record: QueueRecord; readonly pause: RequestedPause }[];
}

/** Times are epoch milliseconds. */
export interface Pauses {
  /** When the pauses were set. */
  readonly now: number;
  /** The policy for the later pauses. */
  readonly policy: RetryPolicy;
  /** When SQS can deliver the message again. */
  nextAt(record: QueueRecord): number;
}

interface Change {
  readonly record: QueueRecord;
  readonly seconds: number;
}

const TIMEOUT_MILLISECONDS = 2_000;
/** The Lambda function needs this time to return its result. */
const RESERVE_MILLISECONDS = 500;

/**
 * Sets the pauses, and never throws. SQS delivers nothing of a FIFO group while one of its messages
 * is hidden. So all messages of a group get the same pause, and they are redelivered when the last
 * of them is visible.
 */
export async function setPauses(
  { receivedAt, failed, requests }: Failures,
  timeLeft: TimeLeft,
  pausing: Pausing,
): Promise<Pauses> {
  const { sqs, clock, random } = pausing;
  const callTimeLeft = () => Math.min(timeLeft() - RESERVE_MILLISECONDS, TIMEOUT_MILLISECONDS);
  const queueArn = requests[0]?.record.eventSourceARN;
  // The queue's settings are read only if an event has thrown `RetryAfter`. Without them, no
  // requested pause is set.
  const queueSettings =
    queueArn !== undefined && callTimeLeft() > 0
      ? await readQueueSettings(queueArn, sqs, () => abortBefore(callTimeLeft, 0))
      : undefined;
  const policy = withSettings(pausing.retryPolicy, queueSettings);
  const defaultReturnAt = receivedAt + policy.pauseSeconds * 1_000;

  /** @returns undefined if the group keeps the queue's visibility timeout */
  function choosePauseSeconds(group: readonly QueueRecord[]): number | undefined {
    const quickSeconds = chooseQuickPauseSeconds(
      group[0] ? receiveCount(group[0]) : 0,
      policy,
      random,
    );
    if (queueSettings === undefined) return quickSeconds;
    const now = clock();
    const requestedSeconds = findLongestRequestSeconds(group, requests, now);
    const usualSeconds = quickSeconds ?? Math.max(0, defaultReturnAt - now) / 1_000;
    // After a longer pause, the message must still use up its receives before its retention ends.
    // Otherwise SQS would delete it.
    const isSafe = (record: QueueRecord) =>
      outlastsReceives(record, now + requestedSeconds * 1_000, policy, queueSettings);
    return requestedSeconds > usualSeconds && group.every(isSafe) ? requestedSeconds : quickSeconds;
  }

  const byGroup = Map.groupBy(failed, (record) => messageGroupOf(record) ?? record);
  const groups = Array.from(byGroup.values(), (records) => ({
    records,
    seconds: choosePauseSeconds(records),
  }));
  const changes = groups.flatMap(({ records, seconds }): Change[] =>
    seconds === undefined ? [] : records.map((record) => ({ record, seconds })),
  );
  const batches = inBatches(changes, { maxEntries: limits.queueBatchEntries });
  const send = (batch: readonly Change[]) => changeVisibility(batch, callTimeLeft, pausing);
  const appliedChanges = (await pMap(batches, send, { concurrency: limits.concurrency })).flat();

  const now = clock();
  const changedAt = new Map(
    appliedChanges.map(({ record, seconds }) => [record, now + seconds * 1_000]),
  );
  const returnTimes = groups.flatMap(({ records }) => {
    const at = Math.max(...records.map((record) => changedAt.get(record) ?? defaultReturnAt));
    return records.map(({ messageId }) => [messageId, at] as const);
  });
  const returnsAt = new Map(returnTimes);
  return {
    now,
    policy,
    nextAt: ({ messageId }) => Math.max(now, returnsAt.get(messageId) ?? defaultReturnAt),
  };
}

/**
 * A function that was not told its policy assumes one. This replaces it by the queue's settings.
 * With an assumed visibility timeout, a requested pause could shorten the real timeout.
 */
function withSettings(policy: RetryPolicy, queue: QueueSettings | undefined): RetryPolicy {
  if (queue === undefined || !policy.isAssumed) return policy;
  const { visibilitySeconds: pauseSeconds, maxReceives: maxAttempts = policy.maxAttempts } = queue;
  return { isQuick: policy.isQuick, pauseSeconds, maxAttempts };
}

/** Whole seconds, rounded up and without jitter, so that no retry comes earlier than requested. */
function findLongestRequestSeconds(
  group: readonly QueueRecord[],
  requests: Failures["requests"],
  now: number,
): number {
  const longest = requests
    .filter(({ record }) => group.some(({ messageId }) => messageId === record.messageId))
    .map(({ pause }) => ("at" in pause ? (pause.at - now) / 1_000 : pause.seconds))
    .reduce((a, b) => Math.max(a, b), 0);
  return Math.min(Math.ceil(longest), limits.maxRequestedPauseSeconds);
}

/** @returns the changes that SQS has made. SQS responds with 200 even if some have failed. */
async function changeVisibility(
  changes: readonly Change[],
  callTime: TimeLeft,
  { sqs, warn }: Pausing,
): Promise<Change[]> {
  if (callTime() <= 0) return [];
  try {
    const { client, commands } = await loadSqs(sqs);
    const command = new commands.ChangeMessageVisibilityBatchCommand({
      QueueUrl: toQueueUrl(changes[0]?.record.eventSourceARN ?? ""),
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
