// Applies the rule of progress.ts to each part of the pipeline: the queues, and the publishing.
import { limits } from "@todoke/core/base/limits";
import type * as c from "../../contract.ts";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import type { RetryRow } from "../../retrying/rows.ts";
import type { Facts } from "../facts.ts";
import type { Outages } from "./outages.ts";
import { observeSample, type PartMemory } from "./part-memory.ts";
import { judgeProgress } from "./progress.ts";
import { buildQueueLimits, buildQueueSample, NO_ROWS, type Sample } from "./samples.ts";
import { summarizeRecentWork } from "./traffic.ts";

/**
 * What earlier samples have shown, by part: `consumer`, `publishing`, or the ARN of a subscriber's
 * queue.
 */
export type Memory = Readonly<Record<string, PartMemory>>;

export interface JudgedPart {
  readonly key: string;
  readonly progress: c.Progress;
  /**
   * The part's memory, with this sample added. Undefined if the part could not be read, or only
   * from a snapshot.
   */
  readonly memory?: PartMemory;
}

export interface JudgedQueue extends JudgedPart, Pick<QueueFacts, "subscriber" | "isFifo"> {
  readonly rows: readonly RetryRow[];
  readonly inFlight: number;
  /** Epoch milliseconds, or 0 if the queue could not be read. */
  readonly readAt: number;
  readonly behindSeconds: number;
  /** The usual pause of a failed message. */
  readonly retrySeconds: number;
  /**
   * Set while the subscriber has finished nothing since undelivered notifications were sent to it
   * again.
   */
  readonly resentAt?: number | undefined;
  /**
   * `rows` is from the sweeper's snapshot of the retry rows, and all rows must be read to tell a
   * stall from new waits.
   */
  readonly needsAllRetries?: boolean;
}

/** Two polls of the page. */
const QUIET_MILLISECONDS = 10_000;

export const buildNextMemory = (before: Memory, parts: readonly JudgedPart[]): Memory => ({
  ...before,
  ...Object.fromEntries(parts.flatMap(({ key, memory }) => (memory ? [[key, memory]] : []))),
});

/** @param perMinute the consumer's rate, from its counters. A subscriber reports only a total. */
export function judgeQueue(queue: QueueFacts, before: Memory, perMinute?: number): JudgedQueue {
  const { subscriber, isFifo, report, content, resentAt: lastResend = 0 } = queue;
  const partLimits = buildQueueLimits(queue.timeoutSeconds, queue.visibilitySeconds);
  const key = subscriber?.queueArn ?? "consumer";
  const { behindSeconds } = partLimits;
  const queueFields = {
    key,
    subscriber,
    isFifo,
    behindSeconds,
    retrySeconds: queue.visibilitySeconds,
  };
  if (content === undefined)
    return { ...queueFields, progress: { state: "unknown" }, rows: [], inFlight: 0, readAt: 0 };
  const { rows } = content.retries;
  const sample: Sample = {
    ...buildQueueSample(content, report ?? {}, partLimits),
    finished: subscriber && report?.finished,
    mayBeSilent: report === undefined && rows.length === 0,
  };
  const memory = observeSample(before[key], sample, partLimits, perMinute);
  const progress = {
    ...judgeProgress(memory, sample, partLimits, perMinute),
    retrying: content.retries.isUnread ? undefined : rows.length,
  };
  // `resentAt` ends with the subscriber's next report of progress. But reports are throttled, so
  // its last one can be missing. `resentAt` therefore also ends after the time of one retry. By
  // then, the subscriber's errors or a stall say more.
  const isRecent = content.readAt - lastResend < queue.visibilitySeconds * 1_000;
  const resentAt = lastResend > (report?.finished_at ?? 0) && isRecent ? lastResend : undefined;
  const judged = {
    ...queueFields,
    progress,
    rows,
    inFlight: content.in_flight,
    readAt: content.readAt,
    resentAt,
  };
  if (content.retries.source !== "snapshot") return { ...judged, memory };
  // The sweeper's snapshot lacks the newest waits, so their messages count as backlog. That must not
  // enter the memory, where they would count as overtaken and could hide a later stall.
  const mayBeStalling =
    memory.stuck !== undefined &&
    progress.state !== "stalled" &&
    content.readAt - memory.finishedAt > QUIET_MILLISECONDS;
  return { ...judged, needsAllRetries: mayBeStalling };
}

/**
 * The work of the publishing is the pending events. An event that is not due yet is being
 * published, or waits for a retry.
 */
export function judgePublishing(
  facts: Facts,
  { outages, lastSentAt }: Outages,
  before: Memory,
): JudgedPart {
  const { backlog, sweeper, now } = facts;
  const { pending, stale, oldest_at, last_error } = backlog;
  const isRefused = outages.some(({ source }) => source === "sns");
  const oldestAt = Date.parse(oldest_at ?? "");
  const sample = {
    at: now,
    waiting: pending.count,
    taken: pending.count - stale.count,
    finishedAt: lastSentAt === undefined ? undefined : Date.parse(lastSentAt),
    isFailing: isRefused || last_error !== undefined,
    open: NO_ROWS,
    oldest: oldestAt ? { at: oldestAt, ageSeconds: (now - oldestAt) / 1_000 } : undefined,
  };
  // If the consumer has not even tried to publish an event, the next run of the sweeper publishes
  // it.
  const nextSweepSeconds =
    limits.sweepGraceSeconds + sweeper.intervalSeconds + limits.sweeperTimeoutSeconds;
  const partLimits = {
    timeoutSeconds: isRefused ? limits.consumerTimeoutSeconds : nextSweepSeconds,
    behindSeconds: limits.pendingBehindSeconds,
    lateSeconds: 0,
  };
  const { sent } = summarizeRecentWork(facts).perMinute;
  const memory = observeSample(before.publishing, sample, partLimits, sent);
  return { key: "publishing", progress: judgeProgress(memory, sample, partLimits, sent), memory };
}
