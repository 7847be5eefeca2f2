import { foldText } from "@todoke/core/dead-letters/text";
import { opsKey, readOpsItem } from "@todoke/core/ops/store";
import { retryRow } from "@todoke/core/retrying/rows";
import pMap from "p-map";
import * as z from "zod";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { readCursor, writeCursor } from "../base/cursor.ts";
import { within } from "../base/deadline.ts";
import { readItems } from "../base/items.ts";
import { ApiProblem } from "../base/problem.ts";
import { countMessages } from "../base/queues.ts";
import { type Caller, may } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { consumerOf, listSubscribers, OPTIONAL_READ_MILLISECONDS, type Reader } from "./readers.ts";
import { type Retry, readRetries } from "./rows.ts";
import { holdsGroup, toRetryingEvent } from "./view.ts";

export interface RetryingFilter extends Omit<c.RetryingQuery, "text"> {
  /** The event id must hold one of them. */
  readonly terms?: readonly string[] | undefined;
}

/** A row that matches the filter. */
interface Match {
  readonly reader: Reader;
  readonly id: string;
  /** Its place in the list. No attempt changes it. */
  readonly position: string;
  readonly behind_event_id: string | undefined;
}

const Cursor = z.object({ after: z.string() });

/**
 * One page of the retrying events of the consumer and the subscribers, the longest wait first.
 *
 * @param cache see {@link readRetries}
 * @throws ApiProblem `forbidden` if a viewer filters by group, which would test a guess about a payload
 */
export async function listRetrying(
  filter: RetryingFilter,
  caller: Caller,
  cache: Cache,
  context: OperationsContext,
): Promise<c.RetryingPage> {
  if (filter.group !== undefined && !may(caller, "operator")) {
    throw new ApiProblem("forbidden", { role: "operator" });
  }
  const after = readCursor(filter.cursor, Cursor)?.after ?? "";
  const subscribers = filter.reader === "consumer" ? [] : await listSubscribers(context);
  const readers = [consumerOf(context), ...(subscribers ?? [])].filter(
    ({ name }) => (filter.reader ?? name) === name,
  );
  const parts = await pMap(readers, (one) => readQueue(one, filter, cache, context), {
    concurrency: 8,
  });
  const matches = parts.flatMap((part) => part.matches);
  const rest = matches
    .filter(({ position }) => position > after)
    .toSorted((a, b) => (a.position < b.position ? -1 : 1));
  const page = rest.slice(0, filter.limit);
  return {
    items: await readEvents(page, context),
    total: matches.length,
    next_cursor:
      rest.length > page.length ? writeCursor({ after: page.at(-1)?.position }) : undefined,
    scanned: parts.reduce((sum, { scanned }) => sum + scanned, 0),
    queues: parts.map(({ queue }) => queue),
    subscribers_unknown: subscribers === undefined,
  };
}

async function readQueue(
  reader: Reader,
  filter: RetryingFilter,
  cache: Cache,
  context: OperationsContext,
) {
  const counting = countMessages(reader.queueUrl, context);
  const [{ rows, storedCount, isCapped }, counts] = await Promise.all([
    readRetries(reader.key, cache, context),
    within(OPTIONAL_READ_MILLISECONDS, "SQS", counting).catch(() => undefined),
  ]);
  const queue: c.RetryingQueue = {
    reader: reader.name,
    retrying: rows.length,
    capped: isCapped,
    waiting: counts?.waiting,
    in_flight: counts?.in_flight,
    has_unlisted: !isCapped && isClearlyMore(counts?.in_flight ?? 0, rows.length),
  };
  const holders = new Map(rows.filter(holdsGroup).map((row) => [row.message_group_id, row]));
  const matches = rows.filter(matcherOf(filter)).map(
    (row): Match => ({
      reader,
      id: row.id,
      // The messages of one batch have the same first attempt.
      position: `${row.first_at} ${row.sent_at} ${reader.name} ${row.id}`,
      behind_event_id: holdsGroup(row) ? undefined : holders.get(row.message_group_id)?.event_id,
    }),
  );
  return { queue, matches, scanned: storedCount };
}

/** A few batches are always being processed, and SQS's counts can be a minute late. */
const isClearlyMore = (inFlight: number, listed: number): boolean => inFlight > 1.1 * listed + 50;

function matcherOf({ reason, type, group, terms }: RetryingFilter): (row: Retry) => boolean {
  const parts = terms?.map(foldText);
  return (row) =>
    (reason === undefined || row.reason === reason) &&
    (type === undefined || row.event_type === type) &&
    (group === undefined || row.message_group_id === group) &&
    (parts === undefined || parts.some((part) => foldText(row.event_id ?? "").includes(part)));
}

/** Reads the whole rows. An event that has finished meanwhile is left out. */
async function readEvents(
  matches: readonly Match[],
  context: OperationsContext,
): Promise<c.RetryingEvent[]> {
  const rowOf = ({ reader, id }: Match) => retryRow(reader.key, id);
  const items = await readItems(context, context.tables.Ops, matches.map(rowOf).map(opsKey));
  return matches.flatMap((match) => {
    const row = rowOf(match);
    const item = items.find(({ kind, id }) => kind?.S === row.kind && id?.S === row.id);
    if (item === undefined) return [];
    const event = toRetryingEvent(readOpsItem(row, item), match.reader);
    return { ...event, behind_event_id: match.behind_event_id };
  });
}
