// Finds and erases notes. A note is a free text in the Ops table, which can hold personal data: an
// operator's reason, an error, or an id that was guessed from a body. Audit rows, jobs, their
// results, pauses, signals and retry rows have notes. No index leads to them. They span several
// kinds of row, so these requests are built by hand.

import { ScanCommand, type TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { DeadLetterRow } from "../dead-letters/row.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import { findRetryItemsOfEvent } from "../ops/by-event.ts";
import { isRetryKind, kinds, type OpsRow } from "../ops/kinds.ts";
import { findOpsItems, toOpsKey } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { mayHaveGuessedId } from "../upgrades/queued-dead-letters.ts";

export const ERASED = "…";

type Path = readonly [column: string] | readonly [column: string, field: string];

interface Text {
  readonly path: Path;
  readonly text: string;
}

export function listNoteTexts(row: Item): Text[] {
  const paths = isRetryKind(row.kind?.S) ? RETRY_PATHS : listNotePaths(row);
  return paths.flatMap((path) => {
    const [column, field] = path;
    const text = field === undefined ? row[column]?.S : row[column]?.M?.[field]?.S;
    return text && text !== ERASED ? { path, text } : [];
  });
}

/** The `reason` of a retry row is a code of ours, and its event id is never guessed. */
const RETRY_PATHS: readonly Path[] = [
  ["error"],
  ["waits_for"],
  ["message_group_id"],
  ["caused_by"],
];

function listNotePaths({ event_id_guessed, message_id, outcome }: Item): Path[] {
  const paths: Path[] = [
    ["reason"],
    ["paused_reason"],
    ["error"],
    ["before", "last_error"],
    // A job's filter can name an unknown type, which is any text that a producer has sent.
    ["letters", "event_type"],
    ["letters", "type_name"],
  ];
  const isGuessed = event_id_guessed?.BOOL ?? mayHaveGuessedId(message_id?.S, outcome?.S ?? "");
  return isGuessed ? [...paths, ["event_id"]] : paths;
}

export type NoteKey = Pick<OpsRow, "kind" | "id">;

export const toNoteKey = ({ kind, id }: Item): NoteKey => ({
  kind: kind?.S ?? "",
  id: id?.S ?? "",
});

/** Reads one megabyte of Ops, also the rows without a text. */
export async function scanNotes(
  after: NoteKey | undefined,
  { dynamodb, tables }: OpsTable,
): Promise<{ readonly notes: Item[]; readonly next: NoteKey | undefined }> {
  const scan = new ScanCommand({
    TableName: tables.Ops,
    ConsistentRead: true,
    ExclusiveStartKey: after && toOpsKey(after),
  });
  const { Items = [], LastEvaluatedKey } = await dynamodb.send(scan);
  return { notes: Items, next: LastEvaluatedKey && toNoteKey(LastEvaluatedKey) };
}

export const findNote = async (key: NoteKey, table: OpsTable): Promise<Item | undefined> =>
  (await findOpsItems([toOpsKey(key)], table))[0];

/** The rows of Ops that can hold content of this dead letter. */
export const findNotesOfDeadLetter = async (row: DeadLetterRow, table: OpsTable): Promise<Item[]> =>
  (await Promise.all([findOpsItems(listNoteKeys(row), table), readRetryRows(row, table)])).flat();

/**
 * The keys of a dead letter's results in jobs, and of the errors that its subscriber has reported.
 * At most 43.
 */
function listNoteKeys(row: DeadLetterRow): Item[] {
  const jobs = [...row.history, ...(row.job ? [{ job_id: row.job.id, at: row.job.at }] : [])];
  const results = jobs.flatMap(({ job_id, at }) =>
    job_id === undefined ? [] : kinds.jobResult(job_id).row(at, row.position),
  );
  const failures = [row.source_message_id, row.last_message_id]
    .filter(Boolean)
    .map((id) => kinds.subscriberFailure.row(id));
  return [...results, ...failures].map(toOpsKey);
}

/** A retry row stays stored if SQS has given up on its message, or if its removal has failed. */
async function readRetryRows(row: DeadLetterRow, table: OpsTable): Promise<Item[]> {
  if (row.event_id === undefined) return [];
  const items = await findRetryItemsOfEvent(row.event_id, table);
  const messageIds = [row.source_message_id, row.last_message_id];
  return items.filter(({ message_id }) => messageIds.includes(message_id?.S ?? ""));
}

/** @returns the write that erases the chosen texts of a row in Ops, or none */
export function eraseNote(
  tables: TableNames<"Ops">,
  note: Item,
  isChosen: (text: string) => boolean,
): TransactWriteItem[] {
  const texts = listNoteTexts(note).filter(({ text }) => isChosen(text));
  if (texts.length === 0) return [];
  const names = texts.flatMap(({ path }) => path);
  const paths = texts.map(({ path }) => path.map((name) => `#${name}`).join("."));
  // These columns are removed, and not replaced with `…`. Rows with the same id or group belong
  // together, so all erased rows would seem related.
  const removed: string[] = paths.filter(
    (path) => path === "#event_id" || path === "#message_group_id",
  );
  const replaced = paths
    .filter((path) => !removed.includes(path))
    .map((path) => `${path} = :erased`);
  // The facts of an error can hold a part of its text.
  if (note.error_facts && paths.includes("#error")) removed.push("error_facts");
  const clauses = [
    ...(replaced.length > 0 ? [`SET ${replaced.join(", ")}`] : []),
    ...(removed.length > 0 ? [`REMOVE ${removed.join(", ")}`] : []),
  ];
  const Update = {
    TableName: tables.Ops,
    Key: toOpsKey(toNoteKey(note)),
    UpdateExpression: clauses.join(" "),
    ConditionExpression: paths.map((path, index) => `${path} = :seen${index}`).join(" AND "),
    ExpressionAttributeNames: Object.fromEntries(names.map((name) => [`#${name}`, name])),
    ExpressionAttributeValues: {
      ...Object.fromEntries(texts.map(({ text }, index) => [`:seen${index}`, { S: text }])),
      ...(replaced.length > 0 && { ":erased": { S: ERASED } }),
    },
  };
  return [{ Update }];
}
