// Lists and counts the events of the inbox for the API. Each index has 16 shards, so a list merges
// the keys of all shards.
import { parseForCopy } from "@todoke/core/base/json";
import { limits } from "@todoke/core/base/limits";
import { utf8Bytes } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import {
  type IndexEntry,
  type IndexRange,
  type Period,
  queryIndex,
  toKeyBounds,
  toStartKey,
} from "@todoke/core/inbox/indexes";
import { findReceipts, findRows, findStoredRow } from "@todoke/core/inbox/reads";
import { allShards, type InboxRow, stoppedPartition } from "@todoke/core/inbox/row";
import { mayLackNotifications } from "@todoke/core/telemetry/no-notification";
import pMap from "p-map";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor, type PageRequest } from "../base/cursor.ts";
import type * as c from "../contract.ts";
import { expiresWithin, readExpiryCandidates } from "./expiry-window.ts";

/** @param now epoch milliseconds */
export function computeEventState(row: InboxRow, now: number): c.EventState {
  // An event without a notification is stored with the status `sent`.
  if (row.no_notification) return "no_notification";
  if (row.status === "sent") return "sent";
  if (row.parked_at !== undefined) return "parked";
  return row.due_at === undefined || row.due_at <= isoTime(now) ? "stale" : "pending";
}

/** The columns that `toEvent` and the filters need. All are small. */
export const EVENT_COLUMNS = [
  ...["event_id", "status", "event_type", "recorded_at", "due_at", "sent_at", "parked_at"],
  ...["attempts", "last_error", "sent_by", "message_id", "keep", "shard", "ttl"],
  ...["no_notification", "erased_at"],
];

/** The columns that lists read by default. A page of whole rows could hold 25 MB of notifications. */
const SUMMARY = [...EVENT_COLUMNS, "wrote", "source"];

/** @returns rows by event id, by default without their notifications; missing rows are left out */
export function readRows(
  eventIds: Iterable<string>,
  context: OperationsContext,
  columns: readonly string[] = SUMMARY,
): Promise<ReadonlyMap<string, InboxRow>> {
  return findRows(context, eventIds, { columns });
}

export const readStoredRow = (
  eventId: string,
  context: OperationsContext,
): Promise<Item | undefined> => findStoredRow(context, eventId);

/** Reads the receipts of recorded events without their fingerprints, from which a payload could be guessed. */
export async function readReceipts(
  eventIds: readonly string[],
  context: OperationsContext,
): Promise<c.Receipt[]> {
  const receipts = await findReceipts(context, eventIds);
  return [...receipts.values()]
    .filter(({ superseded }) => !superseded)
    .map(({ event_id, event_type, recorded_at, marked }) => ({
      event_id,
      event_type,
      recorded_at,
      marked,
    }));
}

// Lists

/**
 * The last key that was read in each shard, as `[event id, time]`. A single time for all shards
 * would skip events: those of one batch share a millisecond, and DynamoDB does not define their
 * order.
 */
const Position = z.tuple([
  z
    .string()
    .min(1)
    .refine((id) => utf8Bytes(id) <= limits.partitionKeyBytes),
  z.string().min(1).max(100),
]);
const Positions = z.record(z.string(), Position);

/** How far a count or a search has come: its running total, and the shards that it has not finished. */
const Progress = z.object({
  count: z.number().int(),
  shards: z
    .array(z.object({ shard: z.enum(allShards()), after: Position.optional() }))
    .max(limits.shardCount),
});
type Progress = z.infer<typeof Progress>;
export type ShardPosition = Progress["shards"][number];

export const decodeShardProgress = (cursor: string | undefined): Progress =>
  decodeCursor(cursor, Progress) ?? { count: 0, shards: allShards().map((shard) => ({ shard })) };

export const encodeShardProgress = (progress: Progress): string | undefined =>
  progress.shards.length === 0 ? undefined : encodeCursor(progress);

/**
 * Reads the next keys of one shard in list order. It does not apply `expires_within`.
 *
 * @returns `rest` has the position at which to continue, and is empty at the end of the shard
 */
