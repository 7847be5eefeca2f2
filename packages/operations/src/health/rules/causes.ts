// Finds the causes that the overview shows as cards and the sweeper sends as alerts. The states
// from progress.ts decide whether there is a problem. Retrying events, outages and pauses explain
// it. explain.ts gives retrying events their severity.

import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import type * as c from "../../contract.ts";
import type { Facts } from "../facts.ts";
import {
  describeBehind,
  isBehindBesides,
  judgeFailures,
  judgeFailuresIgnoringStall,
  selectErrorRows,
} from "./explain.ts";
import type { Compared } from "./handlers.ts";
import { describeHeldGroups } from "./held-groups.ts";
import { listNewlyIgnoredTypes } from "./ignored.ts";
import { describeLostWork } from "./lost-work.ts";
import { findOutageSource, findRecurringOutages, type Outage, type Outages } from "./outages.ts";
import type { JudgedQueue } from "./parts.ts";
import {
  type FailedRetry,
  findEarlierAttempt,
  selectFailedRows,
  summarizeFailures,
} from "./retries.ts";
import { findMissingSubscribers, summarizeSubscriberErrors } from "./subscribers.ts";
import { describeBrokenTimers, describeFailingTasks, describeWaitingTimers } from "./sweeper.ts";
import { findIgnoringDeploy } from "./traffic.ts";
import { describeWaits } from "./waits.ts";
import { describeWebhooks } from "./webhooks.ts";

/** The facts, and what is already judged. */
export interface Situation extends Omit<Facts, "sweeper" | "undelivered">, Outages {
  readonly consumerQueue: JudgedQueue;
  readonly subscriberQueues: readonly JudgedQueue[];
  readonly compared: Compared;
  readonly publishing: c.Progress;
  readonly sweeper: c.Sweeper;
  /** Newest first. */
  readonly runs: readonly SweepRun[];
  readonly undelivered: number;
  /** The part of `undelivered` that the sweeper has not stored as rows yet. */
  readonly undeliveredWithoutRow: number;
}

/** Lambda can take a minute to deliver again, and the first batch has its timeout. */
const RESUME_SECONDS = 60 + limits.consumerTimeoutSeconds;
/** SQS's counts can show a message this late. */
const LATE_COUNT_MILLISECONDS = 60_000;
const TRANSIENT =
  /Throttl|TooManyRequests|Unavailable|Internal|Timeout|Abort|ECONN|EPIPE|ENOTFOUND/i;
/**
 * DynamoDB's errors for a table that is missing or forbidden. DynamoDB has answered, so this is no
 * outage of AWS.
 */
const INACCESSIBLE_TABLE = /\b(ResourceNotFound|AccessDenied)Exception\b/;
const SEVERITIES = ["critical", "warning", "info"];

/**
 * The current causes, the most urgent first. A cause that only follows from another is left out.
 */
export const findCauses = (situation: Situation): c.Cause[] =>
  [
    ...describeDroppedResult(situation),
    ...describeRecording(situation),
    ...describeWebhooks(situation),
    ...describeWaits(situation.consumerQueue),
    ...describeIgnoredEvents(situation),
    ...describeRollbacks(situation),
    ...describeLostWork(situation),
    ...describeMissedTypes(situation),
    ...describePublishing(situation),
    ...describeSubscribers(situation),
    ...describeSweeper(situation),
    ...describeFailingTasks(situation.sweeper.failing_tasks),
    ...describeWaitingTimers(situation.sweeper),
    ...describeBrokenTimers(situation.sweeper),
    ...describeGivenUp(situation),
    ...describeAlertFailure(situation),
  ].toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));

const toSeverity = ({ state }: c.Progress): c.Cause["severity"] =>
  state === "stalled" ? "critical" : state === "behind" ? "warning" : "info";

/** NaN for an unknown time, which is then neither older nor younger than any limit. */
const secondsSince = (time: string | undefined, { now }: Situation): number =>
  (now - Date.parse(time ?? "")) / 1_000;

const findOutage = (source: c.Source, { outages }: Situation): Outage | undefined =>
  outages.find((outage) => outage.source === source);

const isUrgent = ({ severity }: Pick<c.Cause, "severity">): boolean => severity !== "info";

