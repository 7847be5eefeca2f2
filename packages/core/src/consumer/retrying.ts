// Which events of a batch are retrying, and which no longer are.
import type { QueueRecord } from "../messages/message.ts";
import { isFifo } from "../messages/message-group.ts";
import type { EndOfBatch, RetryingEvent } from "../retrying/retry-later.ts";
import { retryRow } from "../retrying/rows.ts";
import type { BatchResult, EventResult } from "./result.ts";

/** @param receivedAt epoch milliseconds */
export function endOfBatch(
  records: readonly QueueRecord[],
  { events, failedMessageIds }: BatchResult,
  receivedAt: number,
): EndOfBatch {
  const failedIds = new Set(failedMessageIds);
  const byId = new Map(records.map((record) => [record.messageId, record]));
  const retrying: RetryingEvent[] = [];
  const finished: EventResult[] = [];
  for (const event of events) {
    const { outcome, eventId, eventType, thrown, wait } = event;
    const record = byId.get(event.messageId);
    if (record && outcome.kind === "given-back" && isOpen(event, record)) {
      const { why: reason, dependency, error } = outcome;
      const row = rowOf(event);
      retrying.push({ row, record, eventId, eventType, reason, dependency, error, thrown, wait });
    } else if (mayHaveRow(event)) finished.push(event);
  }
  return {
    receivedAt,
    failed: records.filter(({ messageId }) => failedIds.has(messageId)),
    retrying,
    finishedRows: finished.map(rowOf),
  };
}

const rowOf = ({ messageId, retryId = messageId }: EventResult) => retryRow("consumer", retryId);

/** On a standard queue, an event is "behind" if it is a dead letter in a message that is retried. */
const isOpen = ({ outcome }: EventResult, record: QueueRecord): boolean =>
  isFifo(record) || !("why" in outcome) || outcome.why !== "behind_a_failure";

/**
 * One event of a long array can wait for an hour. Each delivery then skips all the others, and must
 * not delete their rows each time: the delivery that recorded one of them has done that.
 */
const mayHaveRow = ({ receiveCount, retryId, outcome }: EventResult): boolean =>
  receiveCount > 1 && (retryId === undefined || !["skipped", "ignored"].includes(outcome.kind));
