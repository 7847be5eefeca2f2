import { QueryCommand, type QueryCommandInput } from "@aws-sdk/client-dynamodb";
import {
  countersPartition,
  type GroupCounter,
  groupShard,
  SHARD_COUNT,
  timeShard,
} from "@todoke/core/dead-letters/items";
import type {
  DeadLetterKind,
  DeadLetterRow,
  DeadLetterStatus,
  Listing,
} from "@todoke/core/dead-letters/row";
import { type DeadLetterTable, readDeadLetters } from "@todoke/core/dead-letters/table";
import { usableId } from "@todoke/core/dead-letters/text";
import { type Item, toItem, toPlain } from "@todoke/core/dynamodb/attribute-value";
import type { PageRequest } from "../base/cursor.ts";
import type * as c from "../contract.ts";

export interface Filter extends c.DeadLetterFilter {
  readonly kind: DeadLetterKind;
  readonly status: DeadLetterStatus;
}

const COLUMNS = ["group", "reason", "event_type", "subscriber"] as const;

/** Compares all conditions of a filter except kind, status and times. */
const hasCause = (one: Listing | GroupCounter, filter: Filter): boolean =>
  COLUMNS.every((name) => filter[name] === undefined || filter[name] === one[name]);

/** Compares all conditions of a filter except kind and times, which never change. */
export const isListed = (listing: Listing | undefined, filter: Filter): boolean =>
  listing?.status === filter.status && hasCause(listing, filter);

export const messageIdOf = ({ pk }: Item): string => (pk?.S ?? "").slice("message ".length);

/** Follows a query to its last page. */
export async function queryAll(input: QueryCommandInput, { dynamodb }: DeadLetterTable) {
  const items: Item[] = [];
  let count = 0;
  let ExclusiveStartKey: Item | undefined;
  do {
    const page = await dynamodb.send(new QueryCommand({ ...input, ExclusiveStartKey }));
    items.push(...(page.Items ?? []));
    count += page.Count ?? 0;
    ExclusiveStartKey = page.LastEvaluatedKey;
  } while (ExclusiveStartKey !== undefined);
  return { items, count };
}

/** One strongly consistent query. Its size depends on the number of groups, not of dead letters. */
export async function readCounters(
  kind: DeadLetterKind,
  table: DeadLetterTable,
): Promise<GroupCounter[]> {
  const query = {
    TableName: table.tables.TodokeDeadLetters,
    KeyConditionExpression: "pk = :pk",
    ExpressionAttributeValues: { ":pk": { S: countersPartition(kind) } },
    ConsistentRead: true,
  };
  // Only `counterWrites` writes these items.
  return (await queryAll(query, table)).items.map(
    (item) => toPlain(item) as unknown as GroupCounter,
  );
}

export const sumOf = (counted: readonly { readonly count: number }[]): number =>
  counted.reduce((sum, { count }) => sum + count, 0);

const allShards = Array.from({ length: SHARD_COUNT }, (_, shard) => shard);

/** With more partitions than this, a filter on the time index takes fewer calls. */
const MAX_GROUP_PARTITIONS = 3 * SHARD_COUNT;

/** Positions, inclusive. */
type Range = readonly [lowest: string, highest: string];

// A position begins with its time and a space, and "~" sorts after both digits and the space.
const rangeOf = ({ from = "0", to = "" }: Filter): Range => [from, `${to}~`];

/** @returns one query for each partition of an index that can hold a match */
async function planQueries(filter: Filter, table: DeadLetterTable) {
  const conditions = COLUMNS.filter((name) => filter[name] !== undefined);
  const query = (index: "time" | "group", partition: string) => {
    const names = index === "time" ? conditions : [];
    return ([lowest, highest]: Range): QueryCommandInput => ({
      TableName: table.tables.TodokeDeadLetters,
      IndexName: `by_${index}`,
      KeyConditionExpression: `${index}_shard = :shard AND #position BETWEEN :lowest AND :highest`,
      FilterExpression: names.map((name) => `#${name} = :${name}`).join(" AND ") || undefined,
      ExpressionAttributeNames: Object.fromEntries(
        ["position", ...names].map((name) => [`#${name}`, name]),
      ),
      ExpressionAttributeValues: toItem(
        {
          ":shard": partition,
          ":lowest": lowest,
          ":highest": highest,
          ...Object.fromEntries(names.map((name) => [`:${name}`, filter[name]])),
        },
        "query",
      ),
    });
  };
  const byTime = (shard: number) => query("time", timeShard(filter.kind, filter.status, shard));
  if (filter.status !== "open") return allShards.map(byTime);
  const counters = (await readCounters(filter.kind, table)).filter((one) => hasCause(one, filter));
  return conditions.length > 0 && counters.length <= MAX_GROUP_PARTITIONS
    ? counters.map((counter) => query("group", groupShard(counter)))
    : [...new Set(counters.map(({ shard }) => shard))].map(byTime);
}

