// Reads many dead letters with their bodies, as many as fit into one response.
import { inBatches } from "@todoke/core/base/batches";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { byPosition, queryByEvent, queryRows } from "@todoke/core/dead-letters/queries";
import { currentBody, type DeadLetterRow } from "@todoke/core/dead-letters/row";
import { readMessages } from "@todoke/core/dead-letters/table";
import { countResponseBytes } from "../base/answer-size.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { indentJson } from "../events/events.ts";
import { loadDeadLetterViews } from "./view.ts";

/** Lambda answers with at most 6 MB, and escapes the JSON a second time. Half is for bodies. */
const RESPONSE_BYTES = 5.5 * 1_024 * 1_024;
const RESPONSE_ROWS = 5_000;

/** Bounds the memory that one read of bodies takes. */
export const BODY_BATCH = {
  maxEntries: 100,
  maxBytes: 4 * 1_024 * 1_024,
  bytesOf: (row: DeadLetterRow) => currentBody(row).bytes,
};

/** Adds the indented body to the first dead letters, as many as fit into `roomBytes`. */
export async function loadViewsWithBodies(
  rows: readonly DeadLetterRow[],
  roomBytes: number,
  context: OperationsContext,
): Promise<(c.DeadLetter & c.IdOrigin)[]> {
  const bodies = new Map<string, string>();
  let room = roomBytes;
  for (const batch of inBatches(rows, BODY_BATCH)) {
    if (room <= 0) break;
    for (const [id, message] of await readMessages(batch, context)) {
      const body = indent(message.body);
      room -= countResponseBytes(body);
      if (room <= 0) break;
      bodies.set(id, body);
    }
  }
  const deadLetters = await loadDeadLetterViews(rows, context);
  return deadLetters.map((deadLetter) => ({
    ...deadLetter,
    body: bodies.get(deadLetter.message_id),
  }));
}

function indent(body: string): string {
  try {
    return indentJson(body);
  } catch {
    return body; // Nested too deeply for JSON.stringify.
  }
}

/**
 * Reads open dead letters by their ids, by an event id, or else all, as many as fit into one
 * response.
 */
export async function readDeadLettersWithBodies(
  { message_ids, search }: c.LookBody,
  context: OperationsContext,
): Promise<c.Letters> {
  const open = { kind: "dead_letter", status: "open" } as const;
  const requested = await findDeadLetters(message_ids ?? [], context);
  async function find(limit: number) {
    if (message_ids) return [...requested.values()];
    if (search) return queryByEvent(search, limit, context);
    return (await queryRows(open, { limit }, context)).rows;
  }
  // One row more than a response holds shows whether the response is complete.
  const rows = (await find(RESPONSE_ROWS + 1))
    .filter(({ kind, status }) => kind === open.kind && status === open.status)
    .toSorted(byPosition)
    .reverse();
  // A request can name a dead letter by its own id, or by that of a copy in the queue. Each is
  // returned under the id that the request has used for it.
  const requestedIds = new Map(Array.from(requested, ([id, row]) => [row.message_id, id]));
  const deadLetters = (await loadViewsWithBodies(rows, RESPONSE_BYTES / 2, context)).map(
    (deadLetter) => ({
      ...deadLetter,
      message_id: requestedIds.get(deadLetter.message_id) ?? deadLetter.message_id,
    }),
  );
  const [letters = []] = inBatches(deadLetters, {
    maxEntries: RESPONSE_ROWS,
    maxBytes: RESPONSE_BYTES,
    bytesOf: countResponseBytes,
  });
  return { letters, complete: letters.length === rows.length };
}
