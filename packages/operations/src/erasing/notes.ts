import { ScanCommand, type TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { isRetryKind } from "@todoke/core/ops/kinds";
import { opsKey } from "@todoke/core/ops/store";
import { mayHaveGuessedId } from "@todoke/core/upgrades/queued-dead-letters";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import type * as c from "../contract.ts";
import { readPair, writePair } from "./pair.ts";
import { ERASED, type PlanErasure, type SearchStep } from "./place.ts";

// A note is a free text in Ops: an operator's reason, an error, or an id that was guessed from a
// body. Audit rows, jobs, their results, signals and retry rows have them. No index leads to them.

type Path = readonly [column: string] | readonly [column: string, field: string];

interface Text {
  readonly path: Path;
  readonly text: string;
}

function textsOf(row: Item): Text[] {
  const paths = isRetryKind(row.kind?.S) ? RETRY_PATHS : pathsOf(row);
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

function pathsOf({ event_id_guessed, message_id, outcome }: Item): Path[] {
  const paths: Path[] = [["reason"], ["error"], ["before", "last_error"]];
  const isGuessed = event_id_guessed?.BOOL ?? mayHaveGuessedId(message_id?.S, outcome?.S ?? "");
  return isGuessed ? [...paths, ["event_id"]] : paths;
}

/** Reads one megabyte of Ops. */
export const searchNotes: SearchStep = async (find, cursor, { dynamodb, tables }) => {
  const { Items = [], LastEvaluatedKey } = await dynamodb.send(
    new ScanCommand({
      TableName: tables.Ops,
      ConsistentRead: true,
      ExclusiveStartKey: cursor === undefined ? undefined : keyOf(cursor),
    }),
  );
  const items = Items.flatMap((item): c.ContentHit | [] => {
    const excerpt = find(...textsOf(item).map(({ text }) => text));
    if (excerpt === undefined) return [];
    const at = (item.at ?? item.created_at ?? item.failed_at ?? item.last_at)?.S;
    const hit = { kind: "note", id: idOf(item), at, excerpt } as const;
    if (!isRetryKind(item.kind?.S)) return { ...hit, state: "finished", in_event_id: false };
    // Also if the row has expired: the messages of a paused consumer are still in SQS.
    const event_id = item.event_id?.S;
    return { ...hit, state: "retrying", event_id, in_event_id: find(event_id) !== undefined };
  });
  return { items, next_cursor: LastEvaluatedKey && idOf(LastEvaluatedKey) };
};

const idOf = ({ kind, id }: Item): string => writePair(kind?.S ?? "", id?.S ?? "");

function keyOf(noteId: string): Item {
  const [kind, id] = readPair(noteId);
  return opsKey({ kind, id });
}

/** Erases only the texts that hold the value. The rest of an audit row never changes. */
export const planNote: PlanErasure = async ({ item, find, entry }, context) => {
  const [note] = await readItems(context, context.tables.Ops, [keyOf(item.id)]);
  if (note === undefined) return "not_found";
  const effects = noteWrites(note, (text) => find(text) !== undefined, context);
  return effects.length === 0
    ? "already_erased"
    : { entry: { ...entry, target: item.id }, effects };
};

/** @returns the write that erases the chosen texts of a row in Ops, or none */
export function noteWrites(
  note: Item,
  isChosen: (text: string) => boolean,
  { tables }: OperationsContext,
): TransactWriteItem[] {
  const texts = textsOf(note).filter(({ text }) => isChosen(text));
  if (texts.length === 0) return [];
  const names = texts.flatMap(({ path }) => path);
  const paths = texts.map(({ path }) => path.map((name) => `#${name}`).join("."));
  // These are not replaced, because rows with the same id or group belong together.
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
    Key: keyOf(idOf(note)),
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
