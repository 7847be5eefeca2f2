// Finds the services that are failing (DynamoDB, Postgres, SNS and others), so that the overview
// can name them as a cause.
import { isoTime } from "@todoke/core/base/time";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import type * as c from "../../contract.ts";
import type { Facts } from "../facts.ts";
import { type FailedRetry, type Failing, summarizeFailures } from "./retries.ts";

/** A service that failed, and has not been seen to work since. */
export interface Outage extends Failing {
  readonly source: c.Source;
  readonly event_types?: string[] | undefined;
}

export interface Outages {
  readonly outages: readonly Outage[];
  /** When a notification was last sent. Read only while events wait. */
  readonly lastSentAt: string | undefined;
}

/** A success ends an outage only after this time without a failure: some calls pass in most outages. */
const QUIET_MILLISECONDS = 10_000;

const findLatest = (times: readonly (string | undefined)[]): string | undefined =>
  times
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);

const computeRunEnd = (run: SweepRun): string =>
  isoTime(Date.parse(run.started_at) + run.duration_ms);

/** The service that an event of the consumer waits for, if any. */
export function findOutageSource({ reason, dependency }: FailedRetry): c.Source | undefined {
  if (reason === "not_dead_lettered") return "dead_letters";
  return reason === "throttled" || reason === "unavailable"
    ? (dependency ?? "dynamodb")
    : undefined;
}

/**
 * Finds the outages that still last, at most one for each service. The failures come from:
 * 1. Probes of the consumer: `probed.failing`.
 * 2. The consumer's retrying events: `failures`.
 * 3. For SNS, the consumer's last failure to publish, and the sweeper's runs.
 *
 * For 2 and 3, a later success ends the outage. Successes are taken from the newest inbox rows,
 * from sweeps that have sent something, and from `probed.recovered`.
 */
export function findOutages(
  { probed, backlog, sweeper: { runs }, publishFailure, newestRows: newest, now }: Facts,
  failures: readonly FailedRetry[],
): Outages {
  const lastSentAt = findLatest([
    ...newest.map(({ sent_at }) => sent_at),
    ...runs.filter(({ sent }) => sent > 0).map(computeRunEnd),
  ]);
  const worksAgain = (failedAt: string, workedAt = "") =>
    workedAt > failedAt && now - Date.parse(failedAt) > QUIET_MILLISECONDS;

  const outages: Outage[] = [...probed.failing];
  for (const [source, sourceFailures] of Map.groupBy(failures, findOutageSource)) {
    if (source === undefined) continue;
    // Event types can write to different tables, so only the same type shows a recovery.
    for (const [type, typeFailures] of Map.groupBy(
      sourceFailures,
      ({ event_type }) => event_type,
    )) {
      const failing = summarizeFailures(typeFailures);
      // An event that could not become a dead letter can have any text as its type.
      const event_types = type === undefined || source === "dead_letters" ? [] : [type];
      const recordedAt = newest.find((row) => row.event_type === type)?.recorded_at;
      if (worksAgain(failing.failed_at, findLatest([recordedAt, probed.recovered[source]])))
        continue;
      outages.push({ source, ...failing, event_types });
    }
  }

  const { pending, oldest_at } = backlog;
  // A failure that is older than the oldest pending event is about events that are no longer
  // pending.
  if (
    publishFailure &&
    publishFailure.failed_at >= (oldest_at ?? "") &&
    !worksAgain(publishFailure.failed_at, lastSentAt)
  ) {
    const { failed_at, error } = publishFailure;
    const since = findLatest([publishFailure.since, oldest_at]) ?? failed_at;
    outages.push({ source: "sns", since, failed_at, error });
  }
  const refusedRun = runs.find(({ status }) => status === "topic_fault");
  if (refusedRun && pending.count > 0 && !worksAgain(computeRunEnd(refusedRun), lastSentAt)) {
    const since = oldest_at ?? refusedRun.started_at;
    outages.push({
      source: "sns",
      since,
      failed_at: computeRunEnd(refusedRun),
      error: refusedRun.error ?? "",
    });
  }
  const bySource = Map.groupBy(outages, ({ source }) => source);
  return {
    outages: Array.from(bySource.values(), (sourceOutages) => sourceOutages.reduce(mergeOutages)),
    lastSentAt,
  };
}

const mergeOutages = (a: Outage, b: Outage): Outage => ({
  ...(a.failed_at > b.failed_at ? a : b),
  since: (a.since < b.since ? a : b).since,
  event_types: [...(a.event_types ?? []), ...(b.event_types ?? [])],
});

/** A database that fails again and again, each time too briefly for a stall. */
export interface Recurring {
  readonly source: c.Source;
  readonly since: string;
  readonly failed_minutes: number;
}

type Minute = Pick<c.Metrics["points"][number], "at" | "recorded" | `failed_${Database}`>;
type Database = "dynamodb" | "postgres";

/**
 * So many minutes with both failures and recorded events make a recurring fault. A full outage has
 * these only in its first and its last minute, so two outages give four at most.
 */
const RECURRING_MINUTES = 5;
/**
 * A recurring fault is over after this many minutes without a failure, the current one included.
 */
const CALM_MINUTES = 4;
/**
 * A busy pipeline has a few failed calls in every minute. So a minute counts only with more than
 * one failure for this many recorded events.
 */
const RARE_ONE_IN = 100;

/**
 * Finds recurring faults in the counters. A sample can miss each short failure, and its retry rows
 * are gone after seconds. Only the counters keep such failures.
 *
 * @param minutes the last ones, oldest first
 */
export const findRecurringOutages = (minutes: readonly Minute[]): Recurring[] =>
  (["dynamodb", "postgres"] as const).flatMap((source) => {
    const failsAtTimes = (minute: Minute) =>
      minute.recorded > 0 && minute[`failed_${source}`] * RARE_ONE_IN > minute.recorded;
    const failedMinutes = minutes.filter(failsAtTimes);
    const [first] = failedMinutes;
    const isOngoing =
      failedMinutes.length >= RECURRING_MINUTES && minutes.slice(-CALM_MINUTES).some(failsAtTimes);
    return first && isOngoing
      ? { source, since: first.at, failed_minutes: failedMinutes.length }
      : [];
  });
