import { GetItemCommand } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { foldText, searchableText } from "@todoke/core/dead-letters/text";
import { toItem, toPlain } from "@todoke/core/dynamodb/attribute-value";
import { queryIndex, toTimelineRange } from "@todoke/core/inbox/indexes";
import { createReadOptions, findReceipts } from "@todoke/core/inbox/reads";
import type { Receipt } from "@todoke/core/inbox/receipt";
import { allShards, type InboxRow } from "@todoke/core/inbox/row";
import { DEPTH_ATTRIBUTE } from "@todoke/core/messages/depth";
import { parseTraceId } from "@todoke/core/messages/trace";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";
import { countMessages } from "../base/queues.ts";
import type { TimerFilter } from "../base/timer-pages.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { readDeadLettersOfEvent } from "../dead-letters/search.ts";
import {
  decodeShardProgress,
  EVENT_COLUMNS,
  encodeShardProgress,
  listRows,
  readKeys,
  readRows,
  type ShardPosition,
} from "../events/events.ts";
import { findWaitingTimers } from "../events/timers.ts";
import { toEvent } from "../events/view.ts";
import { findRetrying } from "../retrying/list.ts";
import { readRetriesOfEvent } from "../retrying/of-event.ts";
import { formatBusinessKey } from "./event-detail.ts";
import { addRetriedBy } from "./retried.ts";
import { toSearchTerms } from "./search-terms.ts";
import { addUndeliveredTo } from "./undelivered.ts";

// Search has no index of its own, which every event would pay for. `lookUpEvents` answers at once
// from keys. `searchEvents` then reads the rows, newest first, one bounded step for each request.
// Viewers search only ids: a match in a key or a notification would reveal payload.

const MAX_LOOKUP_HITS = 50;

/** Finds events by id, by the beginning of an id, or by the key of a business row, and timers by a part of their id. */
export async function lookUpEvents(
  text: string,
  caller: Caller,
  context: OperationsContext,
): Promise<c.Found> {
  const terms = toSearchTerms(text);
  const isOperator = hasRole(caller, "operator");
  const timerFilter: TimerFilter = { idTerms: [text, ...terms], hasId: (id) => hasAny(id, terms) };
  const [byPrefix, writerIds, deadLetters, retriesById, retriesByText, timers, queue] =
    await Promise.all([
      queryIdsByPrefix(terms, context),
      isOperator ? findWriterIds(terms, context) : [],
      Promise.all(
        terms.map((id) => readDeadLettersOfEvent(id, caller, context, { bodies: id === text })),
      ),
      Promise.all(terms.map((id) => readRetriesOfEvent(id, context))),
      isOperator ? findRetrying(terms, caller, context) : undefined,
      findWaitingTimers(timerFilter, { limit: MAX_LOOKUP_HITS }, context),
      // The hits are still useful while SQS is unavailable.
      countMessages(context.queues.events, context).catch(() => undefined),
    ]);
  // An event with a receipt and no inbox row is shown as expired. So the receipts are read first:
  // in the other order, an event that is recorded between the two reads would look expired.
  const receipts = await readReceipts([...new Set([...terms, ...writerIds])], context);
  const ids = new Set([...terms, ...writerIds, ...byPrefix.ids]);
  const rows = await readRows(ids, context);
  const hits = [...ids].flatMap((id) => rows.get(id) ?? []).slice(0, MAX_LOOKUP_HITS);
  const withoutRow = receipts.filter(({ event_id }) => !rows.has(event_id));
  const retries = [...retriesById.flat(), ...(retriesByText?.items ?? [])];
  return {
    events: await addUndeliveredAndRetrying(
      hits.map((row) => toEvent(row, context.clock())),
      context,
    ),
    exact: rows.has(text),
    expired: withoutRow.filter(({ superseded }) => !superseded).map(toReceipt),
    superseded: withoutRow.filter(({ superseded }) => superseded).map(toReceipt),
    letters: deadLetters.flat().filter(({ status }) => status === "open"),
    closed_letters: deadLetters.flat().filter(({ status }) => status !== "open"),
    retrying: [...new Map(retries.map((retry) => [retry.id, retry])).values()],
    retrying_incomplete: retriesByText?.isIncomplete || undefined,
    timers: timers.items,
    waiting: queue && queue.waiting + queue.in_flight,
    since: byPrefix.since,
  };
}