export async function countMatches(filter: Filter, table: DeadLetterTable): Promise<number> {
  if (filter.status === "open" && filter.from === undefined && filter.to === undefined) {
    return sumOf((await readCounters(filter.kind, table)).filter((one) => hasCause(one, filter)));
  }
  const range = rangeOf(filter);
  if (range[0] > range[1]) return 0;
  const queries = await planQueries(filter, table);
  return sumOf(
    await Promise.all(
      queries.map((query) => queryAll({ ...query(range), Select: "COUNT" }, table)),
    ),
  );
}

/** How many rows of each group match. It reads the index entry of each. */
export async function countByGroup(
  filter: Filter,
  table: DeadLetterTable,
): Promise<ReadonlyMap<string, number>> {
  const range = rangeOf(filter);
  if (range[0] > range[1]) return new Map();
  const queries = await planQueries(filter, table);
  const pages = await Promise.all(queries.map((query) => queryAll(query(range), table)));
  const byGroup = Map.groupBy(
    pages.flatMap(({ items }) => items),
    ({ group }) => group?.S ?? "",
  );
  return new Map(Array.from(byGroup, ([group, { length }]) => [group, length]));
}

/** One page of the rows that match, merged from all shards. A cursor is the position of a row. */
export async function queryRows(
  filter: Filter,
  { limit, cursor, oldestFirst = false }: PageRequest & { readonly oldestFirst?: boolean },
  table: DeadLetterTable,
): Promise<{ rows: DeadLetterRow[]; next_cursor: string | undefined }> {
  const [lowest, highest] = rangeOf(filter);
  const range: Range = oldestFirst ? [cursor ?? lowest, highest] : [lowest, cursor ?? highest];
  // DynamoDB refuses an empty range, and a key that is too long.
  if (range[0] > range[1] || !range.every(usableId)) return { rows: [], next_cursor: undefined };
  const positionOf = (item: Item | undefined) => item?.position?.S ?? "";

  async function readPartition(query: QueryCommandInput): Promise<Item[]> {
    const found: Item[] = [];
    let ExclusiveStartKey: Item | undefined;
    do {
      const { Items = [], LastEvaluatedKey } = await table.dynamodb.send(
        new QueryCommand({
          ...query,
          ProjectionExpression: "pk, #position",
          ScanIndexForward: oldestFirst,
          // Two more: the row at the cursor, and one that shows whether there is a next page.
          // DynamoDB applies the limit before the filter, so further requests have none.
          ...(ExclusiveStartKey ? { ExclusiveStartKey } : { Limit: limit + 2 }),
        }),
      );
      found.push(...Items.filter((item) => positionOf(item) !== cursor));
      ExclusiveStartKey = LastEvaluatedKey;
    } while (ExclusiveStartKey !== undefined && found.length <= limit);
    return found;
  }

  const queries = await planQueries(filter, table);
  const found = (await Promise.all(queries.map((query) => readPartition(query(range))))).flat();
  const ascending = found.toSorted((a, b) => (positionOf(a) < positionOf(b) ? -1 : 1));
  const page = (oldestFirst ? ascending : ascending.reverse()).slice(0, limit);
  const rows = await readDeadLetters(page.map(messageIdOf), table);
  return {
    // An index can be a moment behind the rows.
    rows: [...rows.values()].filter((row) => isListed(row, filter)),
    next_cursor: found.length > limit ? positionOf(page.at(-1)) : undefined,
  };
}

/** The newest rows of one event id, of every kind and status. */
export async function queryByEvent(
  eventId: string,
  Limit: number,
  table: DeadLetterTable,
): Promise<DeadLetterRow[]> {
  if (usableId(eventId) === undefined) return [];
  const { Items = [] } = await table.dynamodb.send(
    new QueryCommand({
      TableName: table.tables.TodokeDeadLetters,
      IndexName: "by_event",
      KeyConditionExpression: "event_id = :event",
      ExpressionAttributeValues: { ":event": { S: eventId } },
      ScanIndexForward: false,
      Limit,
    }),
  );
  return [...(await readDeadLetters(Items.map(messageIdOf), table)).values()];
}

export const byPosition = (a: DeadLetterRow, b: DeadLetterRow): number =>
  a.position < b.position ? -1 : 1;