/** A cause, and the failures that it is about. */
interface Explained {
  readonly cause: c.Cause;
  readonly failures: readonly FailedRetry[];
}

/**
 * The consumer's causes. Known failures and pauses come first. A delay gets a cause of its own only
 * if they do not explain it.
 */
function describeRecording(situation: Situation): c.Cause[] {
  const { consumerQueue: queue } = situation;
  const outages = explainRecordingOutages(situation);
  const explained = [
    ...outages,
    ...explainFailingLoads(queue, outages.length > 0),
    ...explainUncheckedCommits("no_database", queue),
    ...explainUncheckedCommits("commit_unknown", queue),
  ];
  const pauseCauses = describeConsumerPauses(situation);
  const causes = [...explained.map(({ cause }) => cause), ...pauseCauses];
  if (pauseCauses.length > 0 || causes.some(({ severity }) => severity === "critical"))
    return causes;
  const reportedFailures = explained.flatMap(({ cause, failures }) =>
    isUrgent(cause) ? failures : [],
  );
  const { state, slow, oldest_at } = queue.progress;
  if (state === "stalled" || isBehindBesides(reportedFailures, queue))
    return [...causes, ...describeUnexplainedDelay(situation, reportedFailures)];
  if (slow && causes.length === 0)
    return [{ code: "consumer_slow", severity: "info", since: oldest_at }];
  return causes;
}

function explainRecordingOutages(situation: Situation): Explained[] {
  const { consumerQueue: queue, probed } = situation;
  const recurring = findRecurringOutages(situation.minutes);
  const { state, since: stalledSince } = queue.progress;
  const sources = new Set([...situation.outages, ...recurring].map(({ source }) => source));
  // `describePublishing` reports SNS. Dead letters are stored in DynamoDB, so its outage explains
  // their failures too.
  sources.delete("sns");
  if (findOutage("dynamodb", situation)) sources.delete("dead_letters");
  return Array.from(sources, (source) => {
    const outage = findOutage(source, situation);
    const recurrenceOfSource = recurring.find((recurrence) => recurrence.source === source);
    const failures = selectFailedRows(queue.rows).filter((row) => findOutageSource(row) === source);
    // A failed probe shows that no event can be recorded, even before an event waits. For a stall,
    // any outage is enough: the retry rows cannot show that it is the cause, because the outage can
    // keep them from being written.
    const isCritical =
      probed.failing.some((failure) => failure.source === source) ||
      (outage && state === "stalled");
    const isTableInaccessible =
      source === "dynamodb" && INACCESSIBLE_TABLE.test(outage?.error ?? "");
    const usualSeverity = recurrenceOfSource ? "warning" : judgeFailures(failures, queue);
    const cause: c.Cause = {
      code: "not_recording",
      severity: isCritical ? "critical" : usualSeverity,
      ...outage,
      ...(isTableInaccessible && { error_case: "table_inaccessible" }),
      ...recurrenceOfSource,
      ...describeHeldGroups(failures, queue),
      // The first probe can come long after the stall has begun.
      since: [outage?.since, recurrenceOfSource?.since, stalledSince].toSorted()[0],
    };
    return { cause, failures };
  });
}

/** @param hasOutage an outage already explains a stall, and makes `load` fail too */
function explainFailingLoads(queue: JudgedQueue, hasOutage: boolean): Explained[] {
  const loadFailures = selectFailedRows(queue.rows).filter(
    ({ reason }) => reason === "load_failed",
  );
  const isStalledByLoad = !hasOutage && judgeFailures(loadFailures, queue) === "critical";
  return Array.from(
    Map.groupBy(loadFailures, ({ event_type }) => event_type),
    ([type, failures]) => {
      const failing = summarizeFailures(failures);
      const isCritical = isStalledByLoad && failing.paused_until === undefined;
      const cause: c.Cause = {
        code: "load_failing",
        severity: isCritical ? "critical" : judgeFailuresIgnoringStall(failures, queue),
        ...failing,
        ...describeHeldGroups(failures, queue),
        count: failures.length,
        event_types: type === undefined ? [] : [type],
      };
      return { cause, failures };
    },
  );
}