export async function readKeys(
  filter: c.EventListFilter,
  { shard, after }: ShardPosition,
  options: { readonly Limit?: number; readonly Select?: "COUNT" },
  now: number,
  context: OperationsContext,
) {
  const range = toIndexRange(filter, shard, now);
  const { isAscending } = chooseIndex(filter);
  // The cursor can be outside the range, because the caller has changed the filter, or because the
  // range of `on_time` moves with the clock. DynamoDB refuses such a start key.
  const bounds = toKeyBounds(range.period);
  const [isBelow, isAbove] = [after && after[1] < bounds.first, after && after[1] > bounds.last];
  const isPastEnd = isAscending ? isAbove : isBelow;
  if (isPastEnd) return { keys: [], ids: [], count: 0, rest: [] };
  const start = isBelow || isAbove ? undefined : after;
  const { entries, count, last } = await queryIndex(context, range, {
    startKey: start && toStartKey(range, { id: start[0], time: start[1] }),
    limit: options.Limit,
    isCount: options.Select === "COUNT",
    isNewestFirst: !isAscending,
  });
  const rest: ShardPosition[] = last ? [{ shard, after: [last.id, last.time] }] : [];
  const keys = entries.map(({ id, time }) => ({ shard, id, time }));
  return { keys, ids: keys.map(({ id }) => id), count, rest };
}

/** Where the index cannot apply the filter, a page reads up to this many times its size. */
const READ_FACTOR = 5;

/**
 * How many keys to read of each shard. Ids are spread evenly, so a shard's part of a page differs
 * from its mean by about the square root. If a shard has more than this, the page is only shorter.
 */
function computeKeysPerShard(keysOfPage: number): number {
  const mean = keysOfPage / limits.shardCount;
  return Math.ceil(mean + 4 * Math.sqrt(mean)) + 5;
}

interface RowPage {
  readonly rows: readonly InboxRow[];
  readonly next_cursor: string | undefined;
}

/**
 * Reads one page of a list: it queries the 16 shards of an index, merges their keys, and reads the
 * rows. The index is eventually consistent, so rows that no longer match are left out.
 *
 * @param now epoch milliseconds; decides which events are overdue
 * @param columns must include {@link EVENT_COLUMNS}
 */
export async function listRows(
  filter: c.EventListFilter,
  { limit, cursor }: PageRequest,
  now: number,
  context: OperationsContext,
  columns: readonly string[] = SUMMARY,
): Promise<RowPage> {
  if (filter.expires_within) {
    const page = { limit, cursor, within: filter.expires_within };
    return listExpiringRows(filter, page, now, context, columns);
  }
  const { isAscending, isExact } = chooseIndex(filter);
  const positions = decodeCursor(cursor, Positions) ?? {};
  const wanted = isExact ? limit : limit * READ_FACTOR;
  const Limit = computeKeysPerShard(wanted);
  const pages = await Promise.all(
    allShards().map((shard) =>
      readKeys(filter, { shard, after: positions[shard] }, { Limit }, now, context),
    ),
  );
  const unfinished = pages.filter(({ rest }) => rest.length > 0);
  const isBefore = (a: string, b: string) => (isAscending ? a < b : a > b);
  // The merged order is certain only up to the earliest last key of an unfinished shard.
  const ends = unfinished.flatMap(({ keys }) => keys.at(-1)?.time ?? []);
  const keys = pages.flatMap((page) => page.keys);
  const orderedKeys = keys
    .filter(({ time }) => !ends.some((end) => isBefore(end, time)))
    .toSorted((a, b) => (a.time === b.time ? 0 : isBefore(a.time, b.time) ? -1 : 1))
    .slice(0, wanted);
  const { rows, used } = await readMatches(orderedKeys, limit, filter, now, context, columns);
  for (const { shard, id, time } of used) positions[shard] = [id, time];
  const isLast = unfinished.length === 0 && used.length === keys.length;
  return { rows, next_cursor: isLast ? undefined : encodeCursor(positions) };
}

const ExpiryPosition = z.object({ id: z.string(), time: z.string().max(100) });

