// Writes the log lines and the CloudWatch metrics of the consumer and the sweeper. The alarms watch
// these metrics.
import { countOutcomes, WAITS } from "@todoke/core/consumer/counting";
import type { BatchResult } from "@todoke/core/consumer/result";
import type { SweepReport } from "@todoke/core/sweeper/sweep";
import { areMetricsOff, metrics } from "@todoke/core/telemetry/metrics";
import type { Overview } from "@todoke/operations/contract";
import type { Facts } from "@todoke/operations/health/facts";
import { hasRecentLoss } from "@todoke/operations/health/rules/lost-work";
import { firesActionNeeded } from "./alarmed-causes.ts";
import { buildLogLevelFields, formatLogLine, log, toLogFields } from "./log.ts";
import { links } from "./wiring.ts";

/**
 * A log line that CloudWatch turns into metrics. Values that are undefined are left out.
 *
 * @see https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch_Embedded_Metric_Format_Specification.html
 */
function formatMetricLine(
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
  return `${JSON.stringify({ ...line, ...buildLogLevelFields() })}\n`;
}

/** The messages that wait on purpose, and those that wait behind another one. */
const findWaitingMessageIds = ({ events }: BatchResult): ReadonlySet<string> =>
  new Set(
    events
      .filter(
        ({ outcome }) => "why" in outcome && [...WAITS, "behind_a_failure"].includes(outcome.why),
      )
      .map(({ messageId }) => messageId),
  );

const WARNED_OUTCOMES: ReadonlySet<string> = new Set([
  "given-back",
  "left-pending",
  "dead-lettered",
]);

/**
 * Writes one log line per event, and the batch's metrics. Neither holds any payload.
 *
 * @param milliseconds how long the batch took
 */
export function reportBatch(result: BatchResult, requestId: string, milliseconds: number): void {
  let text = "";
  let mostReceives = 0;
  const waiting = findWaitingMessageIds(result);
  const deadLettersByReason = new Map<string, number>();
  for (const { outcome, eventId, eventType, messageId, receiveCount } of result.events) {
    const { kind, ...details } = outcome;
    text += formatLogLine("consumer", WARNED_OUTCOMES.has(kind) ? "WARN" : "INFO", kind, {
      outcome: kind,
      ...toLogFields(details),
      dependency: undefined,
      event_id: eventId,
      event_type: eventType,
      message_id: messageId,
      receive_count: receiveCount,
      duration_ms: Math.round(milliseconds),
      request_id: requestId,
    });
    // An event that waits with NotYet is received often, and needs no alarm until its time is over.
    // It needs none when it finally succeeds either, so a success counts as a first receive.
    const hasFailed = outcome.kind === "given-back" || outcome.kind === "dead-lettered";
    if (!waiting.has(messageId))
      mostReceives = Math.max(mostReceives, hasFailed ? receiveCount : 1);
    if (outcome.kind === "dead-lettered") {
      deadLettersByReason.set(outcome.reason, (deadLettersByReason.get(outcome.reason) ?? 0) + 1);
    }
  }
  const counts = countOutcomes(result);
  const names = metrics.consumer;
  text += formatMetricLine("consumer", {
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
  for (const [reason, count] of deadLettersByReason) {
    text += formatMetricLine("consumer", { [names.deadLettered]: count }, { reason });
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
  process.stdout.write(formatMetricLine("sweeper", { [names.runs]: 1, ...figures }));
}

/** Reports the dead letters and undelivered notifications, as far as they could be counted. */
export function reportDeadLetters(report: {
  readonly open?: number | undefined;
  readonly undelivered?: number | undefined;
  readonly hasNew?: Readonly<Record<"deadLetters" | "undelivered", boolean | undefined>>;
}): void {
  const { open, undelivered, hasNew } = report;
  const names = metrics.sweeper;
  const toMetricValue = (value: boolean | undefined) =>
    value === undefined ? undefined : Number(value);
  process.stdout.write(
    formatMetricLine("sweeper", {
      [names.openDeadLetters]: open,
      [names.openUndelivered]: undelivered,
      [names.newDeadLetters]: toMetricValue(hasNew?.deadLetters),
      [names.newUndelivered]: toMetricValue(hasNew?.undelivered),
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
    process.stdout.write(formatMetricLine("sweeper", values, { subscriber }));
  }
}

/** For the alarms `LostWork` and `ActionNeeded`. */
export function reportProblems(reading: {
  readonly overview: Overview;
  readonly facts: Facts;
}): void {
  const names = metrics.sweeper;
  const values = {
    [names.lostWork]: hasRecentLoss(reading.facts) ? 1 : undefined,
    [names.actionNeeded]: reading.overview.causes.some(firesActionNeeded) ? 1 : undefined,
  };
  process.stdout.write(formatMetricLine("sweeper", values));
}

export function reportTasks(isFailing: boolean): void {
  if (isFailing)
    process.stdout.write(formatMetricLine("sweeper", { [metrics.sweeper.taskFailing]: 1 }));
}
