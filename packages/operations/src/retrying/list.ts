import { foldText } from "@todoke/core/dead-letters/text";
import { findWholeRetryRows } from "@todoke/core/retrying/reads";
import pMap from "p-map";
import * as z from "zod";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import { withDeadline } from "../base/deadline.ts";
import { ApiProblem } from "../base/problem.ts";
import { countMessages } from "../base/queues.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { findOldestReadTime } from "./counted-at.ts";
import {
  createConsumerReader,
  listSubscriberReaders,
  OPTIONAL_READ_MILLISECONDS,
  type Reader,
} from "./readers.ts";
import { readRecentRetries } from "./recent.ts";
import {
  FIRST_ROWS,
  type Retries,
  type RetryRow,
  readAllRetries,
  readFirstRetries,
} from "./rows.ts";
import { addRowsOfRetries, holdsGroup, toRetryingEvent } from "./view.ts";

export interface RetryingFilter extends Omit<c.RetryingQuery, "text"> {
  /** One of them must be part of a text that the caller may search. */
  readonly terms?: readonly string[] | undefined;
}

/** A row that matches the filter. */
interface Match {
  readonly reader: Reader;
  readonly id: string;
  /** The row's place in the list. No attempt changes it. */
  readonly position: string;
  /** The id of the row that holds back its FIFO group. */
  readonly holderId: string | undefined;
}

/** A larger page is part of an export, which must be complete. */
const USUAL_PAGE_ROWS = 100;
const FOUND_ROWS = 50;

const Cursor = z.object({ after: z.string() });

/**
 * One page of the retrying events of the consumer and the subscribers, the longest wait first.
 *
 * @param cache see {@link readAllRetries}
 * @throws ApiProblem `forbidden` if a viewer filters by group, which would test a guess about a payload
 */
export async function listRetrying(
  filter: RetryingFilter,
  caller: Caller,
  cache: Cache,
  context: OperationsContext,
): Promise<c.RetryingPage> {
  if (filter.group !== undefined && !hasRole(caller, "operator")) {
    throw new ApiProblem("forbidden", { role: "operator" });
  }
  const isMatch = createMatcher(filter, caller);
  const after = decodeCursor(filter.cursor, Cursor)?.after ?? "";
  const subscribers = filter.reader === "consumer" ? [] : await listSubscriberReaders(context);
  const readers = [createConsumerReader(context), ...(subscribers ?? [])].filter(({ name }) =>
    filter.reader === "subscribers" ? name !== "consumer" : (filter.reader ?? name) === name,
  );
  const readPage = async (read: typeof readAllRetries) => {
    const readForReader = (reader: Reader) =>
      readQueue(reader, read(reader.key, cache, context), isMatch, context);
    const parts = await pMap(readers, readForReader, { concurrency: 8 });
    const lists = parts.map(({ retries }) => retries);
    const matches = parts.flatMap((part) => part.matches);
    const rest = matches.filter(({ position }) => position > after).toSorted(byPosition);
    const chosen = rest.slice(0, filter.limit);
    const page: c.RetryingPage = {
      items: await readEvents(chosen, context),
      total: matches.length,
      next_cursor:
        rest.length > chosen.length ? encodeCursor({ after: chosen.at(-1)?.position }) : undefined,
      scanned: lists.reduce((sum, { scanned }) => sum + scanned, 0),
      queues: parts.map(({ queue }) => queue),
      subscribers_unknown: subscribers === undefined,
      counted_at: findOldestReadTime(lists),
    };
    return { page, isMostlyFinished: page.items.length < chosen.length / 2 };
  };
  // A usual page without a filter can come from `readRecentRetries`, which is cheaper for a long
  // list, but can be a minute old. Any other request reads all rows.
  const { reason, type, type_is, from, to, group, terms, limit } = filter;
  if (
    (reason ?? type ?? type_is ?? from ?? to ?? group ?? terms) === undefined &&
    limit <= USUAL_PAGE_ROWS
  ) {
    const { page, isMostlyFinished } = await readPage(readRecentRetries);
    // Events that have finished since that read are left out, and the oldest often finish first. A
    // long list must not look empty because of that.
    if (!isMostlyFinished) return page;
  }
  return (await readPage(readAllRetries)).page;
}