/** {@link listRows} for a filter with `expires_within`. */
async function listExpiringRows(
  filter: c.EventListFilter,
  { limit, cursor, within }: PageRequest & { readonly within: c.ExpiresWithin },
  now: number,
  context: OperationsContext,
  columns: readonly string[],
): Promise<RowPage> {
  const wanted = limit * READ_FACTOR;
  const query = {
    within,
    period: toRecordedPeriod(filter),
    after: decodeCursor(cursor, ExpiryPosition),
    keysPerShard: computeKeysPerShard(wanted),
  };
  const { keys, next } = await readExpiryCandidates(query, now, context);
  const { rows, used } = await readMatches(
    keys.slice(0, wanted),
    limit,
    filter,
    now,
    context,
    columns,
  );
  const position = used.length < keys.length ? used.at(-1) : next;
  return { rows, next_cursor: position && encodeCursor(position) };
}

/** Reads the rows of these keys, until `limit` of them match. @returns `used`: the keys up to there */
async function readMatches<Key extends IndexEntry>(
  keys: readonly Key[],
  limit: number,
  filter: c.EventListFilter,
  now: number,
  context: OperationsContext,
  columns: readonly string[],
) {
  const rows: InboxRow[] = [];
  let usedKeys = 0;
  while (rows.length < limit && usedKeys < keys.length) {
    // Often the first `limit` rows all match, and the others need not be read.
    const ids = keys.slice(usedKeys, usedKeys === 0 ? limit : undefined).map(({ id }) => id);
    const rowsById = await readRows(ids, context, columns);
    for (const id of ids) {
      if (rows.length === limit) break;
      usedKeys += 1;
      const row = rowsById.get(id);
      if (row && matchesEventFilter(row, filter, now)) rows.push(row);
    }
  }
  return { rows, used: keys.slice(0, usedKeys) };
}

/** How much of each shard one step counts: index entries, or rows where the index cannot decide. */
const STEP_KEYS = 2_000;
const STEP_ROWS = 400;
const FILTER_COLUMNS = [
  ...["event_id", "status", "no_notification"],
  ...["event_type", "recorded_at", "due_at", "parked_at", "sent_at", "sent_by", "ttl"],
];

/**
 * One step of an exact count: up to 32,000 index entries, or 6,400 rows. `count` includes the
 * earlier steps.
 */
export async function countStep(
  filter: c.EventListFilter,
  cursor: string | undefined,
  now: number,
  context: OperationsContext,
): Promise<c.EventCount> {
  if (filter.expires_within) {
    return countExpiringStep(filter, { cursor, within: filter.expires_within }, now, context);
  }
  const { count, shards } = decodeShardProgress(cursor);
  const { state, ...conditions } = filter;
  // Sent events have no index. Subtracting the unsent ones from all events avoids reading rows.
  // That works only without another condition, and only if the app has no events without a
  // notification.
  const countsBySubtraction =
    state === "sent" &&
    Object.values(conditions).every((condition) => condition === undefined) &&
    !(await mayLackNotifications(context));
  const usesIndexOnly = countsBySubtraction || chooseIndex(filter).isExact;
  const countShard = async (position: ShardPosition) => {
    if (usesIndexOnly) {
      return readKeys(filter, position, { Select: "COUNT", Limit: STEP_KEYS }, now, context);
    }
    const { ids, rest } = await readKeys(filter, position, { Limit: STEP_ROWS }, now, context);
    const rows = await readRows(ids, context, FILTER_COLUMNS);
    return {
      count: [...rows.values()].filter((row) => matchesEventFilter(row, filter, now)).length,
      rest,
    };
  };
  const [steps, unsent] = await Promise.all([
    // The rows of one shard are already four requests. More at once would delay the list itself.
    pMap(shards, countShard, { concurrency: usesIndexOnly ? limits.shardCount : 2 }),
    countsBySubtraction && cursor === undefined ? countUnsent(now, context) : 0,
  ]);
  const total = steps.reduce((sum, step) => sum + step.count, count - unsent);
  const next_cursor = encodeShardProgress({
    count: total,
    shards: steps.flatMap(({ rest }) => rest),
  });
  return { count: Math.max(0, total), capped: next_cursor !== undefined, next_cursor };
}

const ExpiryProgress = z.object({ count: z.number().int(), after: ExpiryPosition });

