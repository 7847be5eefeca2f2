import { ScanCommand, type TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { opsKey } from "@todoke/core/ops/store";
import { mayHaveGuessedId } from "@todoke/core/upgrades/queued-dead-letters";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import type * as c from "../contract.ts";
import { readPair, writePair } from "./pair.ts";
import { ERASED, type PlanErasure, type SearchStep } from "./place.ts";

// A note is a free text in Ops: an operator's reason, an error, or an id that was guessed from a
// body. Audit rows, jobs, their results and signals have them. No index leads to them.

interface Text {
  /** The column, and in a map the field. */
  readonly path: readonly string[];
  readonly text: string;
}

function textsOf({ reason, error, before, event_id, event_id_guessed, ...row }: Item): Text[] {
  const isGuessed =
    event_id_guessed?.BOOL ?? mayHaveGuessedId(row.message_id?.S, row.outcome?.S ?? "");
  return [
    { path: ["reason"], text: reason?.S },
    { path: ["error"], text: error?.S },
    { path: ["before", "last_error"], text: before?.M?.last_error?.S },
    { path: ["event_id"], text: isGuessed ? event_id?.S : undefined },
  ].flatMap(({ path, text }) => (text && text !== ERASED ? { path, text } : []));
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
    const at = (item.at ?? item.created_at ?? item.failed_at)?.S;
    return { kind: "note", id: idOf(item), at, excerpt, state: "finished", in_event_id: false };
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
  // The id is the key of an index, so it is removed and not replaced.
  const replaced = paths.filter((path) => path !== "#event_id").map((path) => `${path} = :erased`);
  const clauses = [
    ...(replaced.length > 0 ? [`SET ${replaced.join(", ")}`] : []),
    ...(paths.includes("#event_id") ? ["REMOVE #event_id"] : []),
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
