import { limits } from "@todoke/core/base/limits";
import type { SweepRun } from "@todoke/core/sweeper/runs";
import type * as c from "../contract.ts";
import type { Outage, Outages } from "./outages.ts";
import type { Probed } from "./prober.ts";

/** Everything that the overview has read. */
export interface Facts extends Outages, Omit<c.Overview, "causes" | "unanswered" | "is_new"> {
  /** Epoch milliseconds. */
  readonly now: number;
  readonly recovered: Probed["recovered"];
  readonly isDevStopped: boolean;
  /** The consumer handed a message back to SQS within the time of one retry. */
  readonly hasRetried: boolean;
  /** Newest first. */
  readonly runs: readonly SweepRun[];
}

/** The consumer publishes within this time, or has left the event to the sweeper. */
const PUBLISH_SECONDS = 10;
/** Without progress for this long, something is stuck. It is longer than one retry by SQS. */
const STUCK_SECONDS = limits.visibilitySeconds + 40;
/** After this time, even a transient error needs an operator. */
const LONG_SECONDS = 15 * 60;
const TRANSIENT =
  /Throttl|TooManyRequests|Unavailable|Internal|Timeout|Abort|ECONN|EPIPE|ENOTFOUND/i;
const SEVERITIES = ["critical", "warning", "info"];

/** The current problems, the most urgent first. A problem that only follows from another is left out. */
export const causesOf = (facts: Facts): c.Cause[] =>
  [
    ...recording(facts),
    ...definitions(facts),
    ...publishing(facts),
    ...sweeping(facts),
    ...givenUp(facts),
  ].toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));

/** NaN for an unknown time, which is then neither older nor younger than any limit. */
const secondsSince = (time: string | undefined, { now }: Facts): number =>
  (now - Date.parse(time ?? "")) / 1_000;

const outageOf = (source: c.Source, { outages }: Facts): Outage | undefined =>
  outages.find((outage) => outage.source === source);

function recording(facts: Facts): c.Cause[] {
  const { consumer, event_queue: queue, outages } = facts;
  const causes = outages
    .filter(({ source }) => source !== "sns")
    .filter(({ source }) => source !== "dead_letters" || !outageOf("dynamodb", facts))
    .map((outage): c.Cause => ({ code: "not_recording", severity: "critical", ...outage }));
  if (consumer && consumer.state !== "running") {
    const usual = consumer.state === "resuming" ? "info" : "warning";
    const severity = consumer.error === undefined ? usual : "critical";
    causes.push({
      code: "consumer_paused",
      severity,
      since: consumer.pause?.at,
      error: consumer.error,
    });
  }
  if (facts.isDevStopped) causes.push({ code: "dev_not_running", severity: "warning" });
  if (causes.length > 0 || !queue || queue.waiting + queue.in_flight === 0) return causes;

  const recoveries = [...facts.recovered.values()];
  if (recoveries.some((at) => secondsSince(at, facts) < limits.visibilitySeconds)) {
    return [{ code: "awaiting_retry", severity: "info" }];
  }
  // The consumer runs, and these signals explain the old messages and the retries. If it stops,
  // they end within the time of one retry.
  if (facts.definitionSignals.length > 0) return [];
  const isRecording = queue.recorded > 0 || secondsSince(facts.lastRecordedAt, facts) < 60;
  // An event that waits for its row is retried until it becomes a dead letter. That is no outage.
  const retries = facts.hasRetried ? limits.missingRowMaxReceives : 1;
  const isStuck =
    secondsSince(queue.oldest_at, facts) > retries * STUCK_SECONDS ||
    queue.refused > limits.batchSize;
  // On a FIFO queue, an outage of SNS holds messages back too.
  if (isRecording || !isStuck || outageOf("sns", facts)) return [];
  return [{ code: "not_recording", severity: "critical", since: queue.oldest_at }];
}

/** One cause per event type whose `load` fails, or whose events wait with `NotYet`. */
function definitions({ definitionSignals }: Facts): c.Cause[] {
  return definitionSignals.map(({ dependency, event_type, since, failed_at, error }): c.Cause => {
    const details = { since, failed_at, error, event_types: event_type ? [event_type] : [] };
    return dependency === "load"
      ? { code: "load_failing", severity: "warning", ...details }
      : { code: "not_yet", severity: "info", ...details };
  });
}

