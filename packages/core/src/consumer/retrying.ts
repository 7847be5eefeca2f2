// Sorts the events of a batch into those that are retrying and those that no longer are.
// `retryLater` then writes or deletes their retry rows, which the dashboard lists.
import type { RetryReason } from "../base/errors.ts";
import type { QueueRecord } from "../messages/message.ts";
import { isFifo } from "../messages/message-group.ts";
import type { EndOfBatch, RetryingEvent } from "../retrying/retry-later.ts";
import { isUntried, toRetryRow } from "../retrying/rows.ts";
import type { BatchResult, EventResult } from "./result.ts";

/** @param receivedAt epoch milliseconds */
export function buildEndOfBatch(
  records: readonly QueueRecord[],
  { events, failedMessageIds }: BatchResult,
  receivedAt: number,
): EndOfBatch {
  const failedIds = new Set(failedMessageIds);
  const byId = new Map(records.map((record) => [record.messageId, record]));
  const retrying: RetryingEvent[] = [];
  const finished: EventResult[] = [];
  const hasRoom = createRowCounter();
  for (const event of events) {
    const { outcome, eventId, eventType, facts, thrown, wait } = event;
    const record = byId.get(event.messageId);
    if (record && outcome.kind === "given-back" && isRetrying(event, record)) {
      const { why, dependency, error } = outcome;
      // A skipped copy of a follow-up has only the outcome of the tried one.
      const notBefore = event.notBefore ?? outcome.not_before;
      // After an early delivery, the row keeps the reason and the error of the last attempt.
      const isEarly = why === "delayed";
      const reason = isEarly ? "load_failed" : why;
      // An event that waits on purpose gets its row even without room. The row counts its waits,
      // which would never end without it.
      if (isFifo(record) && wait === undefined && !hasRoom(record, reason)) continue;
      const row = toConsumerRetryRow(event);
      retrying.push({
        row,
        record,
        eventId,
        eventType,
        reason,
        dependency,
        error,
        facts,
        thrown,
        wait,
        notBefore,
        isEarly,
      });
    } else if (mayHaveRow(event)) finished.push(event);
  }
  return {
    receivedAt,
    failed: records.filter(({ messageId }) => failedIds.has(messageId)),
    retrying,
    finishedRows: finished.map(toConsumerRetryRow),
  };
}

/**
 * On FIFO, one failure holds back the rest of a long array. If each failure wrote all their rows, the
 * writes would grow with the square of its length. The first rows show that the message waits, and why.
 */
const ROWS_PER_FIFO_MESSAGE = 10;

/**
 * Counts two sorts of row separately for each message: those of events that have failed, and those
 * of events that were not tried because of a failure.
 *
 * With one count, dead letters could use up the room before the row that shows the cause. They can
 * stand before the failed event in its message, and are reported as not tried while that message is
 * retried.
 *
 * @returns a function that counts one more row, and says whether its message has room for it
 */
function createRowCounter(): (record: QueueRecord, reason: RetryReason) => boolean {
  const counts = new Map<string, number>();
  return ({ messageId }, reason) => {
    const key = `${messageId} ${isUntried(reason)}`;
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count <= ROWS_PER_FIFO_MESSAGE;
  };
}

const toConsumerRetryRow = ({ messageId, retryId = messageId }: EventResult) =>
  toRetryRow("consumer", retryId);

/**
 * Whether an event that is given back will be tried again. A dead letter is given back too, as
 * `behind_a_failure`, if another event makes SQS retry its message. On a standard queue, that is
 * what this reason means, so the event is not retrying.
 */
const isRetrying = ({ outcome }: EventResult, record: QueueRecord): boolean =>
  isFifo(record) || !("why" in outcome) || outcome.why !== "behind_a_failure";

/**
 * Whether a finished event may have a retry row that must be deleted. It has none on its first
 * delivery.
 *
 * One event of a long array can wait for an hour. Each delivery then skips all the others, and must
 * not delete their rows each time: the delivery that recorded one of them has done that.
 */
const mayHaveRow = ({ receiveCount, retryId, outcome }: EventResult): boolean =>
  receiveCount > 1 && (retryId === undefined || !["skipped", "ignored"].includes(outcome.kind));