/**
 * The consumer cannot check whether a producer's Postgres transaction has committed: it lacks the
 * option `database`, or the producer has another table of receipts. Only a deploy fixes these
 * failures, so they are at least a warning from the start.
 */
function explainUncheckedCommits(
  code: "no_database" | "commit_unknown",
  queue: JudgedQueue,
): Explained[] {
  const failures = selectFailedRows(queue.rows).filter(({ reason }) => reason === code);
  if (failures.length === 0) return [];
  const severity = judgeFailures(failures, queue) === "critical" ? "critical" : "warning";
  const { since } = summarizeFailures(failures);
  const heldGroups = describeHeldGroups(failures, queue);
  return [{ cause: { code, severity, since, count: failures.length, ...heldGroups }, failures }];
}

/** The consumer is stalled or behind, and no error says why. */
function describeUnexplainedDelay(
  situation: Situation,
  reportedFailures: readonly FailedRetry[],
): c.Cause[] {
  const { consumerQueue: queue, probed } = situation;
  const { state, since } = queue.progress;
  if (
    state === "stalled" &&
    secondsSince(situation.consumer?.resumed_at, situation) < RESUME_SECONDS
  ) {
    return [{ code: "consumer_paused", severity: "info" }];
  }
  // Messages that failed before a recovery may still wait for their visibility timeout. But a stall
  // that began well after the recovery is a new problem, such as a crash.
  const explainsDelay = (recoveredAt: string) =>
    secondsSince(recoveredAt, situation) < limits.visibilitySeconds &&
    (since === undefined || Date.parse(since) - Date.parse(recoveredAt) <= LATE_COUNT_MILLISECONDS);
  if (Object.values(probed.recovered).some(explainsDelay)) {
    return [{ code: "awaiting_retry", severity: "info" }];
  }
  // On a FIFO queue, an outage of SNS holds messages back too.
  if (queue.isFifo && findOutage("sns", situation)) return [];
  return state === "stalled"
    ? [{ code: "not_recording", severity: "critical", since }]
    : [
        {
          code: "consumer_behind",
          severity: "warning",
          ...describeBehind(queue, reportedFailures),
        },
      ];
}

function describeIgnoredEvents(situation: Situation): c.Cause[] {
  const ignoringDeployAt = findIgnoringDeploy(situation);
  const typeCauses = listNewlyIgnoredTypes(situation).map(
    ({ event_type, last_at, ...details }): c.Cause => ({
      code: "type_ignored",
      severity: "warning",
      event_types: [event_type],
      failed_at: last_at,
      ...details,
    }),
  );
  // The cause for the whole deploy is left out if a type's own cause began at or after that deploy.
  if (
    ignoringDeployAt === undefined ||
    typeCauses.some((cause) => (cause.since ?? "") >= ignoringDeployAt)
  )
    return typeCauses;
  return [{ code: "all_ignored", severity: "warning", since: ignoringDeployAt }, ...typeCauses];
}

const describeDroppedResult = ({ probed }: Situation): c.Cause[] =>
  probed.dropsResult ? [{ code: "result_dropped", severity: "critical" }] : [];

const describeRollbacks = ({ rolledBackSince: since }: Situation): c.Cause[] =>
  since === undefined ? [] : [{ code: "all_rolled_back", severity: "warning", since }];

const describeMissedTypes = ({ compared }: Situation): c.Cause[] =>
  [...compared.values()].flatMap(({ subscriber, missed }) =>
    missed.map(
      ({ kind, type, wanted }): c.Cause => ({
        code: "type_missed",
        severity: "warning",
        subscriber,
        event_types: [type],
        reason: kind,
        wanted,
      }),
    ),
  );

function describeConsumerPauses({ consumer, probed }: Situation): c.Cause[] {
  const causes: c.Cause[] = [];
  if (consumer && consumer.state !== "running") {
    const { state, pause, error } = consumer;
    const usualSeverity = state === "resuming" ? "info" : "warning";
    const severity = error === undefined ? usualSeverity : "critical";
    causes.push({ code: "consumer_paused", severity, since: pause?.at, error });
  }
  if (probed.isDevStopped) causes.push({ code: "dev_not_running", severity: "warning" });
  return causes;
}