function publishing(facts: Facts): c.Cause[] {
  const { backlog, sweeper, runs } = facts;
  const severityOf = (since: string | undefined, error = "") =>
    secondsSince(since, facts) < LONG_SECONDS && TRANSIENT.test(error) ? "info" : "critical";
  const outage = outageOf("sns", facts);
  if (outage) {
    return [
      { code: "not_announcing", severity: severityOf(outage.since, outage.error), ...outage },
    ];
  }
  const { oldest_at: since, last_error: error } = backlog;
  const age = secondsSince(since, facts);
  const sweeps = sweeper.state === "on_schedule" || sweeper.state === "never_ran";
  if (!sweeps || !(age > PUBLISH_SECONDS) || outageOf("dynamodb", facts)) return [];

  // SNS works. Events that have an error but are not due wait for a retry of their own.
  const areRetried = error !== undefined && backlog.stale.count === 0 && runs[0]?.status === "done";
  const isStuck = age > LONG_SECONDS && !(secondsSince(facts.lastSentAt, facts) < STUCK_SECONDS);
  if (areRetried || isStuck) {
    return [{ code: "not_announcing", severity: severityOf(since, error), since, error }];
  }
  return [{ code: "catching_up", severity: "info", since, seconds_left: secondsToCatchUp(facts) }];
}

/** Whole runs, at the speed of the last run that had enough work to measure it. */
function secondsToCatchUp({ backlog, sweeper, runs }: Facts): number {
  const run = runs.find(({ sent }) => sent >= 100);
  const workSeconds = run ? (backlog.pending.count * run.duration_ms) / run.sent / 1_000 : 0;
  const runsLeft = Math.max(1, Math.ceil(workSeconds / limits.sweeperTimeoutSeconds));
  const untilDue = backlog.stale.count < backlog.pending.count ? limits.sweepGraceSeconds : 0;
  return Math.ceil(untilDue + Math.max(workSeconds, runsLeft * sweeper.interval_seconds));
}

function sweeping(facts: Facts): c.Cause[] {
  const { sweeper, backlog } = facts;
  const { state, pause, last_run } = sweeper;
  if (pause) {
    const isHarmless = pause.until !== undefined && backlog.stale.count === 0;
    return [{ code: "sweeper_paused", severity: isHarmless ? "info" : "warning", since: pause.at }];
  }
  // The sweeper needs DynamoDB too, even to record that it ran.
  if (outageOf("dynamodb", facts)) return [];
  if (state === "failing") {
    return [{ code: "sweeper_failing", severity: "critical", error: last_run?.error }];
  }
  const shouldHaveRun = state === "never_ran" && secondsSince(backlog.oldest_at, facts) > 3 * 60;
  if (state !== "late" && !shouldHaveRun) return [];
  return [{ code: "sweeper_late", severity: "critical", since: last_run?.started_at }];
}

/** Failures that are no longer retried, and subscribers that are failing or behind. */
function givenUp(facts: Facts): c.Cause[] {
  const { backlog, dead_letters, undelivered, subscribers = [] } = facts;
  const causes: c.Cause[] = [];
  if (backlog.parked.count > 0) causes.push({ code: "parked", severity: "critical" });
  if (dead_letters?.count) causes.push({ code: "dead_letters", severity: "warning" });
  if (undelivered) causes.push({ code: "undelivered", severity: "warning" });
  for (const { name: subscriber, state, failing, oldest_at } of subscribers) {
    if (state !== "failing" && state !== "behind") continue;
    if (state === "behind" && facts.isDevStopped) continue;
    const { since = oldest_at, failed_at, error } = failing ?? {};
    // One failure is normal. It needs an operator if it lasts longer than a retry takes.
    const lasted = secondsSince(since, facts) - secondsSince(failed_at, facts);
    causes.push({
      code: `subscriber_${state}`,
      severity: lasted < limits.visibilitySeconds ? "info" : "warning",
      subscriber,
      since,
      failed_at,
      error,
    });
  }
  return causes;
}
