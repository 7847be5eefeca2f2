// Whether a queue keeps a message long enough for a longer pause. At the end of the retention, SQS
// deletes a message without any notice. So the message must use up its receives before then,
// because that makes it a dead letter.
import { isJsonObject, parseJson } from "../base/json.ts";
import { limits } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import type { QueueRecord } from "../messages/message.ts";
import { isFifo } from "../messages/message-group.ts";
import { createCallSignal, hasTimeForCall, type LazySqs, loadSqs, toQueueUrl } from "./client.ts";

export interface QueueSettings {
  readonly visibilitySeconds: number;
  readonly retentionSeconds: number;
  /** Undefined without a dead-letter queue. The receives are then never used up. */
  readonly maxReceives: number | undefined;
}

/**
 * Reads the settings from SQS, because the app may have made the queue itself. Lambda needs the
 * same permission to read the queue, so every role has it.
 *
 * @returns undefined if SQS does not return them. It never throws.
 */
export async function readQueueSettings(
  queueArn: string,
  sqs: LazySqs,
  timeLeft: TimeLeft,
): Promise<QueueSettings | undefined> {
  if (!hasTimeForCall(timeLeft)) return undefined;
  try {
    const { client, commands } = await loadSqs(sqs);
    const command = new commands.GetQueueAttributesCommand({
      QueueUrl: toQueueUrl(queueArn),
      AttributeNames: ["VisibilityTimeout", "MessageRetentionPeriod", "RedrivePolicy"],
    });
    const { Attributes = {} } = await client.send(command, {
      abortSignal: createCallSignal(timeLeft),
    });
    const visibilitySeconds = Number(Attributes.VisibilityTimeout);
    const retentionSeconds = Number(Attributes.MessageRetentionPeriod);
    if (Number.isNaN(visibilitySeconds + retentionSeconds)) return undefined;
    const redrive = parseJson(Attributes.RedrivePolicy ?? "");
    // SQS gives the count as a number or as a text.
    const maxReceives = (isJsonObject(redrive) && Number(redrive.maxReceiveCount)) || undefined;
    return { visibilitySeconds, retentionSeconds, maxReceives };
  } catch {
    return undefined;
  }
}

/**
 * The share of the retention in which the receives must be used up: 13 days of 14. The last day is
 * left for late deliveries, and for the sweeper, because a message keeps its age when SQS moves it
 * to the dead-letter queue.
 */
const USABLE_RETENTION = (limits.queueRetentionDays - 1) / limits.queueRetentionDays;

/**
 * The latest time at which a hidden message may return, so that it still uses up its receives before
 * the retention ends. The later pauses count as usual ones. That is enough, because each longer
 * pause is checked again.
 *
 * @param usedReceives how many receives it has had before it returns
 * @returns epoch milliseconds
 */
export function computeLatestReturn(
  record: QueueRecord,
  usedReceives: number,
  { visibilitySeconds, retentionSeconds, maxReceives = Infinity }: QueueSettings,
): number {
  // In such a queue, no message uses up its receives, with or without a longer pause. Only the pause
  // itself must then end in time.
  const isNeverUsedUp = maxReceives * Math.max(1, visibilitySeconds) > retentionSeconds;
  // On FIFO, the message holds back others. They can be just as old, and have all their receives.
  const receivesLeft = isFifo(record) ? maxReceives : Math.max(0, maxReceives - usedReceives);
  const laterPauseSeconds = isNeverUsedUp ? 0 : receivesLeft * visibilitySeconds;
  const sentAt = Number(record.attributes.SentTimestamp);
  return sentAt + Math.round(retentionSeconds * USABLE_RETENTION - laterPauseSeconds) * 1_000;
}
