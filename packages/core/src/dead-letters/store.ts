// Turns the failure of a message into a dead-letter row, or adds it to the row that exists.
import type { ErrorFacts } from "../base/error-facts.ts";
import { printable } from "../base/text.ts";
import { isoTime, type TimeLeft } from "../base/time.ts";
import { findPlaceholder } from "../definition/event-id.ts";
import type { QueueMessage } from "../messages/attributes.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import { toStoredFacts } from "../ops/stored-facts.ts";
import { OLD_CRASHED, withErrorFacts } from "../upgrades/stored-errors.ts";
import { packMessage, searchColumns } from "./items.ts";
import {
  closed,
  type DeadLetterKind,
  type DeadLetterRow,
  type HistoryEntry,
  type IdColumns,
  withHistory,
  withResult,
} from "./row.ts";
import { type DeadLetterTable, type Decide, readMessages, updateDeadLetters } from "./table.ts";
import { guessEventId, normalizeError, placeOfError, usableId } from "./text.ts";

/** One failure of a message. The first creates the row; the failure of a redrive updates it. */
export interface FailedMessage {
  /** The id of the row. */
  readonly id: string;
  readonly kind: DeadLetterKind;
  /** As the producer sent it. */
  readonly message: QueueMessage;
  /** The SQS message that failed. */
  readonly sourceMessageId: string;
  readonly reason: string;
  readonly receiveCount: number;
  /** Epoch milliseconds. */
  readonly at: number;
  /** ISO 8601. The first failed attempt, if it was before `at` and is known. */
  readonly firstFailedAt?: string | undefined;
  readonly detail?: string | undefined;
  /** The facts of `detail`. A queued copy can have only the text. */
  readonly facts?: ErrorFacts | undefined;
  readonly eventId?: string | undefined;
  /**
   * What `eventId()` returns for a payload that the schema has refused. If the schema changes that
   * field, the event is later recorded under another id.
   */
  readonly uncheckedId?: string | undefined;
  readonly eventType?: string | undefined;
  /**
   * Set if the event was sent with `tx`, and the consumer has seen its commit: the key of its
   * stamp.
   */
  readonly committedStamp?: string | undefined;
  readonly subscriber?: string | undefined;
  readonly version?: string | undefined;
  readonly messageGroupId?: string | undefined;
  /** The job that sent the message, if it was a redrive. */
  readonly jobId?: string | undefined;
}

/**
 * The producer has rolled back the transaction that sent the event. That is no fault, so its dead
 * letter is discarded at once, and gets no copy that could raise an alarm. It is still stored,
 * because a consumer that wrongly reads a copy of the Postgres server takes every event for a
 * rollback.
 */
const needsNoAction = ({ reason }: Pick<FailedMessage, "reason">): boolean =>
  reason === "rolled_back";

/**
 * Stores failures as rows. Storing the same failure again changes nothing.
 *
 * @returns the rows by id
 * @throws if DynamoDB is unavailable or the time runs out
 */
