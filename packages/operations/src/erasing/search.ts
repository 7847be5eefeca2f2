import { deadLetterKinds, deadLetterStatuses } from "@todoke/core/dead-letters/row";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import type * as c from "../contract.ts";
import { createDeadLetterSearch } from "./dead-letters.ts";
import { searchEventContent } from "./events.ts";
import { createValueFinder } from "./find.ts";
import { searchNotes } from "./notes.ts";
import type { SearchStep } from "./place.ts";
import { searchSubscriberItems } from "./subscriber-items.ts";
import { searchTimers } from "./timers.ts";

/** Open dead letters come before closed ones, so that one which is closed meanwhile is not missed. */
const STEPS: readonly SearchStep[] = [
  ...deadLetterKinds.flatMap((kind) =>
    deadLetterStatuses.map((status) => createDeadLetterSearch(kind, status)),
  ),
  searchEventContent,
  searchNotes,
  searchTimers,
  // Last, because an inbox that cannot be read ends the search.
  searchSubscriberItems,
];

const Progress = z.object({ step: z.number().int().min(0), cursor: z.string().optional() });

/**
 * One step of a search through all stored content. The cursor does not hold the value. Each inbox
 * row, timer, dead letter and body costs at least one read unit.
 *
 * It can miss a row that is written during the search. It does not find an inbox row that another
 * program wrote, because that is not in the index. `POST /erase` still takes the id of such a row.
 */
export async function searchContent(
  query: c.ContentQuery,
  context: OperationsContext,
): Promise<c.ContentHits> {
  const { step, cursor } = decodeCursor(query.cursor, Progress) ?? { step: 0 };
  const hits = await STEPS[step]?.(createValueFinder(query.value), cursor, context);
  const next = hits?.next_cursor ? { step, cursor: hits.next_cursor } : { step: step + 1 };
  return {
    items: hits?.items ?? [],
    next_cursor: next.step < STEPS.length ? encodeCursor(next) : undefined,
  };
}