function describePublishing(situation: Situation): c.Cause[] {
  const { backlog, sweeper, runs } = situation;
  const { state } = situation.publishing;
  const { oldest_at: since, last_error: error } = backlog;
  const outage = findOutage("sns", situation);
  if (outage) {
    // The sweeper publishes after a short outage, and an operator can do nothing about it.
    const isLate = secondsSince(since, situation) > limits.pendingBehindSeconds;
    const isHarmless = !isLate && TRANSIENT.test(outage.error);
    const urgentSeverity = state === "stalled" ? "critical" : "warning";
    return [{ code: "not_announcing", severity: isHarmless ? "info" : urgentSeverity, ...outage }];
  }
  const isExplainedBySweeper = describeSweeper(situation).some(isUrgent);
  if (isExplainedBySweeper || findOutage("dynamodb", situation)) return [];
  if (state !== "stalled" && state !== "behind") return describeLeftToSweeper(situation);

  const [lastRun, previousRun] = runs.filter(({ status }) => status !== "running");
  // Events that have an error but are not due wait for a retry of their own.
  const areRetried = error !== undefined && backlog.stale.count === 0 && lastRun?.status === "done";
  if (state === "stalled" || areRetried || sweeper.pause) {
    return [{ code: "not_announcing", severity: toSeverity(situation.publishing), since, error }];
  }
  const isGrowing =
    lastRun?.status === "out_of_time" &&
    previousRun?.status === "out_of_time" &&
    lastRun.oldest_pending_seconds >= previousRun.oldest_pending_seconds;
  return isGrowing
    ? [{ code: "not_announcing", severity: "warning", since }]
    : [
        {
          code: "catching_up",
          severity: "info",
          since,
          seconds_left: estimateCatchUpSeconds(situation),
        },
      ];
}

/**
 * SNS accepts other notifications, but some events stay pending until the sweeper publishes them.
 * Each event is pending for a moment, so this needs a refusal, or an event that is overdue.
 */
function describeLeftToSweeper(situation: Situation): c.Cause[] {
  const { backlog, publishFailure } = situation;
  const { oldest_at: since, last_error, stale } = backlog;
  if (since === undefined) return [];
  // The consumer does not write its error to the row, so its last failure to publish is used. That
  // failure must be recent: an event that an operator sends again is pending with its old time, and
  // an old failure says nothing about it.
  const isRefused =
    publishFailure !== undefined &&
    publishFailure.failed_at >= since &&
    secondsSince(publishFailure.failed_at, situation) < limits.pendingBehindSeconds;
  const error = last_error ?? (isRefused ? publishFailure.error : undefined);
  if (error === undefined && stale.count === 0) return [];
  return [{ code: "not_announcing", severity: "info", since, error }];
}

function describeSubscribers({
  topic,
  subscriberQueues,
  probed,
  unfinishedChecks,
  unanswered,
}: Situation): c.Cause[] {
  // If SQS denies the component's other queues too, the role is at fault, and no subscriber is gone.
  const isDenied = topic?.hidesSubscribers && unanswered.includes("SQS");
  const missingCauses = (topic && !isDenied ? findMissingSubscribers(topic) : []).map(
    (subscriber): c.Cause => ({ code: "subscriber_missing", severity: "critical", subscriber }),
  );
  const causesOfQueues = subscriberQueues.flatMap((queue) => {
    const failing = summarizeSubscriberErrors(queue);
    const causes = probed.isDevStopped && !failing ? [] : describeSubscriberQueue(queue, failing);
    const subscriber = queue.subscriber?.name;
    const queueCauses = [...causes, ...describeWaits(queue)];
    return (queueCauses.length > 0 ? queueCauses : describeSentAgain(queue)).map((cause) => ({
      ...cause,
      subscriber,
    }));
  });
  const checkingCauses = unfinishedChecks.map(
    (subscriber): c.Cause => ({ code: "checking_missed", severity: "info", subscriber }),
  );
  return [...missingCauses, ...causesOfQueues, ...checkingCauses];
}

/**
 * Undelivered notifications were sent again. Their rows are closed, but the subscriber's first
 * attempt has no result yet.
 */
