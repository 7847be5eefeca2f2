// What the rule in progress.ts needs to know about a queue and the function that reads it.
import { behindSeconds, limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { signalLifeMilliseconds } from "@todoke/core/telemetry/signals";
import type { HealthContext } from "../base/context.ts";
import { countMessages } from "../base/queues.ts";
import type { Limits, Sample } from "./progress.ts";

export type QueueState = Awaited<ReturnType<typeof readQueueState>>;

/** The age comes from CloudWatch, minutes late, so it is left out once the queue is empty. */
export async function readQueueState(queueUrl: string, context: HealthContext) {
  const counts = await countMessages(queueUrl, context);
  const isEmpty = counts.waiting + counts.in_flight === 0;
  const oldest = isEmpty
    ? undefined
    : await context.oldestMessage?.(queueUrl).catch(() => undefined);
  return { ...counts, oldest, oldest_at: oldest && isoTime(oldest.at) };
}

export const queueLimits = (timeoutSeconds: number, retrySeconds: number): Limits => ({
  timeoutSeconds,
  behindSeconds: behindSeconds(retrySeconds),
  batchSize: limits.batchSize,
});

/** @param now epoch milliseconds */
export function queueSample(
  { waiting, delayed, in_flight, oldest, visibilitySeconds }: QueueState,
  report: ProgressColumns,
  now: number,
): Sample {
  const isCurrent = (at = 0) => now - at < signalLifeMilliseconds(visibilitySeconds);
  const { overdue_at: failedAt = 0, overdue_sent_at: at = 0 } = report;
  return {
    // The producer has asked for the delay, and the age includes it.
    waiting: waiting - delayed + in_flight,
    oldest: delayed > 0 ? undefined : oldest,
    taken: in_flight,
    finishedAt: report.finished_at,
    isRetrying: isCurrent(report.retried_at),
    overdue: isCurrent(failedAt) ? { at, failedAt } : undefined,
  };
}
