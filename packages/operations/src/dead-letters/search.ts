import { inBatches } from "@todoke/core/base/batches";
import { parseJson } from "@todoke/core/base/json";
import { sumCounts } from "@todoke/core/base/sum";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { timeShard } from "@todoke/core/dead-letters/items";
import {
  byPosition,
  findSearchCandidates,
  queryByEvent,
  readCounters,
} from "@todoke/core/dead-letters/queries";
import { type DeadLetterRow, deadLetterKinds } from "@todoke/core/dead-letters/row";
import { readDeadLetters, readMessages } from "@todoke/core/dead-letters/table";
import { foldText, searchableText } from "@todoke/core/dead-letters/text";
import type { QueueMessage } from "@todoke/core/messages/attributes";
import { parseTraceId } from "@todoke/core/messages/trace";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { BODY_BATCH, loadViewsWithBodies } from "./bodies.ts";
import { loadDeadLetterViews } from "./view.ts";

/** Sorts after the `position` of every row. */
const NEWEST = "~";
/** The first step is short, so that the newest hits appear at once. */
const FIRST_ROWS_PER_PARTITION = 200;

const MAX_ROWS_OF_EVENT = 100;
const MAX_BODY_BYTES_OF_EVENT = 2 * 1_024 * 1_024;

/** The dead letters and undelivered notifications of one event id, in any status, newest first. */
export async function readDeadLettersOfEvent(
  eventId: string,
  caller: Caller,
  context: OperationsContext,
  { bodies = false } = {},
): Promise<c.DeadLetter[]> {
  const rows = await queryByEvent(eventId, MAX_ROWS_OF_EVENT, context);
  const isOperator = hasRole(caller, "operator");
  // Viewers must not read bodies, and a match on an id from a body would confirm a viewer's guess
  // about the payload.
  const visible = rows.filter((row) => isOperator || !row.event_id_guessed);
  return loadViewsWithBodies(visible, bodies && isOperator ? MAX_BODY_BYTES_OF_EVENT : 0, context);
}

/** What the search's cursor holds. */
const Progress = z.object({
  scanned: z.number(),
  total: z.number(),
  /** For each unfinished partition of the time index, the position below which to continue. */
  partitions: z.array(z.tuple([z.string().min(1).max(30), z.string().min(1).max(300)])).max(16),
});
type Progress = z.infer<typeof Progress>;

async function loadProgress(
  cursor: string | undefined,
  context: OperationsContext,
): Promise<Progress> {
  if (cursor !== undefined) {
    const { data } = Progress.safeParse(parseJson(Buffer.from(cursor, "base64url").toString()));
    if (data) return data;
    throw new ApiProblem("invalid_request", {
      issues: [{ path: "cursor", message: "is invalid" }],
    });
  }
  const counted = await Promise.all(
    deadLetterKinds.map(async (kind) =>
      (await readCounters(kind, context)).map(({ shard, count }) => {
        return { partition: timeShard(kind, "open", shard), count };
      }),
    ),
  );
  const names = new Set(counted.flat().map(({ partition }) => partition));
  const partitions = Array.from(names, (name): [string, string] => [name, NEWEST]);
  return { scanned: 0, total: sumCounts(counted.flat()), partitions };
}

/**
 * One step of a search through the open dead letters and undelivered notifications. A row matches
 * if its event id or a value of its body contains a term, or if a term is its id, that of a copy, or
 * that of its trace. Viewers search only the ids of events and messages.
 *
 * DynamoDB compares the values that the time index holds. A body is read only if it has more values
 * than the index holds. The index has no attributes, so a search for a trace id reads every
 * message.
 */
