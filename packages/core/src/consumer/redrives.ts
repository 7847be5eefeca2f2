import { isoTime, type TimeLeft } from "../base/time.ts";
import { bodiesOf } from "../dead-letters/items.ts";
import {
  closed,
  currentBody,
  type DeadLetterRow,
  type Resolution,
  withResult,
} from "../dead-letters/row.ts";
import {
  type DeadLetterTable,
  type Decide,
  readDeadLetters,
  readMessages,
  updateDeadLetters,
} from "../dead-letters/table.ts";
import { originalMessage, readLabel, withLabel } from "../messages/attributes.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import type { QueueRecord } from "../messages/message.ts";
import { type BatchResult, type EventResult, wasRecorded } from "./process.ts";

const rowIdOf = (record: QueueRecord): string | undefined =>
  readLabel(record.messageAttributes)?.message_id;

/**
 * Processes a batch, then resolves the dead letters whose redrive succeeded. A batch without
 * redrives costs no call.
 *
 * If the row cannot be updated, SQS delivers the message again. The event is then a duplicate, and
 * that delivery resolves the row.
 *
 * @throws if a body that is too large for its message cannot be read. SQS retries the batch.
 */
export async function trackRedrives(
  received: readonly QueueRecord[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
  process: (records: readonly QueueRecord[]) => Promise<BatchResult>,
): Promise<BatchResult> {
  if (!received.some(rowIdOf)) return process(received);
  const records = await Promise.all(received.map((record) => withStoredBody(record, table)));
  const result = await process(records);
  const failed = new Set(result.failedMessageIds);
  const finished = records.filter((record) => rowIdOf(record) && !failed.has(record.messageId));

  const decide: Decide = (row, id) => {
    if (row === undefined || row.status === "resolved") return undefined;
    for (const record of finished.filter((one) => rowIdOf(one) === id)) {
      const events = result.events.filter(({ messageId }) => messageId === record.messageId);
      const after = resolve(row, record, events, isoTime(table.clock()));
      if (after) return { after };
    }
    return undefined;
  };
  try {
    const ids = finished.flatMap((record) => rowIdOf(record) ?? []);
    await updateDeadLetters(ids, decide, timeLeft, table);
    return result;
  } catch {
    // The whole batch: on FIFO no message may be deleted before an earlier one of its group.
    return { ...result, failedMessageIds: records.map(({ messageId }) => messageId) };
  }
}

/** Replaces a reference to a stored body by that body. */
async function withStoredBody(record: QueueRecord, table: DeadLetterTable): Promise<QueueRecord> {
  const label = readLabel(record.messageAttributes);
  if (label?.stored_body === undefined || label.message_id === undefined) return record;
  const [row] = (await readDeadLetters([label.message_id], table)).values();
  const stored = bodiesOf(row).find(({ hash }) => hash === label.stored_body);
  if (row === undefined || stored === undefined) return record;
  const [message] = (await readMessages([row], table, () => stored)).values();
  return message ? { ...record, ...withLabel(message, label) } : record;
}

function resolve(
  row: DeadLetterRow,
  record: QueueRecord,
  events: readonly EventResult[],
  at: string,
): DeadLetterRow | undefined {
  // An operator has corrected the body since: the result of the correction decides.
  if (sha256Hex(originalMessage(record).body) !== currentBody(row).hash) return undefined;
  const job_id = readLabel(record.messageAttributes)?.job_id;
  const action = resolutionOf(events);
  // If the message failed as a whole, `DeadLetters.send` has already given the job that result.
  const isAwaited = row.job?.outcome === "moved" && row.job.id === job_id;
  if (action === "split" && !isAwaited) return undefined;
  const event_id = events.length === 1 ? events[0]?.eventId : undefined;
  const named = event_id === undefined ? row : { ...row, event_id, event_id_guessed: false };
  return withResult(closed(named, { at, action, job_id }), action);
}

function resolutionOf(events: readonly EventResult[]): Resolution {
  const outcomes = events.map(({ outcome }) => outcome);
  if (outcomes.some(({ kind }) => kind === "dead-lettered")) return "split";
  if (outcomes.some(wasRecorded)) return "recorded";
  if (outcomes.every(({ kind }) => kind === "ignored")) return "ignored";
  return outcomes.every(({ kind }) => kind === "superseded") ? "superseded" : "already_recorded";
}
