// Decides for timers.ts which retrying events have had their turn. Timers do not wait for those: an
// event that waits on purpose, a bad event, and the events behind either in their FIFO group. All
// others are "open". Times are epoch milliseconds.
import { HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { hasAskedForPause, isConflictOrOutOfTime } from "@todoke/core/retrying/rows";
import { toTypeLabel } from "@todoke/core/telemetry/type-columns";
import type { RetryRow } from "../../retrying/rows.ts";
import type { Facts } from "../facts.ts";
import {
  type FailedRetry,
  selectFailedRows,
  selectWaitingRows,
  withTheirGroups,
} from "./retries.ts";

/** Two runs of the sweeper, so that a probe has shown whether a failure is an outage. */
const PATIENCE_MILLISECONDS = 2 * limits.sweepIntervalSeconds * 1_000;
/** For a failure that is probably not the event's fault. The alert for late timers comes long before. */
const LONG_PATIENCE_MILLISECONDS = HOUR_MILLISECONDS;
/** If this many events of a type fail, and none succeeds, something that they all need is down. */
const EVENTS_OF_AN_OUTAGE = 3;
/** An attempt that began before a failure can still succeed this much later. */
const ATTEMPT_MILLISECONDS = limits.consumerTimeoutSeconds * 1_000;

export interface Turns {
  /** The rows of the events that have had their turn. */
  readonly done: readonly RetryRow[];
  readonly open: readonly RetryRow[];
  /** The events of some type have failed together for a while. */
  readonly hasTypeOutage: boolean;
}

/** @param upAt when the consumer's last pause or outage was over */
export function sortByTurn(
  rows: readonly RetryRow[],
  upAt: number,
  { lastRecorded, sweeper, now }: Facts,
): Turns {
  const failed = selectFailedRows(rows);
  const measureFailing = (row: FailedRetry) => now - Math.max(Date.parse(row.failing_since), upAt);
  const recent = failed.filter(
    (row) => measureFailing(row) <= LONG_PATIENCE_MILLISECONDS && !hasLongDelay(row),
  );
  const failingTogether = selectFailingTogether(recent, lastRecorded);
  // The last events of such an outage are still hidden when the others have succeeded. It has ended
  // at some time after the last run that saw it.
  const typeOutageEnd =
    Date.parse(sweeper.flag?.timers?.type_outage_at ?? "") + PATIENCE_MILLISECONDS;
  const excused = new Set([
    ...failingTogether,
    ...recent.filter(({ last_at }) => Date.parse(last_at) <= typeOutageEnd),
    ...recent.filter(({ reason }) => reason === "throttled" || isConflictOrOutOfTime(reason)),
  ]);
  const hasLasted = (row: FailedRetry) =>
    now - Date.parse(row.failing_since) > PATIENCE_MILLISECONDS;
  const isBad = (row: FailedRetry) =>
    hasLasted(row) &&
    // It must have failed again, and after the last outage, which may explain its earlier failures.
    Date.parse(row.last_at) > Math.max(Date.parse(row.failing_since), upAt) &&
    !excused.has(row) &&
    !hasMetOutage(row);
  const over = new Set<RetryRow>(failed.filter((row) => hasLongDelay(row) || isBad(row)));
  const done = new Set(
    withTheirGroups([...selectWaitingRows(rows), ...over], rows).filter(
      // Another event of the same message can have a failure of its own.
      (row) => row.failing_since === undefined || over.has(row),
    ),
  );
  const open = rows.filter((row) => !done.has(row));
  return { done: [...done], open, hasTypeOutage: failingTogether.some(hasLasted) };
}

/** A probe can miss this outage, because it tries Postgres only in an instance that has failed. */
export const hasMetOutage = ({ error_facts }: RetryRow): boolean => error_facts?.outage === true;

/** `RetryAfter` has asked for more time than a timer would wait. */
const hasLongDelay = (row: FailedRetry): boolean =>
  hasAskedForPause(row) &&
  Date.parse(row.granted_until ?? "") - Date.parse(row.failing_since) > PATIENCE_MILLISECONDS;

/**
 * No probe finds an outage of what `load` reads, or a bad deploy. Their sign is that the events of
 * one type fail together. An event is at fault itself if another one succeeded between its failures.
 */
function selectFailingTogether(
  failed: readonly FailedRetry[],
  lastRecorded: Facts["lastRecorded"],
): FailedRetry[] {
  const byType = Map.groupBy(failed, ({ event_type = "" }) => toTypeLabel(event_type));
  return [...byType].flatMap(([type, rows]) => {
    const successes = lastRecorded.filter(({ event_type }) => event_type === type);
    const together = rows.filter(({ failing_since, last_at }) => {
      const [from, until] = [Date.parse(failing_since) + ATTEMPT_MILLISECONDS, Date.parse(last_at)];
      return !successes.some(({ at }) => at > from && at < until);
    });
    return together.length >= EVENTS_OF_AN_OUTAGE ? together : [];
  });
}
