// The states of progress.ts decide whether there is a problem. Errors and pauses explain it.
import { limits } from "@todoke/core/base/limits";
import type { SweepRun } from "@todoke/core/sweeper/runs";
import type * as c from "../contract.ts";
import type { Outage, Outages } from "./outages.ts";
import type { Probed } from "./prober.ts";

/** Everything that the overview has read. */
export interface Facts extends Outages, Omit<c.Overview, "causes" | "unanswered" | "is_new"> {
  /** Epoch milliseconds. */
  readonly now: number;
  readonly probed: Probed;
  readonly isFifo: boolean;
  /** Why the sweeper could not send an alert. */
  readonly alertError: string | undefined;
  /** Subscribers without a subscription. */
  readonly missing: readonly string[];
  /** Newest first. */
  readonly runs: readonly SweepRun[];
}

/** Lambda can take a minute to deliver again, and the first batch has its timeout. */
const RESUME_SECONDS = 60 + limits.consumerTimeoutSeconds;
const TRANSIENT =
  /Throttl|TooManyRequests|Unavailable|Internal|Timeout|Abort|ECONN|EPIPE|ENOTFOUND/i;
const SEVERITIES = ["critical", "warning", "info"];

/** The current problems, the most urgent first. A problem that only follows from another is left out. */
export const causesOf = (facts: Facts): c.Cause[] =>
  [
    ...recording(facts),
    ...publishing(facts),
    ...subscribing(facts),
    ...sweeping(facts),
    ...givenUp(facts),
    ...alerting(facts),
  ].toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));

/** An error in a part of the pipeline that makes progress needs no action: it is retried. */
const severityOf = ({ state }: c.Progress): c.Cause["severity"] =>
  state === "stalled" ? "critical" : state === "behind" ? "warning" : "info";

/** NaN for an unknown time, which is then neither older nor younger than any limit. */
const secondsSince = (time: string | undefined, { now }: Facts): number =>
  (now - Date.parse(time ?? "")) / 1_000;

const outageOf = (source: c.Source, { outages }: Facts): Outage | undefined =>
  outages.find((outage) => outage.source === source);

function recording(facts: Facts): c.Cause[] {
  const { probed, event_queue: queue, pipeline } = facts;
  const { state, since, oldest_at } = pipeline.consumer;
  const severity = severityOf(pipeline.consumer);
  const errors = facts.outages
    .filter(({ source }) => source !== "sns")
    .filter(({ source }) => source !== "dead_letters" || !outageOf("dynamodb", facts))
    // A failed probe shows that no event can be recorded, also before one waits.
    .map(
      (outage): c.Cause => ({
        code: "not_recording",
        severity: probed.failing.has(outage.source) ? "critical" : severity,
        ...outage,
        // The first probe can come long after the stall has begun.
        since: since !== undefined && since < outage.since ? since : outage.since,
      }),
    );
  const definitions = facts.definitionSignals.map(
    ({ dependency, event_type, since, failed_at, error }): c.Cause => {
      const details = { since, failed_at, error, event_types: event_type ? [event_type] : [] };
      return dependency === "load"
        ? { code: "load_failing", severity, ...details }
        : { code: "not_yet", severity: "info", ...details };
    },
  );
  const explanations = [...errors, ...pauses(facts), ...definitions];
  if (pipeline.consumer.slow && explanations.length === 0) {
    return [{ code: "consumer_slow", severity, since: oldest_at }];
  }
  if (severity === "info" || explanations.some(({ code }) => code !== "not_yet"))
    return explanations;

  // Messages that wait with NotYet get old on purpose.
  if (state === "behind" && definitions.length > 0 && queue?.waiting === 0) return definitions;
  if (state === "stalled" && secondsSince(facts.consumer?.resumed_at, facts) < RESUME_SECONDS) {
    return [{ code: "consumer_paused", severity: "info" }, ...definitions];
  }
  const recoveries = [...probed.recovered.values()];
  if (recoveries.some((at) => secondsSince(at, facts) < limits.visibilitySeconds)) {
    return [{ code: "awaiting_retry", severity: "info" }, ...definitions];
  }
  // On a FIFO queue, an outage of SNS holds messages back too.
  if (facts.isFifo && outageOf("sns", facts)) return definitions;
  const code = state === "stalled" ? "not_recording" : "consumer_behind";
  return [{ code, severity, since: since ?? oldest_at }, ...definitions];
}

