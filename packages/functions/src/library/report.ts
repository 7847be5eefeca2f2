import type { Overview } from "@todoke/api/contract";
import { limits } from "@todoke/core/base/limits";
import {
  type BatchResult,
  type Outcome,
  type TransactionState,
  wasRecorded,
} from "@todoke/core/consumer/result";
import type { QueueRecord } from "@todoke/core/messages/message";
import type { SweepReport } from "@todoke/core/sweeper/sweep";
import type { Counts, TypedEvent } from "@todoke/core/telemetry/counters";
import { areMetricsOff, metrics } from "@todoke/core/telemetry/metrics";
import type { BatchProgress } from "@todoke/core/telemetry/progress";
import type { Ended } from "@todoke/core/telemetry/rollbacks";
import { detailFields, log, logLine, passingFields } from "./log.ts";
import { links } from "./wiring.ts";

/**
 * A log line that CloudWatch turns into metrics. Values that are undefined are left out.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch_Embedded_Metric_Format_Specification.html
 */
function metricLine(
  service: "consumer" | "sweeper",
  values: Readonly<Record<string, number | undefined>>,
  moreDimensions: Readonly<Record<string, string>> = {},
): string {
  const Metrics = Object.keys(values)
    .filter((Name) => values[Name] !== undefined)
    .map((Name) => ({ Name, Unit: Name.endsWith("Seconds") ? "Seconds" : "Count" }));
  if (Metrics.length === 0 || areMetricsOff(process.env)) return "";
  const dimensions = { service, inbox: links.ProcessedEvents.name, ...moreDimensions };
  const CloudWatchMetrics = [
    { Namespace: metrics.namespace, Dimensions: [Object.keys(dimensions)], Metrics },
  ];
  const line = { _aws: { Timestamp: Date.now(), CloudWatchMetrics }, ...dimensions, ...values };
  return `${JSON.stringify({ ...line, ...passingFields() })}\n`;
}

/** Waiting with NotYet, or for a commit, is no failure. */
const WAITS: readonly string[] = ["not_yet", "not_committed"];

function countOutcomes({ events }: BatchResult) {
  const counts: Partial<Record<Outcome["kind"] | "written" | "unrecorded", number>> = {};
  const count = (name: keyof typeof counts) => {
    counts[name] = (counts[name] ?? 0) + 1;
  };
  for (const { outcome } of events) {
    count(outcome.kind);
    if (wasRecorded(outcome)) count("written");
    else if (outcome.kind === "given-back" && !WAITS.includes(outcome.why)) count("unrecorded");
  }
  return counts;
}

const wasAcknowledged = (outcome: Outcome): boolean =>
  outcome.kind === "sent" || ("why" in outcome && outcome.why === "not_marked");

const isUncounted = (outcome: Outcome): boolean =>
  wasRecorded(outcome) && !wasAcknowledged(outcome);

/** What one batch adds to the dashboard's counters, besides what `countingPublisher` has counted. */
export function countBatch(result: BatchResult): Counts {
  const counts = countOutcomes(result);
  const failed = result.events.map(({ outcome }) => failedDatabaseOf(outcome));
  return {
    recorded: result.events.filter(({ outcome }) => isUncounted(outcome)).length,
    no_notification: counts.recorded ?? 0,
    duplicates: counts.skipped ?? 0,
    superseded: counts.superseded ?? 0,
    ignored: counts.ignored ?? 0,
    dead_lettered: counts["dead-lettered"] ?? 0,
    given_back: counts.unrecorded ?? 0,
    failed_dynamodb: failed.filter((database) => database === "dynamodb").length,
    failed_postgres: failed.filter((database) => database === "postgres").length,
    left_pending: counts["left-pending"] ?? 0,
  };
}

/** The events behind `recorded` and `duplicates` of {@link countBatch}. */
export const typedEventsOf = ({ events }: BatchResult): TypedEvent[] =>
  events.flatMap(({ eventType, outcome }): TypedEvent | [] => {
    if (eventType === undefined) return [];
    if (outcome.kind === "skipped") return { eventType, as: "duplicates" };
    return isUncounted(outcome) ? { eventType, as: "recorded" } : [];
  });

function failedDatabaseOf(outcome: Outcome): "dynamodb" | "postgres" | undefined {
  if (outcome.kind !== "given-back") return undefined;
  const { why, dependency = "dynamodb" } = outcome;
  return why === "throttled" || why === "unavailable" ? dependency : undefined;
}

/** Why SNS did not take a notification of the batch, if that happened. */
export function snsErrorOf({ events }: BatchResult): string | undefined {
  for (const { outcome } of events) {
    if (outcome.kind !== "given-back" && outcome.kind !== "left-pending") continue;
    if (outcome.why === "not_published") return outcome.error ?? outcome.why;
  }
  return undefined;
}

/** The producers' transactions that have ended. */
export function endedOf({ events }: BatchResult): Ended {
  const withState = (state: TransactionState) =>
    events.flatMap(({ sentIn }) => (sentIn?.state === state ? sentIn.transaction : []));
  return { committed: withState("committed"), rolledBack: [...new Set(withState("rolled_back"))] };
}

