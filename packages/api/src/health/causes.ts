// The states of progress.ts decide whether there is a problem. Retrying events, outages and
// pauses explain it.
import { limits } from "@todoke/core/base/limits";
import type { SweepRun } from "@todoke/core/sweeper/runs";
import type * as c from "../contract.ts";
import { type Outage, type Outages, type Recurring, sourceOf } from "./outages.ts";
import type { Probed } from "./prober.ts";
import {
  describeBehind,
  describeWaits,
  errorsOf,
  isBehindBesides,
  type Reader,
  severityOfFailures,
} from "./reader.ts";
import { type Failure, failingOf, failuresOf } from "./retries.ts";

/** Everything that the overview has read. */
export interface Facts extends Outages, Omit<c.Overview, "causes" | "unanswered" | "is_new"> {
  /** Epoch milliseconds. */
  readonly now: number;
  readonly probed: Probed;
  readonly consumerReader: Reader;
  /** By the subscriber's name. */
  readonly subscriberReaders: ReadonlyMap<string, Reader>;
  readonly recurring: readonly Recurring[];
  /** The deploy since which the consumer has ignored all events. */
  readonly ignoresSince: string | undefined;
  /** Since then, many events were sent with `tx`, and none had a commit. */
  readonly rolledBackSince: string | undefined;
  /** Why the sweeper could not send an alert. */
  readonly alertError: string | undefined;
  /** Subscribers without a subscription. */
  readonly missing: readonly string[];
  /** Newest first. */
  readonly runs: readonly SweepRun[];
}

/** Lambda can take a minute to deliver again, and the first batch has its timeout. */
const RESUME_SECONDS = 60 + limits.consumerTimeoutSeconds;
/** SQS's counts can show a message this late. */
const LATE_COUNT_MILLISECONDS = 60_000;
const TRANSIENT =
  /Throttl|TooManyRequests|Unavailable|Internal|Timeout|Abort|ECONN|EPIPE|ENOTFOUND/i;
const SEVERITIES = ["critical", "warning", "info"];

/** The current problems, the most urgent first. A problem that only follows from another is left out. */
export const causesOf = (facts: Facts): c.Cause[] =>
  [
    ...recording(facts),
    ...describeWaits(facts.consumerReader),
    ...ignoring(facts),
    ...dropping(facts),
    ...publishing(facts),
    ...subscribing(facts),
    ...sweeping(facts),
    ...givenUp(facts),
    ...alerting(facts),
  ].toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));

const severityOf = ({ state }: c.Progress): c.Cause["severity"] =>
  state === "stalled" ? "critical" : state === "behind" ? "warning" : "info";

/** NaN for an unknown time, which is then neither older nor younger than any limit. */
const secondsSince = (time: string | undefined, { now }: Facts): number =>
  (now - Date.parse(time ?? "")) / 1_000;

const outageOf = (source: c.Source, { outages }: Facts): Outage | undefined =>
  outages.find((outage) => outage.source === source);

const isUrgent = ({ severity }: Pick<c.Cause, "severity">): boolean => severity !== "info";

/** A cause, and the failures that it is about. */
interface Explained {
  readonly cause: c.Cause;
  readonly failures: readonly Failure[];
}

function recording(facts: Facts): c.Cause[] {
  const { consumerReader: reader } = facts;
  const outages = recordingOutages(facts);
  const explained = [
    ...outages,
    ...failingLoads(reader, outages.length > 0),
    ...uncheckedCommits("no_database", reader),
    ...uncheckedCommits("commit_unknown", reader),
  ];
  const paused = pauses(facts);
  const causes = [...explained.map(({ cause }) => cause), ...paused];
  if (paused.length > 0 || causes.some(({ severity }) => severity === "critical")) return causes;
  const reported = explained.flatMap(({ cause, failures }) => (isUrgent(cause) ? failures : []));
  const { state, slow, oldest_at } = reader.progress;
  if (state === "stalled" || isBehindBesides(reported, reader))
    return [...causes, ...unexplained(facts, reported)];
  if (slow && causes.length === 0)
    return [{ code: "consumer_slow", severity: "info", since: oldest_at }];
  return causes;
}

function recordingOutages(facts: Facts): Explained[] {
  const { consumerReader: reader, probed, recurring } = facts;
  const { state, since: stalledSince } = reader.progress;
  const sources = new Set([...facts.outages, ...recurring].map(({ source }) => source));
  sources.delete("sns");
  if (outageOf("dynamodb", facts)) sources.delete("dead_letters");
  return Array.from(sources, (source) => {
    const outage = outageOf(source, facts);
    const recurs = recurring.find((one) => one.source === source);
    const failures = failuresOf(reader.rows).filter((row) => sourceOf(row) === source);
    // A failed probe shows that no event can be recorded, also before one waits. The rows cannot
    // show that an outage explains a stall: it can keep them from being written.
    const isCritical = probed.failing.has(source) || (outage && state === "stalled");
    const usual = recurs ? "warning" : severityOfFailures(failures, reader);
    const cause: c.Cause = {
      code: "not_recording",
      severity: isCritical ? "critical" : usual,
      ...outage,
      ...recurs,
      // The first probe can come long after the stall has begun.
      since: [outage?.since, recurs?.since, stalledSince].toSorted()[0],
    };
    return { cause, failures };
  });
}