export function storeFailures(
  failures: readonly FailedMessage[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<Map<string, DeadLetterRow>> {
  const byId = Map.groupBy(failures.entries(), ([, { id }]) => id);
  const decide: Decide = (row, id, shard) => {
    // Two redrives of one row can fail in one batch. The row takes the first failure that is new.
    const firstNew = byId
      .get(id)
      ?.find(([, candidate]) => row === undefined || isNewFailure(row, candidate));
    if (firstNew === undefined) return undefined;
    const [index, failure] = firstNew;
    const change = row ? { after: addFailure(row, failure) } : createRow(failure, index, shard);
    if (!needsNoAction(failure)) return change;
    const { reason, jobId: job_id } = failure;
    const entry = { at: isoTime(failure.at), action: "discarded", reason, job_id } as const;
    return { ...change, after: closed(change.after, entry) };
  };
  return updateDeadLetters([...byId.keys()], decide, timeLeft, table);
}

/**
 * Opens closed rows with a new cause. It skips a row that has changed since it was read, or whose
 * body has expired.
 *
 * @throws if DynamoDB is unavailable or the time runs out
 */
export async function reopenRows(
  rows: readonly DeadLetterRow[],
  cause: Pick<FailedMessage, "reason" | "detail" | "facts">,
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<void> {
  const messages = await readMessages(rows, table);
  const revisions = new Map(rows.map(({ message_id, revision }) => [message_id, revision]));
  const decide: Decide = (row, id) => {
    const message = messages.get(id);
    if (!row || !message || row.revision !== revisions.get(id)) return undefined;
    const { kind, subscriber, last_message_id: sourceMessageId, receive_count: receiveCount } = row;
    const failure = { ...cause, id, kind, message, subscriber, sourceMessageId, receiveCount };
    return { after: addFailure(reopened(row, message), { ...failure, at: table.clock() }) };
  };
  await updateDeadLetters([...messages.keys()], decide, timeLeft, table);
}

export const reopened = (row: DeadLetterRow, { body }: QueueMessage): DeadLetterRow => ({
  ...row,
  status: "open",
  closed_at: undefined,
  ...searchColumns(body, row),
});

/**
 * False if the row has this failure already, because SQS has redelivered the message. Also false if
 * an operator has discarded the row or redriven it again while this redrive was in the queue: the
 * old failure must not become the result of the new action.
 */
function isNewFailure(row: DeadLetterRow, { jobId, sourceMessageId }: FailedMessage): boolean {
  if (row.status !== "open") return false;
  if (jobId !== undefined) return row.job?.id === jobId && row.job.outcome === "moved";
  return sourceMessageId !== row.source_message_id && sourceMessageId !== row.last_message_id;
}

/** @param index the failure's place in its batch */
function createRow(failure: FailedMessage, index: number, shard: number) {
  const { id, kind, message } = failure;
  const { stored, packed } = packMessage(message);
  const columns = toFailureColumns(failure);
  const idColumns = findStatedId(failure) ?? {
    event_id: guessEventId(message),
    event_id_guessed: true,
  };
  const after: DeadLetterRow = {
    message_id: id,
    kind,
    status: "open",
    shard,
    revision: 0,
    // The failures of one batch have the same time. Their place in the batch sorts them, so a FIFO
    // group is redriven in its order.
    position: `${columns.failed_at} ${String(index).padStart(5, "0")} ${id}`,
    ...columns,
    ...idColumns,
    source_message_id: failure.sourceMessageId,
    message_group_id: failure.messageGroupId,
    sent_at: columns.failed_at,
    first_failed_at: failure.firstFailedAt,
    original: stored,
    ...searchColumns(message.body, idColumns),
    history: [toHistoryEntry(columns, failure)],
  };
  return { after, packed };
}

function addFailure(row: DeadLetterRow, failure: FailedMessage): DeadLetterRow {
  const columns = toFailureColumns({ ...failure, eventType: failure.eventType ?? row.event_type });
  const stated = findStatedId(failure);
  const keepsValidId = stated?.event_id_guessed && !row.event_id_guessed;
  const changed = { ...row, ...columns, ...(!keepsValidId && stated) };
  const after = withHistory(changed, toHistoryEntry(columns, failure));
  return failure.jobId === undefined ? after : withResult(after, "came_back", columns.reason);
}

/** @returns the id that the definition or the notification has given, if there is one */
function findStatedId({ eventId, uncheckedId }: FailedMessage): IdColumns | undefined {
  const checkedId = usableId(eventId);
  if (checkedId !== undefined) return { event_id: checkedId, event_id_guessed: false };
  const event_id = usableId(uncheckedId);
  // An id such as `refund-undefined` is not used: the payload lacks the field that eventId() reads.
  if (event_id === undefined || findPlaceholder(event_id, undefined)) return undefined;
  return { event_id, event_id_guessed: true, event_id_by_definition: true };
}

function toFailureColumns(failure: FailedMessage) {
  const { kind, subscriber, version } = failure;
  const reason = printable(failure.reason, 100);
  const event_type = failure.eventType && printable(failure.eventType, 200);
  const detail = failure.detail && printable(failure.detail, 2_000);
  const stated = toStoredFacts(failure.facts, detail);
  const { error_facts } = withErrorFacts({ reason, error_facts: stated }, detail);
  const facts: ErrorFacts = error_facts ?? {};
  const error = detail && normalizeError(reason, detail, facts);
  // The ids of stored groups of crashes are hashes of this text.
  const cause = facts.case === "crashed" ? OLD_CRASHED : (placeOfError(reason, facts) ?? error);
  // The dashboard's card for a group names the sender, or says that timers have sent its events. So
  // that must be true of all its rows.
  const owner =
    subscriber ?? facts.sender ?? (facts.case === "due_event" ? [facts.case] : undefined);
  return {
    group: sha256Hex(JSON.stringify([kind, event_type, owner, reason, cause])).slice(0, 16),
    reason,
    detail,
    error,
    error_facts,
    event_type,
    subscriber,
    version,
    receive_count: failure.receiveCount,
    last_message_id: failure.sourceMessageId,
    failed_at: isoTime(failure.at),
    // A later failure may happen before the commit is checked, and must not remove the stored
    // stamp.
    ...(failure.committedStamp && { committed_stamp: failure.committedStamp }),
  };
}

const toHistoryEntry = (
  { failed_at, reason, detail, version }: ReturnType<typeof toFailureColumns>,
  { jobId }: FailedMessage,
): HistoryEntry => ({
  at: failed_at,
  action: "failed",
  reason,
  detail: detail && printable(detail, 300),
  version,
  job_id: jobId,
});