const hasAny = (text: string, terms: readonly string[]): boolean =>
  terms.some((term) => text.includes(term));

const addUndeliveredAndRetrying = async (
  events: readonly c.Event[],
  context: OperationsContext,
): Promise<c.Event[]> => addRetriedBy(await addUndeliveredTo(events, context), context);

async function readReceipts(ids: readonly string[], context: OperationsContext) {
  const options = createReadOptions(() => limits.callTimeoutMilliseconds);
  return [...(await findReceipts(context, ids, options)).values()];
}

/** Leaves out the fingerprint, from which a payload could be guessed. */
function toReceipt({ event_id, event_type, recorded_at, marked }: Receipt): c.Receipt {
  return { event_id, event_type, recorded_at, marked };
}

/**
 * Reads the newest megabyte of each shard's index: about 150,000 events for 2,000 read units.
 *
 * @returns the newest matching ids. If the index has more, `since` is the time back to which it was
 * read.
 */
async function queryIdsByPrefix(terms: readonly string[], context: OperationsContext) {
  // The first term is the text as typed, and must begin the id. The others may stand anywhere in
  // it: "order 10532" gives the term "10532", which finds `order-10532`.
  const page = { idTerms: terms, isNewestFirst: true };
  const pages = await Promise.all(
    allShards().map((shard) => queryIndex(context, toTimelineRange(shard), page)),
  );
  const newest = pages
    .flatMap(({ entries }) => entries.slice(0, MAX_LOOKUP_HITS))
    .map(({ id, time }) => ({ id, recorded_at: time }))
    .toSorted(newestFirst);
  const ends = pages.flatMap(({ last }) => last?.time ?? []);
  return {
    ids: newest.slice(0, MAX_LOOKUP_HITS).map(({ id }) => id),
    since: ends.toSorted().at(-1),
  };
}

type Dated = Pick<InboxRow, "recorded_at">;
const newestFirst = (a: Dated, b: Dated): number =>
  (b.recorded_at ?? "").localeCompare(a.recorded_at ?? "");

/**
 * Finds the events that wrote the business row with this key, in two ways:
 *
 * 1. An inbox row lists the keys that its event `wrote`. This searches the latest 100 events.
 * 2. Those events also reveal the business tables and their key names. In each table whose key has
 *    one column, it gets the row with this key. If that row holds its event's id, the event is
 *    found at any age.
 */
async function findWriterIds(
  terms: readonly string[],
  context: OperationsContext,
): Promise<readonly string[]> {
  const { rows } = await listRows({}, { limit: 100 }, context.clock(), context);
  const recent = rows.filter(({ wrote }) =>
    wrote.some(({ key }) => Object.values(key).some((value) => terms.includes(String(value)))),
  );
  const keyByTable = new Map(
    rows.flatMap(({ wrote }) =>
      wrote.flatMap(({ table, key }) => {
        const [first, second] = Object.entries(key);
        if (first === undefined || second !== undefined) return [];
        const [name, value] = first;
        return [[table, { name, isNumber: typeof value === "number" }] as const];
      }),
    ),
  );
  const candidates = [...keyByTable].flatMap(([table, key]) =>
    terms.map((text) => ({ table, ...key, text })),
  );
  const idsInRows = await Promise.all(
    candidates.map(async ({ table, name, isNumber, text }) => {
      if (isNumber && !/^\d{1,38}$/.test(text)) return [];
      const Key = toItem({ [name]: isNumber ? BigInt(text) : text }, table);
      const get = new GetItemCommand({ TableName: table, Key });
      // An unavailable table must not fail the search.
      const { Item } = await context.dynamodb.send(get).catch(() => ({ Item: undefined }));
      const { event_id, eventId } = Item ? toPlain(Item) : {};
      return [event_id ?? eventId].filter((id) => typeof id === "string");
    }),
  );
  return [...recent.map((row) => row.event_id), ...idsInRows.flat()];
}

const ROWS_PER_SHARD = 100;
/** The first step is short, so that the newest hits appear at once. */
const FIRST_ROWS_PER_SHARD = 30;
/** A step starts no further shard after this many hits, or this much text. */
const STEP_HITS = 200;
const STEP_CHARACTERS = 8_000_000;
const SEARCHED_COLUMNS = [
  "event_id",
  "notification",
  "wrote",
  "wrote_more",
  "timers",
  "source.group_id",
  "erased_at",
];