function pauses({ consumer, probed }: Facts): c.Cause[] {
  const causes: c.Cause[] = [];
  if (consumer && consumer.state !== "running") {
    const { state, pause, error } = consumer;
    const usual = state === "resuming" ? "info" : "warning";
    const severity = error === undefined ? usual : "critical";
    causes.push({ code: "consumer_paused", severity, since: pause?.at, error });
  }
  if (probed.isDevStopped) causes.push({ code: "dev_not_running", severity: "warning" });
  return causes;
}

function publishing(facts: Facts): c.Cause[] {
  const { backlog, sweeper, runs } = facts;
  const { state } = facts.pipeline.publishing;
  const { oldest_at: since, last_error: error } = backlog;
  const outage = outageOf("sns", facts);
  if (outage) {
    // The sweeper publishes after a short outage, and an operator can do nothing about it.
    const isLate = secondsSince(since, facts) > limits.pendingBehindSeconds;
    const isHarmless = !isLate && TRANSIENT.test(outage.error);
    const urgent = state === "stalled" ? "critical" : "warning";
    return [{ code: "not_announcing", severity: isHarmless ? "info" : urgent, ...outage }];
  }
  if (state !== "stalled" && state !== "behind") return [];
  const isExplained = sweeping(facts).some(({ severity }) => severity !== "info");
  if (isExplained || outageOf("dynamodb", facts)) return [];

  const [last, before] = runs.filter(({ status }) => status !== "running");
  // Events that have an error but are not due wait for a retry of their own.
  const areRetried = error !== undefined && backlog.stale.count === 0 && last?.status === "done";
  if (state === "stalled" || areRetried || sweeper.pause) {
    return [
      { code: "not_announcing", severity: severityOf(facts.pipeline.publishing), since, error },
    ];
  }
  const isGrowing =
    last?.status === "out_of_time" &&
    before?.status === "out_of_time" &&
    last.oldest_pending_seconds >= before.oldest_pending_seconds;
  return isGrowing
    ? [{ code: "not_announcing", severity: "warning", since }]
    : [{ code: "catching_up", severity: "info", since, seconds_left: secondsToCatchUp(facts) }];
}

function subscribing({ subscribers = [], missing, probed }: Facts): c.Cause[] {
  const causes = missing.map(
    (subscriber): c.Cause => ({ code: "subscriber_missing", severity: "critical", subscriber }),
  );
  for (const {
    name: subscriber,
    failing,
    progress = { state: "unknown" as const },
  } of subscribers) {
    const severity = severityOf(progress);
    const isFine = severity === "info" && !progress.slow;
    if (!failing && (isFine || probed.isDevStopped)) continue;
    const { state, since = progress.oldest_at } = progress;
    const usual = failing
      ? "subscriber_failing"
      : progress.slow
        ? "subscriber_slow"
        : "subscriber_behind";
    causes.push({
      code: state === "stalled" ? "subscriber_stalled" : usual,
      severity,
      subscriber,
      since: state === "stalled" ? since : (failing?.since ?? since),
      failed_at: failing?.failed_at,
      error: failing?.error,
    });
  }
  return causes;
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

const alerting = ({ alertError: error }: Facts): c.Cause[] =>
  error === undefined ? [] : [{ code: "alerts_failing", severity: "warning", error }];

/** Failures that are no longer retried. */
function givenUp({ backlog, dead_letters, undelivered }: Facts): c.Cause[] {
  const causes: c.Cause[] = [];
  if (backlog.parked.count > 0) causes.push({ code: "parked", severity: "critical" });
  if (dead_letters?.count) causes.push({ code: "dead_letters", severity: "warning" });
  if (undelivered) causes.push({ code: "undelivered", severity: "warning" });
  return causes;
}
