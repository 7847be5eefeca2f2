// Sets the pause of failed messages, by changing their visibility: shorter for a quick retry, and longer
// after `RetryAfter` or during a long `NotYet`.
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { errorName } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import type { Clock, Random, TimeLeft } from "../base/time.ts";
import type { Warnings } from "../diagnostics/warnings.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import { messageGroupOf } from "../messages/message-group.ts";
import { createCallSignal, hasTimeForCall, type LazySqs, loadSqs, toQueueUrl } from "./client.ts";
import { findDelayObstacle } from "./delays.ts";
import { computeSpreadEnd, outlastsUsualPauses, spreadReceives } from "./long-waits.ts";
import { chooseQuickPauseSeconds, type RetryPolicy } from "./policy.ts";
import { type QueueSettings, readQueueSettings } from "./queue-settings.ts";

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
  /** One for each event that `RetryAfter` delays. A message can have several. */
  readonly delays: readonly Until[];
  /** One for each event that waits with `NotYet`. */
  readonly waits: readonly Until[];
}

interface Until {
  readonly record: QueueRecord;
  /** Epoch milliseconds. */
  readonly endsAt: number;
}

/** Times are epoch milliseconds. */
export interface Pauses {
  /** When the pauses were set. */
  readonly now: number;
  /** The policy for the later pauses. */
  readonly policy: RetryPolicy;
  /** When SQS can deliver the message again. */
  nextAt(record: QueueRecord): number;
  /** Whether a delay of `RetryAfter`, and not the usual backoff, decides when it is tried again. */
  isDelayed(record: QueueRecord): boolean;
  /** Until when the message's receives can be spread. Undefined if no wait has needed that. */
  spreadEnd(record: QueueRecord): number | undefined;
}

interface Change {
  readonly record: QueueRecord;
  readonly seconds: number;
}

/**
 * Sets the pauses, and never throws. SQS delivers nothing of a FIFO group while one of its messages
 * is hidden. So all messages of a group get the same pause, and they are redelivered when the last
 * of them is visible.
 */
export async function setPauses(
  { receivedAt, failed, delays, waits }: Failures,
  timeLeft: TimeLeft,
  pausing: Pausing,
): Promise<Pauses> {
  const { sqs, clock, random } = pausing;
  const longWaits = waits.filter(({ record, endsAt }) =>
    outlastsUsualPauses(record, endsAt, clock(), pausing.retryPolicy),
  );
  // The queue's settings are read only if a pause may be longer than usual. Without them, it is not.
  const queueArn = (delays[0] ?? longWaits[0])?.record.eventSourceARN;
  const settings =
    queueArn === undefined ? undefined : await readQueueSettings(queueArn, sqs, timeLeft);
  const policy = withSettings(pausing.retryPolicy, settings);
  const defaultReturnAt = receivedAt + policy.pauseSeconds * 1_000;

  /** @returns `seconds` is undefined if the group keeps the queue's visibility timeout */
  function choosePause(group: readonly QueueRecord[]) {
    const quickSeconds = chooseQuickPauseSeconds(
      group[0] ? receiveCount(group[0]) : 0,
      policy,
      random,
    );
    if (settings === undefined) return { seconds: quickSeconds, isDelayed: false };
    const now = clock();
    const isInGroup = ({ record }: Until) =>
      group.some(({ messageId }) => messageId === record.messageId);
    const delaySeconds = computeDelaySeconds(delays.filter(isInGroup), now, settings);
    // The awaited event usually arrives within seconds, so a long wait keeps its quick retries.
    const spreadWaits = quickSeconds === undefined ? longWaits.filter(isInGroup) : [];
    const longest = spreadWaits
      .map(({ record, endsAt }) => spreadReceives(record, endsAt, now, settings) ?? 0)
      .reduce((a, b) => Math.max(a, b), delaySeconds);
    const usualSeconds = quickSeconds ?? Math.max(0, defaultReturnAt - now) / 1_000;
    return {
      seconds: longest > usualSeconds ? Math.min(longest, limits.maxHiddenSeconds) : quickSeconds,
      isDelayed: delaySeconds > usualSeconds,
    };
  }

  const byGroup = Map.groupBy(failed, (record) => messageGroupOf(record) ?? record);
  const groups = Array.from(byGroup.values(), (records) => ({ records, ...choosePause(records) }));
  const changes = groups.flatMap(({ records, seconds }): Change[] =>
    seconds === undefined ? [] : records.map((record) => ({ record, seconds })),
  );
  const batches = inBatches(changes, { maxEntries: limits.queueBatchEntries });
  const send = (batch: readonly Change[]) => changeVisibility(batch, timeLeft, pausing);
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
  const toIds = (records: readonly QueueRecord[]) => records.map(({ messageId }) => messageId);
  const delayedIds = new Set(
    groups.flatMap(({ records, isDelayed }) => (isDelayed ? toIds(records) : [])),
  );
  const longWaitIds = new Set(toIds(longWaits.map(({ record }) => record)));
  return {
    now,
    policy,
    nextAt: ({ messageId }) => Math.max(now, returnsAt.get(messageId) ?? defaultReturnAt),
    isDelayed: ({ messageId }) => delayedIds.has(messageId),
    spreadEnd: (record) =>
      settings && longWaitIds.has(record.messageId)
        ? computeSpreadEnd(record, settings)
        : undefined,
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

/**
 * The longest of the delays, rounded up and without jitter, so that the next delivery is not early.
 * A delay that the queue cannot keep is left out. Its message is still here if its refusal could not
 * be stored, and the next delivery tries that again.
 */
function computeDelaySeconds(
  delays: readonly Until[],
  now: number,
  settings: QueueSettings,
): number {
  return delays
    .filter(({ record, endsAt }) => !findDelayObstacle(record, endsAt, now, settings))
    .reduce((longest, { endsAt }) => Math.max(longest, Math.ceil((endsAt - now) / 1_000)), 0);
}

/** @returns the changes that SQS has made. SQS responds with 200 even if some have failed. */
async function changeVisibility(
  changes: readonly Change[],
  timeLeft: TimeLeft,
  { sqs, warn }: Pausing,
): Promise<Change[]> {
  if (!hasTimeForCall(timeLeft)) return [];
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
      abortSignal: createCallSignal(timeLeft),
    });
    return changes.filter((_, index) => Successful.some(({ Id }) => Id === String(index)));
  } catch (error) {
    if (errorName(error).includes("AccessDenied")) warn?.({ code: "quick_retry_denied" });
    return [];
  }
}