/**
 * One step of a search through all inbox rows. An event matches if a term is part of its id, of a
 * value in its notification, of the key of a business row, of the id of one of its timers, or of its
 * message group, ignoring case and character width.
 */
export async function searchEvents(
  { text, cursor }: c.SearchStepQuery,
  caller: Caller,
  context: OperationsContext,
): Promise<c.EventHits> {
  const terms = toSearchTerms(text).map(foldText);
  const now = context.clock();
  const progress = decodeShardProgress(cursor);
  const hits: string[] = [];
  const unsearched = { no_notification: 0, keys_missing: 0, erased: 0 };
  const isOperator = hasRole(caller, "operator");
  const skipped: ShardPosition[] = [];
  let scanned = progress.count;
  let characters = 0;
  const Limit = cursor === undefined ? FIRST_ROWS_PER_SHARD : ROWS_PER_SHARD;

  async function searchShard(position: ShardPosition): Promise<ShardPosition[]> {
    if (hits.length >= STEP_HITS || characters >= STEP_CHARACTERS) {
      skipped.push(position);
      return [];
    }
    const { ids, rest } = await readKeys({}, position, { Limit }, now, context);
    const rows = await readRows(isOperator ? ids : [], context, SEARCHED_COLUMNS);
    for (const id of ids) {
      const row = rows.get(id);
      const values = buildSearchText(id, row);
      const traceId = parseTraceId(row?.notification?.attributes);
      if (terms.some((term) => values.includes(term) || term === traceId)) hits.push(id);
      else if (row) for (const gap of listSearchGaps(row)) unsearched[gap] += 1;
      characters += row?.notification?.body.length ?? 0;
    }
    scanned += ids.length;
    return rest;
  }

  // Four at a time bounds the memory: 100 rows can hold 25 MB of notifications.
  const unfinished = await pMap(progress.shards, searchShard, { concurrency: 4 });
  const rows = [...(await readRows(hits, context, EVENT_COLUMNS)).values()].toSorted(newestFirst);
  return {
    items: await addUndeliveredAndRetrying(
      rows.map((row) => toEvent(row, now)),
      context,
    ),
    unsearched,
    scanned,
    // Skipped shards go first, so that all shards advance at the same pace.
    next_cursor: encodeShardProgress({
      count: scanned,
      shards: [...skipped, ...unfinished.flat()],
    }),
  };
}

/** One step of a search through the ids of all waiting timers, ignoring case and character width. */
export function searchTimerIds(
  { text, cursor }: c.SearchStepQuery,
  context: OperationsContext,
): Promise<c.TimerHits> {
  const terms = toSearchTerms(text).map(foldText);
  const hasId = (id: string) => hasAny(foldText(id), terms);
  return findWaitingTimers({ hasId }, { limit: STEP_HITS, cursor }, context);
}

function buildSearchText(id: string, row: InboxRow | undefined): string {
  const { subject = "", body = "", attributes = {} } = row?.notification ?? {};
  const keys = row?.wrote.map(formatBusinessKey) ?? [];
  const timerIds = row?.timers?.map(({ event_id }) => event_id) ?? [];
  // A trace id is random digits, so some traces would contain any order number by chance. The depth
  // is no content either.
  const { traceparent: _, tracestate: __, [DEPTH_ATTRIBUTE]: ___, ...appAttributes } = attributes;
  const values = [
    id,
    subject,
    row?.source.group_id,
    ...Object.values(appAttributes),
    ...keys,
    ...timerIds,
  ];
  return `${foldText(values.join("\n"))}\n${searchableText(body)}`;
}

/**
 * The parts of a row that could not be searched. Because of them, an event that does not match may
 * still concern the text.
 */
function listSearchGaps({ erased_at, notification, wrote_more }: InboxRow): (keyof c.Unsearched)[] {
  if (erased_at !== undefined) return ["erased"];
  const gaps: (keyof c.Unsearched)[] = [];
  if (notification === undefined) gaps.push("no_notification");
  if (wrote_more) gaps.push("keys_missing");
  return gaps;
}
