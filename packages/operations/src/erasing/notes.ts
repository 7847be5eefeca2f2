// Searches notes for a value, and plans their erasure. A note is an item in the table Ops that
// holds free text, such as the reason of an audit entry or the error of a retrying event.
import { limits } from "@todoke/core/base/limits";
import {
  eraseNote,
  findNote,
  listNoteTexts,
  type NoteKey,
  scanNotes,
  toNoteKey,
} from "@todoke/core/erasing/notes";
import { isRetryKind } from "@todoke/core/ops/kinds";
import type * as c from "../contract.ts";
import { formatPair, parsePair } from "./pair.ts";
import type { PlanErasure, SearchStep } from "./place.ts";

/** Reads one megabyte of Ops. */
export const searchNotes: SearchStep = async (find, cursor, context) => {
  const { notes, next } = await scanNotes(
    cursor === undefined ? undefined : parseNoteId(cursor),
    context,
  );
  const items = notes.flatMap((item): c.ContentHit | [] => {
    const excerpt = find(...listNoteTexts(item).map(({ text }) => text));
    if (excerpt === undefined) return [];
    const at = (item.at ?? item.created_at ?? item.failed_at ?? item.last_at ?? item.paused_at)?.S;
    const hit = { kind: "note", id: formatNoteId(toNoteKey(item)), at, excerpt } as const;
    if (!isRetryKind(item.kind?.S)) return { ...hit, state: "finished", in_event_id: false };
    // A retry row is reported as `retrying` even if it has expired: the messages of a paused
    // consumer are still in SQS.
    const event_id = item.event_id?.S;
    return { ...hit, state: "retrying", event_id, in_event_id: find(event_id) !== undefined };
  });
  return { items, next_cursor: next && formatNoteId(next) };
};

const formatNoteId = ({ kind, id }: NoteKey): string => formatPair(kind, id);

function parseNoteId(noteId: string): NoteKey {
  const [kind, id] = parsePair(noteId, limits.sortKeyBytes);
  return { kind, id };
}

/** Erases only the texts that hold the value. The rest of an audit row never changes. */
export const planNoteErasure: PlanErasure = async ({ item, find, entry }, context) => {
  const note = await findNote(parseNoteId(item.id), context);
  if (note === undefined) return "not_found";
  const effects = eraseNote(context.tables, note, (text) => find(text) !== undefined);
  return effects.length === 0
    ? "already_erased"
    : { entry: { ...entry, target: item.id }, effects };
};