/** For a search that must answer at once. It reads only the beginning of a long list. */
export async function findRetrying(
  terms: readonly string[],
  caller: Caller,
  context: OperationsContext,
) {
  const subscribers = await listSubscriberReaders(context);
  const isMatch = createMatcher({ terms }, caller);
  const readForReader = async (reader: Reader) => {
    const { rows, isCapped } = await readFirstRetries(reader.key, FIRST_ROWS, context);
    return { matches: findMatches(reader, rows, isMatch), isCapped };
  };
  const parts = await pMap([createConsumerReader(context), ...(subscribers ?? [])], readForReader, {
    concurrency: 8,
  });
  const matches = parts.flatMap((part) => part.matches).toSorted(byPosition);
  return {
    items: await readEvents(matches.slice(0, FOUND_ROWS), context),
    isIncomplete:
      subscribers === undefined ||
      matches.length > FOUND_ROWS ||
      parts.some((part) => part.isCapped),
  };
}

const byPosition = (a: Match, b: Match): number => (a.position < b.position ? -1 : 1);

async function readQueue(
  reader: Reader,
  reading: Promise<Retries>,
  isMatch: (row: RetryRow) => boolean,
  context: OperationsContext,
) {
  const counting = countMessages(reader.queueUrl, context);
  const [retries, counts] = await Promise.all([
    reading,
    withDeadline(OPTIONAL_READ_MILLISECONDS, "SQS", counting).catch(() => undefined),
  ]);
  const { rows, isCapped } = retries;
  const queue: c.RetryingQueue = {
    reader: reader.name,
    retrying: rows.length,
    capped: isCapped,
    waiting: counts?.waiting,
    in_flight: counts?.in_flight,
    has_unlisted: !isCapped && isClearlyMore(counts?.in_flight ?? 0, rows.length),
  };
  return { queue, matches: findMatches(reader, rows, isMatch), retries };
}

function findMatches(
  reader: Reader,
  rows: readonly RetryRow[],
  isMatch: (row: RetryRow) => boolean,
) {
  const holders = new Map(rows.filter(holdsGroup).map((row) => [row.message_group_id, row]));
  return rows.filter(isMatch).map(
    (row): Match => ({
      reader,
      id: row.id,
      // The messages of one batch have the same first attempt.
      position: `${row.first_at} ${row.sent_at} ${reader.name} ${row.id}`,
      holderId: holdsGroup(row) ? undefined : holders.get(row.message_group_id)?.id,
    }),
  );
}

/** A few batches are always being processed, and SQS's counts can be a minute late. */
const isClearlyMore = (inFlight: number, listed: number): boolean => inFlight > 1.1 * listed + 50;

function createMatcher(
  { reason, type, type_is, from, to, group, terms }: Partial<RetryingFilter>,
  caller: Caller,
): (row: RetryRow) => boolean {
  const foldedTerms = terms?.map(foldText);
  // For a viewer, even the number of matches would confirm a guess about a hidden text.
  const listSearchableTexts = ({ event_id, waits_for, error, message_group_id }: RetryRow) =>
    hasRole(caller, "operator") ? [event_id, waits_for, error, message_group_id] : [event_id];
  const contains = (row: RetryRow, part: string) =>
    // A message id must match as a whole: it is random digits, so some ids would contain any order
    // number by chance.
    part === row.message_id ||
    listSearchableTexts(row).some((text = "") => foldText(text).includes(part));
  return (row) =>
    (reason === undefined || row.reason === reason) &&
    (type === undefined || row.event_type === type) &&
    (type_is === undefined || !row.event_type) &&
    (from === undefined || row.first_at >= from) &&
    (to === undefined || row.first_at <= to) &&
    (group === undefined || row.message_group_id === group) &&
    (foldedTerms === undefined || foldedTerms.some((part) => contains(row, part)));
}

/** Reads the whole rows. An event that has finished meanwhile is left out. */
async function readEvents(
  matches: readonly Match[],
  context: OperationsContext,
): Promise<c.RetryingEvent[]> {
  const wanted = matches.flatMap(({ reader, id, holderId = id }) =>
    [id, holderId].map((rowId) => ({ reader: reader.key, id: rowId })),
  );
  const find = await findWholeRetryRows(wanted, context);
  const events = matches.flatMap(({ reader, id, holderId }) => {
    const row = find(reader.key, id);
    if (row === undefined) return [];
    const behind_event_id = holderId && find(reader.key, holderId)?.event_id;
    return { ...toRetryingEvent(row, reader), behind_event_id };
  });
  return addRowsOfRetries(events, context);
}
