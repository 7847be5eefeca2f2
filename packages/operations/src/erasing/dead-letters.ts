// Searches the stored content of dead letters and undelivered notifications for a value, and plans
// its erasure.
import { inBatches } from "@todoke/core/base/batches";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { queryRows } from "@todoke/core/dead-letters/queries";
import {
  type DeadLetterKind,
  type DeadLetterRow,
  type DeadLetterStatus,
  type HistoryEntry,
  hasUnknownType,
  isGuess,
  withHistory,
} from "@todoke/core/dead-letters/row";
import { readMessages, writesOf } from "@todoke/core/dead-letters/table";
import { ERASED, eraseNote, findNotesOfDeadLetter } from "@todoke/core/erasing/notes";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import * as c from "../contract.ts";
import { BODY_BATCH } from "../dead-letters/bodies.ts";
import type { Find } from "./find.ts";
import type { PlanErasure, SearchStep } from "./place.ts";

const ROWS_PER_STEP = 200;

/** Searches one list: the original, the correction, the errors and the history of each row. */
export const createDeadLetterSearch =
  (kind: DeadLetterKind, status: DeadLetterStatus): SearchStep =>
  async (find, cursor, context) => {
    const page = await queryRows({ kind, status }, { limit: ROWS_PER_STEP, cursor }, context);
    // `readMessages` leaves out expired bodies, but DynamoDB deletes them only days later. With a
    // clock at 0, they are searched too.
    const table = { ...context, clock: () => 0 };
    const items: c.ContentHit[] = [];
    for (const rows of inBatches(page.rows, BODY_BATCH)) {
      const corrected = rows.filter((row) => row.corrected !== undefined);
      const bodies = await Promise.all([
        readMessages(rows, table, ({ original }) => original),
        readMessages(corrected, table),
      ]);
      const getMessages = (id: string) =>
        bodies.flatMap((messagesById) => messagesById.get(id) ?? []);
      items.push(...rows.flatMap((row) => findHit(row, getMessages(row.message_id), find)));
    }
    return { items, next_cursor: page.next_cursor };
  };

function findHit(
  row: DeadLetterRow,
  messages: readonly QueueMessage[],
  find: Find,
): c.ContentHit | [] {
  const { kind, message_id: id, revision, event_id, sent_at: at } = row;
  const excerpt = find(
    ...messages.flatMap(listTexts),
    ...[row.detail, row.message_group_id, event_id],
    hasUnknownType(row) ? row.event_type : undefined,
    // A reason is free text only in an entry of an operator, which has an `actor`.
    ...row.history.flatMap(({ actor, reason, detail }) => [actor && reason, detail]),
  );
  if (excerpt === undefined) return [];
  const in_event_id = !row.event_id_guessed && find(event_id) !== undefined;
  const event_id_guessed = isGuess(row) || undefined;
  const state = classifyRow(row);
  return { kind, id, revision, event_id, event_id_guessed, at, excerpt, in_event_id, state };
}

const listTexts = ({ body, messageAttributes }: QueueMessage): (string | undefined)[] => [
  body,
  ...Object.entries(messageAttributes).flatMap(([name, { stringValue, binaryValue = "" }]) => [
    name,
    stringValue ?? Buffer.from(binaryValue, "base64").toString(),
  ]),
];

function classifyRow({ erased_at, status, job }: DeadLetterRow): c.ContentHit["state"] {
  if (erased_at !== undefined) return "erased";
  if (status !== "open") return "finished";
  return job?.outcome === "moved" ? "queued" : "unfinished";
}

/**
 * Deletes the messages of a dead letter, and removes its content from the row and from its notes:
 * the free texts about it in Ops. The sweeper deletes its copy in the queue, unless the app
 * supplied a queue with a redrive policy.
 */
export const planDeadLetterErasure: PlanErasure = async ({ item, entry, timeLeft }, context) => {
  const ids = c.MessageId.safeParse(item.id).success ? [item.id] : [];
  const row = (await findDeadLetters(ids, context)).get(item.id);
  if (row?.kind !== item.kind) return "not_found";
  const state = classifyRow(row);
  if (state === "erased") return "already_erased";
  // A job has redriven it. Its message is in the event queue, and the consumer would store the
  // content again.
  if (state === "queued") return "queued";
  if (item.revision !== undefined && item.revision !== row.revision) return "conflict";
  if (state === "unfinished" && !item.force) return "unfinished";

  const { at, actor, reason } = entry;
  const after = toErasedRow(row, { at, action: "erased", actor, reason });
  const [writes, notes] = await Promise.all([
    writesOf([{ before: row, after }], timeLeft, context),
    findNotesOfDeadLetter(row, context),
  ]);
  return {
    entry: { ...entry, event_id: after.event_id, target: row.message_id },
    effects: [...writes, ...notes.flatMap((note) => eraseNote(context.tables, note, () => true))],
  };
};

/**
 * Names each column that stays, so that a new column is erased by default.
 *
 * The row is `resolved`, because no action and no later failure changes such a row. It keeps the
 * hashes of its bodies: by them the sweeper recognises the copies in the queue, and deletes them.
 */
function toErasedRow(row: DeadLetterRow, entry: HistoryEntry): DeadLetterRow {
  const { message_id, kind, position, shard, revision, group, reason, subscriber, version } = row;
  const { receive_count, source_message_id, last_message_id, sent_at, failed_at } = row;
  const { event_id_guessed, original, corrected, job } = row;
  const kept: DeadLetterRow = {
    message_id,
    kind,
    position,
    shard,
    revision,
    group,
    reason,
    subscriber,
    version,
    receive_count,
    source_message_id,
    last_message_id,
    sent_at,
    failed_at,
    event_id_guessed,
    original,
    corrected,
    job,
    event_id: event_id_guessed ? undefined : row.event_id,
    event_type: hasUnknownType(row) ? undefined : row.event_type,
    status: "resolved",
    closed_at: row.closed_at ?? entry.at,
    erased_at: entry.at,
    history: row.history.map(({ at, action, actor, reason, version, job_id }) => {
      return { at, action, actor, version, job_id, reason: actor === undefined ? reason : ERASED };
    }),
  };
  return withHistory(kept, entry);
}
