// A sample is what is measured about one part of the pipeline at one moment: how much work it has,
// how old that work is, when it last finished some, and which of it has a retry row. Times are
// epoch milliseconds.
import { behindSeconds } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { hasAskedForPause } from "@todoke/core/retrying/rows";
import type { OldestMessage } from "../../base/context.ts";
import type { QueueContent } from "../../retrying/queue-facts.ts";
import type { RetryRow } from "../../retrying/rows.ts";
import {
  countRetryMessages,
  type FailedRetry,
  isGrantedDelay,
  selectFailedRows,
  selectWaitingRows,
  withTheirGroups,
} from "./retries.ts";

export interface Count {
  readonly at: number;
  /** All unfinished work, without the messages that their producer has delayed. */
  readonly waiting: number;
  /** How much of `waiting` is being processed, or is hidden until its retry. */
  readonly taken: number;
}

export interface Sample extends Count {
  readonly oldest: OldestMessage | undefined;
  /** When work was last finished, if that is known. */
  readonly finishedAt: number | undefined;
  /** A count of finished work that only grows. Without it, the caller knows the rate. */
  readonly finished?: number | undefined;
  /** Some work has failed, and is retried. A pause does not count. */
  readonly isFailing: boolean;
  readonly open: OpenRows;
  /** `oldest` may be a message that waits on purpose, so its age says nothing about the backlog. */
  readonly isAgeOfWait?: boolean;
  /** The function has stored no report and no row, so it may be one that never reports progress. */
  readonly mayBeSilent?: boolean;
}

/** The retry rows of a queue. A message gets its row at the end of its first attempt. */
export interface OpenRows {
  readonly all: readonly RetryRow[];
  /** The events that wait on purpose, such as with `NotYet` or a long delay of `RetryAfter`. */
  readonly waits: readonly RetryRow[];
  /** The other events for which `RetryAfter` has asked for a pause that is not over. */
  readonly pauses: readonly RetryRow[];
  readonly failures: readonly FailedRetry[];
  /** Set if the rows come from a cache or a snapshot, and so lack the attempts after this time. */
  readonly cachedAt?: number | undefined;
  /** Set if there are too many rows to read. Each one that was read stands for so many messages. */
  readonly messagesPerRow?: number | undefined;
  /** The function has reported a wait or a pause within its timeout, so it is running. */
  readonly isAnswering?: boolean;
  /** The function has just been late for a FIFO group that nothing held back. */
  readonly isLateForOtherGroups?: boolean;
}

export const NO_ROWS: OpenRows = { all: [], waits: [], pauses: [], failures: [] };

export interface Limits {
  /** The longest time that a working part needs to finish something. */
  readonly timeoutSeconds: number;
  /** The threshold of the part's alarm. */
  readonly behindSeconds: number;
  /** How old the part's counts can be. */
  readonly lateSeconds: number;
}

export const buildQueueLimits = (timeoutSeconds: number, retrySeconds: number): Limits => ({
  timeoutSeconds,
  behindSeconds: behindSeconds(retrySeconds),
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_GetQueueAttributes.html
  lateSeconds: 60,
});

/** For the time between a message's arrival and the invocation, and for the report. */
const SLACK_MILLISECONDS = 3_000;

/** After this many milliseconds, an attempt has ended and is reported. */
export const computeAttemptLimit = ({ timeoutSeconds }: Limits): number =>
  timeoutSeconds * 1_000 + SLACK_MILLISECONDS;

export const isOlderThanAttempt = (oldest: Sample["oldest"], partLimits: Limits): boolean =>
  (oldest?.ageSeconds ?? 0) * 1_000 > computeAttemptLimit(partLimits);

export function buildQueueSample(
  queue: QueueContent,
  report: ProgressColumns,
  partLimits: Limits,
): Sample {
  const open = sortRows(queue, report, partLimits);
  return {
    at: queue.readAt,
    waiting: queue.waiting - queue.delayed + queue.in_flight,
    taken: queue.in_flight,
    oldest: queue.oldest,
    finishedAt: report.finished_at,
    isFailing: open.failures.length > 0,
    open,
    isAgeOfWait:
      queue.delayed > 0 ||
      holdsGroup(open.waits, open) ||
      open.waits.some((row) => isInQueueAge(row, queue.readAt)),
  };
}

function sortRows(queue: QueueContent, report: ProgressColumns, partLimits: Limits): OpenRows {
  const { rows, readAt, source, isCapped } = queue.retries;
  const attemptStart = isoTime(readAt - computeAttemptLimit(partLimits));
  const waiting = selectWaitingRows(rows);
  const paused = rows.filter(hasAskedForPause);
  const isAnswering = [...waiting, ...paused].some(({ last_at }) => last_at > attemptStart);
  // A pause is over when its next attempt must have ended. But while the function works through a
  // queue, that attempt can begin at any time.
  const isBusy = isAnswering && queue.waiting > queue.delayed;
  const stillPaused = paused.filter(({ next_at }) => next_at > attemptStart || isBusy);
  const waits = new Set([...waiting, ...stillPaused.filter(isGrantedDelay)]);
  const pauses = new Set(withTheirGroups(stillPaused, rows)).difference(waits);
  return {
    all: rows,
    waits: [...waits],
    pauses: [...pauses],
    failures: selectFailedRows(rows).filter((row) => !pauses.has(row) && !hasAskedForPause(row)),
    cachedAt: source === "table" ? undefined : readAt,
    messagesPerRow: isCapped ? queue.in_flight / Math.max(1, countRetryMessages(rows)) : undefined,
    isAnswering,
    isLateForOtherGroups: queue.readAt - (report.late_at ?? 0) <= partLimits.lateSeconds * 1_000,
  };
}

/**
 * A standard queue leaves a message out of its age from the third receive on. Quick retries reach
 * that within seconds, so only a wait that has not done so can be the oldest message.
 */
const isInQueueAge = ({ attempts, first_at }: RetryRow, now: number): boolean =>
  attempts < 3 && now - Date.parse(first_at) > 10_000;

/**
 * SQS does not say to which FIFO group a visible message belongs. So if these rows hold a group
 * back, all visible messages count as behind them, unless other groups are known to be late.
 */
const holdsGroup = (rows: readonly RetryRow[], open: Pick<OpenRows, "isLateForOtherGroups">) =>
  !open.isLateForOtherGroups && rows.some((row) => row.message_group_id !== undefined);

/**
 * How many messages of a count are neither those of these rows, nor behind them in a FIFO group.
 * The count can be older than the rows.
 */
export function countBesides(
  rows: readonly RetryRow[],
  count: Count,
  open: Pick<OpenRows, "messagesPerRow" | "isLateForOtherGroups">,
): number {
  const time = isoTime(count.at);
  // Only a message that was sent by then is in the count. A move of the local clock can put
  // `sent_at` after `first_at`.
  const counted = rows.filter(
    ({ sent_at = time, first_at }) => sent_at <= time || first_at <= time,
  );
  const explained = Math.round(countRetryMessages(counted) * (open.messagesPerRow ?? 1));
  return Math.max(0, (holdsGroup(rows, open) ? count.taken : count.waiting) - explained);
}

/** How many messages have become waits within the last timeout. About as many have no row yet. */
export function countNewWaits({ at, open }: Sample, partLimits: Limits): number {
  const from = isoTime((open.cachedAt ?? at) - computeAttemptLimit(partLimits));
  return countRetryMessages(open.waits.filter(({ first_at }) => first_at > from));
}
