// Queries of the inbox's two indexes: `timeline` has the events by the time of recording, and
// `pending` the unsent ones by due time. Both hold only keys, and are eventually consistent.

import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "../dynamodb/attribute-value.ts";
import type { TableHandle } from "../dynamodb/handle.ts";
import { type CallOptions, toInput } from "../dynamodb/requests.ts";
import { Inbox } from "./entity.ts";

/** ISO 8601. Both ends are included, and a missing end is open. */
export interface Period {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** A range of due times in ISO 8601. Give at most one bound. */
export interface DueTimes {
  readonly until?: string;
  readonly after?: string;
}

/**
 * A stretch of one partition. That is a shard, or in `pending` also the partition of a shard's
 * stopped rows (`stoppedPartition`).
 */
export type IndexRange = { readonly partition: string } & (
  | { readonly index: "timeline" | "pending"; readonly period: Period }
  /** Unlike a period, this also finds a `due_at` that is not a time. */
  | { readonly index: "pending"; readonly due: DueTimes }
);

export const toTimelineRange = (shard: string, period: Period = {}): IndexRange => ({
  index: "timeline",
  partition: shard,
  period,
});

export interface IndexEntry {
  readonly id: string;
  /** `recorded_at` in the timeline, and `due_at` in the pending index. */
  readonly time: string;
}

export interface PageOptions {
  /** The `lastKey` of the previous page, or {@link toStartKey}. */
  readonly startKey?: Item | undefined;
  /** @default as many as fit into 1 MB */
  readonly limit?: number | undefined;
  readonly isNewestFirst?: boolean;
  /** The page has a count, and no entries. */
  readonly isCount?: boolean;
  /** Keeps the ids that begin with the first text, or contain one of the others. */
  readonly idTerms?: readonly string[];
}

export interface IndexPage {
  readonly entries: readonly IndexEntry[];
  readonly count: number;
  /** Where DynamoDB stopped. Undefined after the last page. */
  readonly lastKey: Item | undefined;
  /** The same place as `lastKey`, in the form of an entry. */
  readonly last: IndexEntry | undefined;
}

/** Reads one page with one call. @throws the error of DynamoDB */
export async function queryIndex(
  { dynamodb, tables }: TableHandle<"ProcessedEvents">,
  range: IndexRange,
  { startKey, limit, isNewestFirst, isCount, idTerms }: PageOptions = {},
  options: CallOptions = {},
): Promise<IndexPage> {
  const unfiltered = buildQuery(range);
  const query = idTerms
    ? unfiltered.where(({ event_id }, { begins, contains }) =>
        idTerms.map((term, at) => (at === 0 ? begins : contains)(event_id, term)).join(" OR "),
      )
    : unfiltered;
  const command = new QueryCommand({
    ...toInput(query, tables.ProcessedEvents),
    ScanIndexForward: !isNewestFirst,
    ExclusiveStartKey: startKey,
    Limit: limit,
    Select: isCount ? "COUNT" : undefined,
  });
  const {
    Items = [],
    Count = 0,
    LastEvaluatedKey: lastKey,
  } = await dynamodb.send(command, options);
  const { sk } = Inbox.schema.indexes[range.index];
  const toEntry = (key: Item) => ({ id: key.event_id?.S ?? "", time: key[sk.field]?.S ?? "" });
  return { entries: Items.map(toEntry), count: Count, lastKey, last: lastKey && toEntry(lastKey) };
}

function buildQuery(range: IndexRange) {
  const pending = () => Inbox.query.pending({ pending_shard: range.partition });
  if ("due" in range) {
    const { until, after } = range.due;
    if (until !== undefined) return pending().lte({ due_at: until });
    return after === undefined ? pending() : pending().gt({ due_at: after });
  }
  const { first, last } = toKeyBounds(range.period);
  if (range.index === "pending") return pending().between({ due_at: first }, { due_at: last });
  return Inbox.query
    .timeline({ shard: range.partition })
    .between({ recorded_at: first }, { recorded_at: last });
}

/** The bounds of the key condition for a period. DynamoDB refuses a start key outside them. */
export function toKeyBounds({ from, to = "~" }: Period): { first: string; last: string } {
  // Every time sorts between "0" and "~". DynamoDB refuses a reversed range, so make it empty.
  const first = from || "0";
  return { first, last: pickLater(first, to) };
}

const pickLater = (a: string, b: string): string => (a > b ? a : b);

/** Reads all pages, oldest first. @throws the error of DynamoDB */
export async function queryWholeRange(
  inbox: TableHandle<"ProcessedEvents">,
  range: IndexRange,
): Promise<IndexEntry[]> {
  const pages: IndexPage[] = [];
  do pages.push(await queryIndex(inbox, range, { startKey: pages.at(-1)?.lastKey }));
  while (pages.at(-1)?.lastKey);
  return pages.flatMap(({ entries }) => entries);
}

/** The `startKey` of the page that follows this entry. */
export function toStartKey({ index, partition }: IndexRange, { id, time }: IndexEntry): Item {
  const { pk, sk } = Inbox.schema.indexes[index];
  return { [pk.field]: { S: partition }, event_id: { S: id }, [sk.field]: { S: time } };
}