/** @param hasOutage it explains a stall, and makes `load` fail too */
function failingLoads(reader: Reader, hasOutage: boolean): Explained[] {
  const all = failuresOf(reader.rows).filter(({ reason }) => reason === "load_failed");
  const isStalledByLoad = !hasOutage && severityOfFailures(all, reader) === "critical";
  const notStalled: Reader = { ...reader, progress: { ...reader.progress, state: "behind" } };
  return Array.from(
    Map.groupBy(all, ({ event_type }) => event_type),
    ([type, failures]) => {
      const cause: c.Cause = {
        code: "load_failing",
        severity: isStalledByLoad ? "critical" : severityOfFailures(failures, notStalled),
        ...failingOf(failures),
        count: failures.length,
        event_types: type === undefined ? [] : [type],
      };
      return { cause, failures };
    },
  );
}

/** Only a deploy helps, so it needs action at once. */
function uncheckedCommits(code: "no_database" | "commit_unknown", reader: Reader): Explained[] {
  const failures = failuresOf(reader.rows).filter(({ reason }) => reason === code);
  if (failures.length === 0) return [];
  const severity = severityOfFailures(failures, reader) === "critical" ? "critical" : "warning";
  const { since } = failingOf(failures);
  return [{ cause: { code, severity, since, count: failures.length }, failures }];
}

/** The consumer is stalled or behind, and no error says why. */
function unexplained(facts: Facts, reported: readonly Failure[]): c.Cause[] {
  const { consumerReader: reader, probed } = facts;
  const { state, since } = reader.progress;
  if (state === "stalled" && secondsSince(facts.consumer?.resumed_at, facts) < RESUME_SECONDS) {
    return [{ code: "consumer_paused", severity: "info" }];
  }
  // A stall that began well after the recovery is a new problem, such as a crash.
  const explains = (at: string) =>
    secondsSince(at, facts) < limits.visibilitySeconds &&
    (since === undefined || Date.parse(since) - Date.parse(at) <= LATE_COUNT_MILLISECONDS);
  if ([...probed.recovered.values()].some(explains)) {
    return [{ code: "awaiting_retry", severity: "info" }];
  }
  // On a FIFO queue, an outage of SNS holds messages back too.
  if (reader.isFifo && outageOf("sns", facts)) return [];
  return state === "stalled"
    ? [{ code: "not_recording", severity: "critical", since }]
    : [{ code: "consumer_behind", severity: "warning", ...describeBehind(reader, reported) }];
}

const ignoring = ({ ignoresSince: since }: Facts): c.Cause[] =>
  since === undefined ? [] : [{ code: "all_ignored", severity: "warning", since }];

const dropping = ({ rolledBackSince: since }: Facts): c.Cause[] =>
  since === undefined ? [] : [{ code: "all_rolled_back", severity: "warning", since }];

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
  const isExplained = sweeping(facts).some(isUrgent);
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

function subscribing({ subscribers = [], subscriberReaders, missing, probed }: Facts): c.Cause[] {
  const lost = missing.map(
    (subscriber): c.Cause => ({ code: "subscriber_missing", severity: "critical", subscriber }),
  );
  const others = subscribers.flatMap(({ name: subscriber, failing }) => {
    const reader = subscriberReaders.get(subscriber);
    if (reader === undefined) return [];
    const problems = probed.isDevStopped && !failing ? [] : subscriberProblems(reader, failing);
    return [...problems, ...describeWaits(reader)].map((cause) => ({ ...cause, subscriber }));
  });
  return [...lost, ...others];
}

/** @param failing with the error that the caller may see */
function subscriberProblems(reader: Reader, failing: c.Subscriber["failing"]): c.Cause[] {
  const { state, since, slow, oldest_at } = reader.progress;
  const errors = errorsOf(reader.rows);
  const severity = severityOfFailures(errors, reader);
  const details = { failed_at: failing?.failed_at, error: failing?.error };
  if (state === "stalled" && severity === "critical")
    return [{ code: "subscriber_stalled", severity, since, ...details }];
  const causes: c.Cause[] = failing
    ? [{ code: "subscriber_failing", severity, since: failing.since, ...details }]
    : [];
  const reported = severity === "info" ? [] : errors;
  if (state === "stalled")
    return [{ code: "subscriber_stalled", severity: "critical", since }, ...causes];
  if (isBehindBesides(reported, reader)) {
    const behind = describeBehind(reader, reported);
    return [{ code: "subscriber_behind", severity: "warning", ...behind }, ...causes];
  }
  return slow ? [{ code: "subscriber_slow", severity: "info", since: oldest_at }] : causes;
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
