// A function that reads a queue reports its progress in one row of Ops. A function that crashes,
// hangs or is not invoked reports nothing, and the overview concludes that from the missing report.

import { behindSeconds, limits } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import { type QueueRecord, receiveCount } from "../messages/message.ts";
import type { ProgressColumns } from "../ops/columns.ts";
import type { OpsRow } from "../ops/kinds.ts";
import type { OpsTable } from "../ops/table.ts";
import { createThrottle, TIMEOUT_MILLISECONDS, updateReport } from "./reporting.ts";
import { type SubscriberName, toNameSet } from "./subscriber-names.ts";

export interface BatchProgress {
  /**
   * The messages that the batch has finished. One that waits, for example with `NotYet`, is not
   * among them.
   */
  readonly finished: readonly QueueRecord[];
  /** How many of them a subscriber gave up. */
  readonly givenUp?: number;
  /** The visibility timeout of the queue. */
  readonly retrySeconds: number;
  /** Only of a subscriber. */
  readonly handlers?: ProgressColumns["handlers"];
  /** Only of a subscriber: its name, with which the keys of its receipts begin, and its inbox. */
  readonly name?: SubscriberName;
}

/**
 * The pause between two reports of one process, unless the second is urgent. It keeps a thousand
 * concurrent functions below the write limit of one row.
 */
export const REPEAT_MILLISECONDS = 2_000;

/**
 * Whether a message of a FIFO queue had its first attempt too late. While one group waits, only a
 * late first attempt shows that the other groups are behind. On a standard queue it would show
 * nothing, because a message there can have its own delay.
 *
 * @param now epoch milliseconds
 */
export const isLate = ({ finished, retrySeconds }: BatchProgress, now: number): boolean =>
  finished.some(
    (record) =>
      record.eventSourceARN.endsWith(".fifo") &&
      receiveCount(record) === 1 &&
      now - Number(record.attributes.SentTimestamp) > behindSeconds(retrySeconds) * 1_000,
  );

/**
 * Finds the oldest message that has waited longer than an attempt takes for its first one. It may
 * only have been delayed, and timers are then more cautious than they need to be.
 *
 * @returns when it was sent, in epoch milliseconds
 */
export function findBacklogSentTime({ finished }: BatchProgress, now: number): number | undefined {
  const sentAt = finished
    .filter((record) => receiveCount(record) === 1)
    .reduce((first, { attributes }) => Math.min(first, Number(attributes.SentTimestamp)), now);
  return now - sentAt > limits.consumerTimeoutSeconds * 1_000 ? sentAt : undefined;
}

/** @returns the function that reports one batch; it never throws */
export function createProgressReporter(table: OpsTable) {
  const throttle = createThrottle(table.clock, TIMEOUT_MILLISECONDS + 200, REPEAT_MILLISECONDS);
  let lastWasLate = false;
  let lastGaveUpAll = false;
  // The counts of batches whose report the throttle has skipped go into the next report.
  let unsavedFinished = 0;
  let unsavedGivenUp = 0;
  return async (
    row: OpsRow<ProgressColumns>,
    batch: BatchProgress,
    timeLeft: TimeLeft,
  ): Promise<void> => {
    const { finished, givenUp = 0, handlers, name } = batch;
    if (finished.length === 0) return;
    unsavedFinished += finished.length;
    unsavedGivenUp += givenUp;
    const wasLate = isLate(batch, table.clock());
    const gaveUpAll = givenUp === finished.length;
    // The first late batch is urgent. So is the first success after a batch that was all given up:
    // without it, the subscriber would still seem to give up everything.
    const isUrgent = (wasLate && !lastWasLate) || (lastGaveUpAll && !gaveUpAll);
    const save = (now: number) => {
      const sentAt = findBacklogSentTime(batch, now);
      const setClauses = [
        "finished_at = :now",
        ...(wasLate ? ["late_at = :now"] : []),
        ...(sentAt ? ["backlog_at = :now, backlog_sent_at = :sentAt"] : []),
        ...(handlers === undefined ? [] : ["handlers = :handlers, handlers_at = :now"]),
        ...(name ? ["names_as_of = :now"] : []),
        ...(gaveUpAll ? ["gave_up_at = :now"] : []),
      ];
      const addClauses = [
        "finished :finished",
        ...(unsavedGivenUp > 0 ? ["given_up :givenUp"] : []),
        ...(name ? ["#names :name"] : []),
        ...(handlers?.length ? ["all_handlers :allHandlers"] : []),
      ];
      const values = {
        ":now": now,
        ":sentAt": sentAt || undefined,
        ":finished": unsavedFinished,
        ":givenUp": unsavedGivenUp || undefined,
        ":handlers": handlers,
        ":allHandlers": handlers?.length ? new Set(handlers) : undefined,
        ":name": name && toNameSet(name),
      };
      lastWasLate = wasLate;
      lastGaveUpAll = gaveUpAll;
      unsavedFinished = 0;
      unsavedGivenUp = 0;
      return updateReport(table, row, {
        UpdateExpression: `SET ${setClauses.join(", ")} ADD ${addClauses.join(", ")}`,
        ExpressionAttributeNames: name && { "#names": "names" },
        values,
      });
    };
    await throttle(timeLeft, save, isUrgent);
  };
}