/** What a batch says about the consumer's progress. */
export function progressOf(
  { events, failedMessageIds }: BatchResult,
  records: readonly QueueRecord[],
): BatchProgress {
  // A consumer that crashes on every message makes dead letters of them. That is no progress.
  const crashed = events
    .filter(({ outcome }) => outcome.kind === "dead-lettered" && outcome.reason === "ended_process")
    .map(({ messageId }) => messageId);
  const unfinished = new Set([...failedMessageIds, ...crashed]);
  return {
    finished: records.filter(({ messageId }) => !unfinished.has(messageId)),
    retrySeconds: limits.visibilitySeconds,
  };
}

/** The messages that wait on purpose, and those that wait behind another one. */
const waitingMessages = ({ events }: BatchResult): ReadonlySet<string> =>
  new Set(
    events
      .filter(
        ({ outcome }) => "why" in outcome && [...WAITS, "behind_a_failure"].includes(outcome.why),
      )
      .map(({ messageId }) => messageId),
  );

const WARNINGS: ReadonlySet<string> = new Set(["given-back", "left-pending", "dead-lettered"]);

/**
 * Writes one log line per event, and the batch's metrics. Neither holds any payload.
 *
 * @param milliseconds how long the batch took
 */
export function reportBatch(result: BatchResult, requestId: string, milliseconds: number): void {
  let text = "";
  let mostReceives = 0;
  const waiting = waitingMessages(result);
  const reasons = new Map<string, number>();
  for (const { outcome, eventId, eventType, messageId, receiveCount } of result.events) {
    const { kind, ...details } = outcome;
    text += logLine(
      "consumer",
      WARNINGS.has(kind) || "warning" in outcome ? "WARN" : "INFO",
      kind,
      {
        outcome: kind,
        ...detailFields(details),
        dependency: undefined,
        event_id: eventId,
        event_type: eventType,
        message_id: messageId,
        receive_count: receiveCount,
        duration_ms: Math.round(milliseconds),
        request_id: requestId,
      },
    );
    // An event that waits with NotYet is received often, and needs no alarm until its time is over.
    // Nor does it when it succeeds, so a success counts as a first receive.
    const hasFailed = outcome.kind === "given-back" || outcome.kind === "dead-lettered";
    if (!waiting.has(messageId))
      mostReceives = Math.max(mostReceives, hasFailed ? receiveCount : 1);
    if (outcome.kind === "dead-lettered") {
      reasons.set(outcome.reason, (reasons.get(outcome.reason) ?? 0) + 1);
    }
  }
  const counts = countOutcomes(result);
  const names = metrics.consumer;
  text += metricLine("consumer", {
    [names.recorded]: counts.written,
    [names.duplicatesSkipped]: counts.skipped,
    [names.superseded]: counts.superseded,
    [names.ignored]: counts.ignored,
    [names.rolledBack]: counts["rolled-back"],
    [names.publishedOnly]: counts["published-only"],
    [names.leftPending]: counts["left-pending"],
    [names.retried]: counts["given-back"],
    [names.mostReceives]: mostReceives || undefined,
  });
  for (const [reason, count] of reasons) {
    text += metricLine("consumer", { [names.deadLettered]: count }, { reason });
  }
  process.stdout.write(text);
}

/**
 * Writes the log line and the metrics of a run. A paused run has read nothing, so it reports no
 * figures: zeros would end alarms whose cause is still there.
 */
export function reportSweep({ run, stoppedNow }: SweepReport): void {
  const isWarning = run.failed > 0 || run.parked > 0 || stoppedNow > 0 || run.error !== undefined;
  log("sweeper", isWarning ? "WARN" : "INFO", "swept", { ...run, parked_now: stoppedNow });
  const names = metrics.sweeper;
  const figures = run.status !== "paused" && {
    [names.sent]: run.sent,
    [names.failed]: run.failed,
    [names.stopped]: stoppedNow,
    [names.remaining]: run.remaining,
    [names.oldestPendingSeconds]: run.oldest_pending_seconds,
  };
  process.stdout.write(metricLine("sweeper", { [names.runs]: 1, ...figures }));
}

/** Reports the dead letters and undelivered notifications, as far as they could be counted. */
export function reportDeadLetters(report: {
  readonly open?: number | undefined;
  readonly undelivered?: number | undefined;
  readonly hasNew?: Readonly<Record<"deadLetters" | "undelivered", boolean | undefined>>;
  readonly error?: string | undefined;
}): void {
  const { open, undelivered, hasNew, error } = report;
  if (error !== undefined) log("sweeper", "WARN", "dead letters", { error });
  const names = metrics.sweeper;
  const flag = (value: boolean | undefined) => (value === undefined ? undefined : Number(value));
  process.stdout.write(
    metricLine("sweeper", {
      [names.openDeadLetters]: open,
      [names.openUndelivered]: undelivered,
      [names.newDeadLetters]: flag(hasNew?.deadLetters),
      [names.newUndelivered]: flag(hasNew?.undelivered),
    }),
  );
}

/** A metric costs money only while it is written, so a subscriber that works has none. */
export function reportSubscribers({ subscribers = [] }: Overview): void {
  const names = metrics.sweeper;
  for (const { name: subscriber, progress } of subscribers) {
    const values = {
      [names.subscriberStalled]: progress?.state === "stalled" ? 1 : undefined,
      [names.subscriberBehind]: progress?.state === "behind" ? 1 : undefined,
    };
    process.stdout.write(metricLine("sweeper", values, { subscriber }));
  }
}

/** @param error why work beside the sweep failed, if it did. The next run tries again. */
export function reportJobs(error: string | undefined): void {
  if (error !== undefined) log("sweeper", "WARN", "jobs", { error });
}