const describeSentAgain = ({ resentAt, progress }: JudgedQueue): c.Cause[] =>
  resentAt !== undefined && progress.waiting
    ? [{ code: "sent_again", severity: "info", since: isoTime(resentAt) }]
    : [];

function describeSubscriberQueue(queue: JudgedQueue, failing: c.Subscriber["failing"]): c.Cause[] {
  const { state, since, slow, oldest_at } = queue.progress;
  const errors = selectErrorRows(queue.rows);
  const severity = judgeFailures(errors, queue);
  const details = {
    failed_at: failing?.failed_at,
    error: failing?.error,
    error_case: failing?.error_case,
    paused_until: failing?.paused_until,
    ...findEarlierAttempt(errors),
    ...describeHeldGroups(errors, queue),
  };
  // The errors explain the stall, so one cause has both. Otherwise each gets its own, below.
  if (state === "stalled" && severity === "critical")
    return [{ code: "subscriber_stalled", severity, since, ...details }];
  const causes: c.Cause[] = failing
    ? [{ code: "subscriber_failing", severity, since: failing.since, ...details }]
    : [];
  const reportedFailures = severity === "info" ? [] : errors;
  if (state === "stalled")
    return [{ code: "subscriber_stalled", severity: "critical", since }, ...causes];
  if (isBehindBesides(reportedFailures, queue)) {
    const behind = describeBehind(queue, reportedFailures);
    return [{ code: "subscriber_behind", severity: "warning", ...behind }, ...causes];
  }
  return slow ? [{ code: "subscriber_slow", severity: "info", since: oldest_at }] : causes;
}

/**
 * Counts whole runs of the sweeper, at the speed of the last run that had enough work to measure
 * it.
 */
function estimateCatchUpSeconds({ backlog, sweeper, runs }: Situation): number {
  const run = runs.find(({ sent }) => sent >= 100);
  const workSeconds = run ? (backlog.pending.count * run.duration_ms) / run.sent / 1_000 : 0;
  const runsLeft = Math.max(1, Math.ceil(workSeconds / limits.sweeperTimeoutSeconds));
  const untilDue = backlog.stale.count < backlog.pending.count ? limits.sweepGraceSeconds : 0;
  return Math.ceil(untilDue + Math.max(workSeconds, runsLeft * sweeper.interval_seconds));
}

function describeSweeper(situation: Situation): c.Cause[] {
  const { sweeper, backlog } = situation;
  const { state, pause, last_run, timers_waiting } = sweeper;
  if (pause) {
    const isHarmless = pause.until !== undefined && backlog.stale.count === 0 && !timers_waiting;
    return [{ code: "sweeper_paused", severity: isHarmless ? "info" : "warning", since: pause.at }];
  }
  // The sweeper needs DynamoDB too, even to record that it ran.
  if (findOutage("dynamodb", situation)) return [];
  if (state === "failing") {
    return [{ code: "sweeper_failing", severity: "critical", error: last_run?.error }];
  }
  const shouldHaveRun =
    state === "never_ran" && secondsSince(backlog.oldest_at, situation) > 3 * 60;
  if (state !== "late" && !shouldHaveRun) return [];
  return [{ code: "sweeper_late", severity: "critical", since: last_run?.started_at }];
}

const describeAlertFailure = ({ alertError: error }: Situation): c.Cause[] =>
  error === undefined ? [] : [{ code: "alerts_failing", severity: "warning", error }];

/** Failures that are no longer retried. */
function describeGivenUp(situation: Situation): c.Cause[] {
  const { backlog, deadLetters, queuedDeadLetters, undelivered, undeliveredWithoutRow } = situation;
  const causes: c.Cause[] = [];
  if (backlog.parked.count > 0) causes.push({ code: "parked", severity: "critical" });
  if (deadLetters.count > 0) causes.push({ code: "dead_letters", severity: "warning" });
  else if (queuedDeadLetters > 0)
    causes.push({ code: "dead_letters", severity: "warning", count: queuedDeadLetters });
  if (undelivered) {
    const count = undeliveredWithoutRow || undefined;
    causes.push({ code: "undelivered", severity: "warning", count });
  }
  return causes;
}
