// Sorts the retrying events for the overview's rules: into failures, waits (the event waits on
// purpose) and pauses (the handler threw `RetryAfter`).
import { hasAskedForPause, isWait, nextAttemptOf } from "@todoke/core/retrying/rows";
import {
  type EarlierAttempt,
  type ErrorFields,
  toEarlierAttempt,
  toErrorFields,
} from "../../contract/error-facts.ts";
import type { RetryRow } from "../../retrying/rows.ts";

export type FailedRetry = RetryRow & { readonly failing_since: string };

/** The rows whose last attempt has failed. A conflict is a failure too. */
export const selectFailedRows = (rows: readonly RetryRow[]): FailedRetry[] =>
  rows.filter((row): row is FailedRetry => row.failing_since !== undefined);

const groupOf = (row: RetryRow): string => row.message_group_id ?? row.message_id;

/** The `selected` rows, and all other `rows` of the same messages and FIFO groups. */
export function withTheirGroups(
  selected: readonly RetryRow[],
  rows: readonly RetryRow[],
): RetryRow[] {
  const groups = new Set(selected.map(groupOf));
  return rows.filter((row) => groups.has(groupOf(row)));
}

/** The rows that wait on purpose, and those behind one in its message or its FIFO group. */
export function selectWaitingRows(rows: readonly RetryRow[]): RetryRow[] {
  const waits = rows.filter(({ reason }) => isWait(reason));
  return withTheirGroups(waits, rows).filter((row) => row.failing_since === undefined);
}

/**
 * Whether the event waits for a delay of `RetryAfter` that is longer than the usual backoff, and
 * holds back no FIFO group. The app has chosen that time, so the event is not late.
 */
export const isGrantedDelay = (row: RetryRow): boolean =>
  row.message_group_id === undefined &&
  hasAskedForPause(row) &&
  (row.granted_until ?? "") >= row.next_at;

/** SQS counts messages, and one message can hold several events. */
export const countRetryMessages = (rows: readonly RetryRow[]): number =>
  new Set(rows.map(({ message_id }) => message_id)).size;

/**
 * Whether an attempt has failed after the event had already been failing for `behindSeconds`. A
 * pause counts while it lasts, because the next attempt can be hours away. But on a standard queue,
 * the time starts again at the end of a granted delay.
 *
 * @param now epoch milliseconds
 */
export function isOverdue(row: FailedRetry, behindSeconds: number, now: number): boolean {
  const until = hasAskedForPause(row)
    ? Math.min(now, Date.parse(row.next_at))
    : Date.parse(row.last_at);
  const { failing_since, granted_until = "", message_group_id } = row;
  const isForgiven = message_group_id === undefined && granted_until > failing_since;
  return until - Date.parse(isForgiven ? granted_until : failing_since) >= behindSeconds * 1_000;
}

/** Since when some events have failed, and their last error. Times are ISO 8601. */
export interface Failing extends ErrorFields {
  readonly since: string;
  readonly failed_at: string;
  readonly error: string;
  /** Set if all of these events have thrown `RetryAfter`. */
  readonly paused_until?: string;
}

/** @param failures at least one */
export function summarizeFailures(failures: readonly FailedRetry[]): Failing {
  const first = failures.reduce((a, b) => (a.failing_since <= b.failing_since ? a : b));
  const errors = failures.filter((row) => !hasAskedForPause(row));
  const example = findLastTried(selectExampleRows(errors.length > 0 ? errors : failures));
  const lastDue = failures.reduce((a, b) => (nextAttemptOf(a) >= nextAttemptOf(b) ? a : b));
  return {
    since: first.failing_since,
    failed_at: findLastTried(failures).last_at,
    error: example.error ?? example.reason,
    ...toErrorFields(example.error_facts),
    ...(errors.length === 0 && { paused_until: nextAttemptOf(lastDue) }),
  };
}

/**
 * Finds one row that got a stored refusal or a stored result from an earlier attempt, and returns
 * its facts. A refusal matters more than a result.
 */
export function findEarlierAttempt(rows: readonly RetryRow[]): EarlierAttempt {
  const findRowWithFact = (name: keyof EarlierAttempt) =>
    rows.find((row) => row.error_facts?.[name]);
  return toEarlierAttempt(
    (findRowWithFact("stored_refusal") ?? findRowWithFact("stored_result"))?.error_facts,
  );
}

/** @param rows at least one */
export const findLastTried = (rows: readonly RetryRow[]): RetryRow =>
  rows.reduce((a, b) => (a.last_at >= b.last_at ? a : b));

/**
 * The rows that can serve as an example, because they have their texts. Rows from the sweeper's
 * snapshot have none. Each reason and type has some full rows: see retrying/recent.ts.
 */
export function selectExampleRows(rows: readonly RetryRow[]): readonly RetryRow[] {
  const fullRows = rows.filter(({ isFromSnapshot }) => !isFromSnapshot);
  return fullRows.length > 0 ? fullRows : rows;
}
