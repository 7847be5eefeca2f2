// The queries of the API and the sweeper on the dead-letter table. Each function throws the error
// of DynamoDB. The indexes are eventually consistent.
//
// The indexes by time and by group are split into shards, so a list takes one query for each
// partition. The `GroupCounter`s show which partitions have open rows.

import { QueryCommand, type QueryCommandInput } from "@aws-sdk/client-dynamodb";
import { sumCounts } from "../base/sum.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { queryAll, queryPages } from "../dynamodb/pages.ts";
import { type Operation, toInput } from "../dynamodb/requests.ts";
import { DeadLetterEntity, GroupCounterEntity } from "./entity.ts";
import {
  countersPartition,
  type GroupCounter,
  groupShard,
  parseCounter,
  SHARD_COUNT,
  timeShard,
} from "./items.ts";
import {
  type DeadLetterKind,
  type DeadLetterRow,
  type DeadLetterStatus,
  type Listing,
  toListing,
} from "./row.ts";
import { type DeadLetterTable, readDeadLetters } from "./table.ts";
import { usableId } from "./text.ts";
import {
  type DeadLetterType,
  matchesType,
  needsUnknownTypes,
  readDeadLetterType,
  type TypeFilter,
} from "./type-filter.ts";

export interface DeadLetterFilter extends TypeFilter {
  readonly kind: DeadLetterKind;
  readonly status: DeadLetterStatus;
  readonly group?: string | undefined;
  readonly reason?: string | undefined;
  readonly subscriber?: string | undefined;
  /** Compared with the time in `position`. ISO 8601, and both ends are included. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

const CAUSE_COLUMNS = ["group", "reason", "subscriber"] as const;

/** Compares all conditions of a filter except kind, status and times. */
const matchesCause = (listing: Omit<Listing, "status">, filter: DeadLetterFilter): boolean =>
  CAUSE_COLUMNS.every((name) => filter[name] === undefined || filter[name] === listing[name]) &&
  matchesType(listing, filter);

/** Compares all conditions of a filter except kind and times, which never change. */
export const isListed = (listing: Listing | undefined, filter: DeadLetterFilter): boolean =>
  listing?.status === filter.status && matchesCause(listing, filter);

const parseMessageId = ({ pk }: Item): string => (pk?.S ?? "").slice("message ".length);

/**
 * Reads how many dead letters are open in each group, with one strongly consistent query. Its size
 * depends on the number of groups, not of dead letters.
 */
export async function readCounters(
  kind: DeadLetterKind,
  table: DeadLetterTable,
): Promise<GroupCounter[]> {
  const query = GroupCounterEntity.query.byId({ pk: countersPartition(kind) });
  const input = { ...toInput(query, table.tables.TodokeDeadLetters), ConsistentRead: true };
  const { items } = await queryAll(input, table.dynamodb);
  return items.map(parseCounter);
}

const readMatchingCounters = async (filter: DeadLetterFilter, table: DeadLetterTable) =>
  (await readCounters(filter.kind, table)).filter((counter) =>
    matchesCause({ ...counter, ...readDeadLetterType(counter) }, filter),
  );

const allShards = Array.from({ length: SHARD_COUNT }, (_, shard) => shard);

/** With more partitions than this, a filter on the time index takes fewer calls. */
const MAX_GROUP_PARTITIONS = 3 * SHARD_COUNT;

/** Positions, inclusive. */
type Range = readonly [lowest: string, highest: string];

// A position begins with its time and a space, and "~" sorts after both digits and the space.
const toPositionRange = ({ from = "0", to = "" }: DeadLetterFilter): Range => [from, `${to}~`];

interface Plan {
  /** One for each partition of an index that can hold a match. */
  readonly queries: readonly QueryCommandInput[];
  /** Applies the conditions on the type to the index entries that the queries have found. */
  readonly keepMatches: (entries: readonly Item[]) => Promise<readonly Item[]>;
}

/** Leaves out the search text, which is most of an entry. The index by group has only keys. */
function withoutSearchText(query: QueryCommandInput): QueryCommandInput {
  if (query.IndexName !== "by_time") return query;
  const names = { "#position": "position", "#group": "group", "#reason": "reason" };
  return {
    ...query,
    ProjectionExpression: "pk, #position, #group, #reason, event_type",
    ExpressionAttributeNames: { ...query.ExpressionAttributeNames, ...names },
  };
}

const groupOf = ({ group }: Item): string => group?.S ?? "";

async function planQueries(
  filter: DeadLetterFilter,
  [lowest, highest]: Range,
  table: DeadLetterTable,
): Promise<Plan> {
  const conditions = CAUSE_COLUMNS.flatMap((name) => {
    const value = filter[name];
    return value === undefined ? [] : { name, value };
  });
  function buildTimeQuery(shard: number): QueryCommandInput {
    const query = DeadLetterEntity.query
      .byTime({ time_shard: timeShard(filter.kind, filter.status, shard) })
      .between({ position: lowest }, { position: highest })
      .where((row, { eq }) =>
        conditions.map(({ name, value }) => eq(row[name], value)).join(" AND "),
      );
    return toInput(query, table.tables.TodokeDeadLetters);
  }
  function buildGroupQuery(counter: GroupCounter) {
    const query = DeadLetterEntity.query
      .byGroup({ group_shard: groupShard(counter) })
      .between({ position: lowest }, { position: highest });
    return toInput(query, table.tables.TodokeDeadLetters);
  }
  if (filter.status !== "open") {
    const keepMatches = createClosedTypeFilter(filter, table);
    return { queries: allShards.map(buildTimeQuery), keepMatches };
  }
  const counters = await readMatchingCounters(filter, table);
  const hasType = Boolean(filter.event_type) || needsUnknownTypes(filter);
  if ((conditions.length > 0 || hasType) && counters.length <= MAX_GROUP_PARTITIONS)
    return { queries: counters.map(buildGroupQuery), keepMatches: async (entries) => entries };
  const groups = new Set(counters.map(({ group }) => group));
  return {
    queries: [...new Set(counters.map(({ shard }) => shard))].map(buildTimeQuery),
    keepMatches: async (entries) =>
      hasType ? entries.filter((entry) => groups.has(groupOf(entry))) : entries,
  };
}

/**
 * A closed group has no counter, and the index lacks the name of an unknown type. So that name is
 * read from one row of each such group.
 */
function createClosedTypeFilter(filter: TypeFilter, table: DeadLetterTable): Plan["keepMatches"] {
  const typesOfGroups = new Map<string, DeadLetterType>();
  const lacksName = (entry: Item) =>
    entry.reason?.S === "unknown_type" && !entry.event_type && !typesOfGroups.has(groupOf(entry));
  return async (entries) => {
    let unread = needsUnknownTypes(filter) ? entries.filter(lacksName) : [];
    while (unread.length > 0) {
      const samples = new Set(new Map(unread.map((entry) => [groupOf(entry), entry])).values());
      const rows = await readDeadLetters(Array.from(samples, parseMessageId), table);
      // An erased row has lost the name, so the next round reads another row of its group.
      for (const row of rows.values())
        if (!row.erased_at) typesOfGroups.set(row.group, readDeadLetterType(row));
      unread = unread.filter((entry) => !samples.has(entry) && lacksName(entry));
    }
    return entries.filter((entry) =>
      matchesType(typesOfGroups.get(groupOf(entry)) ?? { event_type: entry.event_type?.S }, filter),
    );
  };
}

/** Reads the index entry of each row that matches. */
async function readEntries(filter: DeadLetterFilter, table: DeadLetterTable) {
  const range = toPositionRange(filter);
  if (range[0] > range[1]) return [];
  const { queries, keepMatches } = await planQueries(filter, range, table);
  const pages = await Promise.all(
    queries.map((query) => queryAll(withoutSearchText(query), table.dynamodb)),
  );
  return keepMatches(pages.flatMap(({ items }) => items));
}

export async function countMatches(
  filter: DeadLetterFilter,
  table: DeadLetterTable,
): Promise<number> {
  if (filter.status === "open" && filter.from === undefined && filter.to === undefined)
    return sumCounts(await readMatchingCounters(filter, table));
  if (filter.event_type || needsUnknownTypes(filter))
    return (await readEntries(filter, table)).length;
  const range = toPositionRange(filter);
  if (range[0] > range[1]) return 0;
  const { queries } = await planQueries(filter, range, table);
  return sumCounts(
    await Promise.all(
      queries.map((query) => queryAll({ ...query, Select: "COUNT" }, table.dynamodb)),
    ),
  );
}

/** How many rows of each group match. It reads the index entry of each matching row. */
export async function countByGroup(
  filter: DeadLetterFilter,
  table: DeadLetterTable,
): Promise<ReadonlyMap<string, number>> {
  const byGroup = Map.groupBy(await readEntries(filter, table), groupOf);
  return new Map(Array.from(byGroup, ([group, { length }]) => [group, length]));
}

interface RowPaging {
  readonly limit: number;
  /** The position of the row after which the page begins. */
  readonly cursor?: string | undefined;
  readonly oldestFirst?: boolean;
}

/** One page of the rows that match, merged from all shards. */
export async function queryRows(
  filter: DeadLetterFilter,
  { limit, cursor, oldestFirst = false }: RowPaging,
  table: DeadLetterTable,
): Promise<{ rows: DeadLetterRow[]; next_cursor: string | undefined }> {
  const [lowest, highest] = toPositionRange(filter);
  // The cursor may be from a list with another period. It can narrow the range, but never widen it.
  const range: Range = oldestFirst
    ? [cursor !== undefined && cursor > lowest ? cursor : lowest, highest]
    : [lowest, cursor !== undefined && cursor < highest ? cursor : highest];
  // DynamoDB refuses an empty range, and a key that is too long, which `usableId` finds.
  if (range[0] > range[1] || !range.every(usableId)) return { rows: [], next_cursor: undefined };
  const positionOf = (item: Item | undefined) => item?.position?.S ?? "";

  const { queries, keepMatches } = await planQueries(filter, range, table);

  async function readPartition(query: QueryCommandInput): Promise<Item[]> {
    const buildInput = (isFirstPage: boolean) => ({
      ...withoutSearchText(query),
      ScanIndexForward: oldestFirst,
      // Two more: the row at the cursor, and one that shows whether there is a next page.
      // DynamoDB applies the limit before the filter, so further requests have none.
      ...(isFirstPage && { Limit: limit + 2 }),
    });
    const items: Item[] = [];
    for await (const page of queryPages(buildInput, table.dynamodb)) {
      const entries = page.items.filter((item) => positionOf(item) !== cursor);
      items.push(...(await keepMatches(entries)));
      if (items.length > limit) break;
    }
    return items;
  }

  const matches = (await Promise.all(queries.map(readPartition))).flat();
  const ascending = matches.toSorted((a, b) => (positionOf(a) < positionOf(b) ? -1 : 1));
  const page = (oldestFirst ? ascending : ascending.reverse()).slice(0, limit);
  const rows = await readDeadLetters(page.map(parseMessageId), table);
  return {
    // An index can be a moment behind the rows. An erased row no longer changes, and has lost its
    // unknown type, so it is listed with its group.
    rows: [...rows.values()].filter((row) =>
      row.erased_at ? filter.status === "resolved" : isListed(toListing(row), filter),
    ),
    next_cursor: matches.length > limit ? positionOf(page.at(-1)) : undefined,
  };
}

/** The newest rows of one event id, of every kind and status. */
export async function queryByEvent(
  eventId: string,
  limit: number,
  table: DeadLetterTable,
): Promise<DeadLetterRow[]> {
  if (usableId(eventId) === undefined) return [];
  const ids = await queryNewestIds(
    DeadLetterEntity.query.byEvent({ event_id: eventId }),
    limit,
    table,
  );
  return [...(await readDeadLetters(ids, table)).values()];
}

/** @returns the id of the newest open row that this counter counts */
export async function findNewestInGroup(
  counter: GroupCounter,
  table: DeadLetterTable,
): Promise<string | undefined> {
  const query = DeadLetterEntity.query.byGroup({ group_shard: groupShard(counter) });
  return (await queryNewestIds(query, 1, table))[0];
}

async function queryNewestIds(
  query: Operation,
  Limit: number,
  { dynamodb, tables }: DeadLetterTable,
): Promise<string[]> {
  const input = { ...toInput(query, tables.TodokeDeadLetters), ScanIndexForward: false, Limit };
  const { Items = [] } = await dynamodb.send(new QueryCommand(input));
  return Items.map(parseMessageId);
}

interface IndexSearch {
  /** From `timeShard`. */
  readonly partition: string;
  /** The search begins below this position. */
  readonly below: string;
  /** From `foldText`. Without them, each row is a candidate. */
  readonly terms: readonly string[] | undefined;
  /** If false, only event ids are compared. */
  readonly inBodies: boolean;
  /** The most rows that one call compares. @default as many as fit into 1 MB */
  readonly limit: number | undefined;
}

/**
 * One call of a search, newest first. A row is a candidate if it contains a term, or if the index
 * has only a part of its body.
 *
 * @returns `next` is the position where DynamoDB has stopped, unless the partition is finished
 */
export async function findSearchCandidates(
  { partition, below, terms, inBodies, limit }: IndexSearch,
  { dynamodb, tables }: DeadLetterTable,
): Promise<{ ids: string[]; scanned: number; next: string | undefined }> {
  const unfiltered = DeadLetterEntity.query
    .byTime({ time_shard: partition })
    .lt({ position: below });
  const query = terms
    ? unfiltered.where(({ search_id, search_text, search_partial }, { contains, exists }) => {
        const columns = inBodies ? [search_id, search_text] : [search_id];
        const hits = columns.flatMap((column) => terms.map((term) => contains(column, term)));
        return [...hits, ...(inBodies ? [exists(search_partial)] : [])].join(" OR ");
      })
    : unfiltered;
  const command = new QueryCommand({
    ...toInput(query, tables.TodokeDeadLetters),
    ProjectionExpression: "pk",
    ScanIndexForward: false,
    Limit: limit,
  });
  const { Items = [], ScannedCount = 0, LastEvaluatedKey } = await dynamodb.send(command);
  return {
    ids: Items.map(parseMessageId),
    scanned: ScannedCount,
    next: LastEvaluatedKey?.position?.S,
  };
}

export const byPosition = (a: DeadLetterRow, b: DeadLetterRow): number =>
  a.position < b.position ? -1 : 1;