export async function searchDeadLetters(
  { terms, cursor }: { readonly terms: readonly string[]; readonly cursor?: string | undefined },
  caller: Caller,
  context: OperationsContext,
): Promise<c.DeadLetterHits> {
  const { scanned, total, partitions } = await loadProgress(cursor, context);
  const folded = terms.map(foldText);
  // Only the first step looks up the terms as ids of dead letters.
  const ids = cursor === undefined ? terms.filter((term) => /^[\w.-]{1,200}$/.test(term)) : [];
  const [rowsNamedById, partitionResults] = await Promise.all([
    findDeadLetters(ids, context),
    Promise.all(partitions.map((partition) => searchPartition(partition, folded, caller, context))),
  ]);
  const namedIds = new Set(rowsNamedById.values().map(({ message_id }) => message_id));
  const hits = partitionResults
    .flatMap(({ rows }) => rows)
    .filter((row) => !namedIds.has(row.message_id));
  const rows = [...rowsNamedById.values(), ...hits.toSorted(byPosition).reverse()];
  const unfinished = partitionResults.flatMap(({ next }) => (next ? [next] : []));
  const progress: Progress = {
    scanned:
      unfinished.length === 0 ? total : Math.min(total, scanned + sumCounts(partitionResults)),
    total,
    partitions: unfinished,
  };
  return {
    items: await loadDeadLetterViews(rows, context),
    scanned: progress.scanned,
    total,
    next_cursor:
      unfinished.length === 0
        ? undefined
        : Buffer.from(JSON.stringify(progress)).toString("base64url"),
  };
}

const HITS_PER_PARTITION = 25;
const TRACE_ID = /^[\da-f]{32}$/;

/**
 * Searches one partition for one step: asks the index for candidates, reads as many of their rows
 * as fit into one batch, and reads the bodies of those whose columns have no hit.
 *
 * @returns the hits, where to continue, and about how many index entries this step has covered
 */
async function searchPartition(
  [partition, below]: Progress["partitions"][number],
  terms: readonly string[],
  caller: Caller,
  context: OperationsContext,
) {
  const inBodies = hasRole(caller, "operator");
  const hasTraceId = inBodies && terms.some((term) => TRACE_ID.test(term));
  const limit = hasTraceId || below === NEWEST ? FIRST_ROWS_PER_PARTITION : undefined;
  // Without terms, each entry of the index is a candidate. A search for a trace id needs that.
  const search = { partition, below, terms: hasTraceId ? undefined : terms, inBodies, limit };
  const page = await findSearchCandidates(search, context);
  const rowsById = await readDeadLetters(page.ids.slice(0, BODY_BATCH.maxEntries), context);
  const [candidates = []] = inBatches([...rowsById.values()], BODY_BATCH);

  const containsTerm = (text: string) => terms.some((term) => text.includes(term));
  const matchesColumns = (row: DeadLetterRow) =>
    containsTerm(`${foldText(row.event_id ?? "")}\n${row.search_text ?? ""}`);
  const rowsNeedingBody = candidates.filter((row) => inBodies && !matchesColumns(row));
  const messages = await readMessages(rowsNeedingBody, context);
  const rows = candidates
    .filter((row) => matchesColumns(row) || matchesMessage(terms, messages.get(row.message_id)))
    .slice(0, HITS_PER_PARTITION);

  // This step can end before the page does: at the limit of hits, or because the batch was full.
  // The next step then continues after the last candidate that this one has used.
  const lastUsed = rows.length === HITS_PER_PARTITION ? rows.at(-1) : candidates.at(-1);
  const usedShare = lastUsed ? (candidates.indexOf(lastUsed) + 1) / page.ids.length : 1;
  const position = usedShare < 1 ? lastUsed?.position : page.next;
  const next: [string, string] | undefined = position ? [partition, position] : undefined;
  return { rows, next, count: Math.floor(page.scanned * usedShare) };
}

/**
 * A trace id must match as a whole, because its random digits could contain any order's number by
 * chance.
 */
function matchesMessage(terms: readonly string[], message: QueueMessage | undefined): boolean {
  if (message === undefined) return false;
  const attributes = Object.entries(message.messageAttributes);
  const traceId = parseTraceId(
    Object.fromEntries(attributes.map(([name, { stringValue }]) => [name, stringValue])),
  );
  const values = searchableText(message.body);
  return terms.some((term) => values.includes(term) || term === traceId);
}