/** {@link countStep} for a filter with `expires_within`. */
async function countExpiringStep(
  filter: c.EventListFilter,
  { cursor, within }: { readonly cursor: string | undefined; readonly within: c.ExpiresWithin },
  now: number,
  context: OperationsContext,
): Promise<c.EventCount> {
  const { count: before = 0, after } = decodeCursor(cursor, ExpiryProgress) ?? {};
  const query = { within, period: toRecordedPeriod(filter), after, keysPerShard: STEP_ROWS };
  const { keys, next } = await readExpiryCandidates(query, now, context);
  const { rows } = await readMatches(keys, keys.length, filter, now, context, FILTER_COLUMNS);
  const count = before + rows.length;
  const next_cursor = next && encodeCursor({ count, after: next });
  return { count, capped: next !== undefined, next_cursor };
}

async function countUnsent(now: number, context: OperationsContext): Promise<number> {
  const countAll = async (state: c.EventState, cursor?: string): Promise<number> => {
    const { count, next_cursor } = await countStep({ state }, cursor, now, context);
    return next_cursor === undefined ? count : countAll(state, next_cursor);
  };
  const [pending, stopped] = await Promise.all([countAll("pending"), countAll("parked")]);
  return pending + stopped;
}

/** Counts as far as one step of {@link countStep} gets. */
export async function countEvents(
  filter: c.EventListFilter,
  now: number,
  context: OperationsContext,
): Promise<c.Count> {
  const { count, capped } = await countStep(filter, undefined, now, context);
  return { count, capped };
}

/** The index that serves a filter. `isExact`: the query alone applies the whole filter. */
function chooseIndex({
  state,
  from,
  to,
  event_type,
  sent_by,
  sent_from,
  sent_to,
}: c.EventListFilter) {
  const needsRows = [event_type, sent_by, sent_from, sent_to].some(isGiven);
  if (state === undefined || state === "sent" || state === "no_notification") {
    const isExact = state === undefined && !needsRows;
    return { index: "timeline", isAscending: false, isExact } as const;
  }
  const isExact = !needsRows && ![from, to].some(isGiven);
  return { index: "pending", isAscending: true, isExact } as const;
}

const isGiven = (condition: string | undefined): boolean => condition !== undefined;

/** Where the index lists one shard of a list. */
function toIndexRange(
  filter: c.EventListFilter,
  shard: string,
  now: number,
): IndexRange & { readonly period: Period } {
  const { index } = chooseIndex(filter);
  const { state } = filter;
  if (index === "timeline") {
    return { index, partition: shard, period: toRecordedPeriod(filter) };
  }
  if (state === "on_time") return { index, partition: shard, period: { from: isoTime(now + 1) } };
  const partition = state === "parked" ? stoppedPartition(shard) : shard;
  return { index, partition, period: state === "stale" ? { to: isoTime(now) } : {} };
}

/** The period in which the events of a filter were recorded, which is before they were sent. */
const toRecordedPeriod = ({ from, to, sent_to }: c.EventListFilter): Period => ({
  from,
  to: to ?? sent_to,
});

export function matchesEventFilter(row: InboxRow, filter: c.EventListFilter, now: number): boolean {
  const { state, event_type, from, to, sent_by, sent_from, sent_to, expires_within } = filter;
  const { recorded_at = "", sent_at } = row;
  return (
    (state === undefined || isSelectedBy(state, computeEventState(row, now))) &&
    (event_type === undefined || row.event_type === event_type) &&
    (from === undefined || recorded_at >= from) &&
    (to === undefined || recorded_at <= to) &&
    (sent_by === undefined || row.sent_by === sent_by) &&
    (sent_from === undefined || (sent_at !== undefined && sent_at >= sent_from)) &&
    (sent_to === undefined || (sent_at !== undefined && sent_at <= sent_to)) &&
    (expires_within === undefined || expiresWithin(row, expires_within, now))
  );
}

function isSelectedBy(wanted: c.EventFilter["state"], actual: c.EventState): boolean {
  if (wanted === "on_time") return actual === "pending";
  return actual === wanted || (wanted === "pending" && actual === "stale");
}

/** Indents JSON and keeps all digits of its numbers. Other text is returned unchanged. */
export function indentJson(text: string): string {
  const json = parseForCopy(text);
  return json === undefined ? text : JSON.stringify(json, null, 2);
}
