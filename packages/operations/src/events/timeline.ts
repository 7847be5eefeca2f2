// Reads all events of a period in the order of their recording.
import { isoTime } from "@todoke/core/base/time";
import {
  type Period,
  queryIndex,
  queryWholeRange,
  toTimelineRange,
} from "@todoke/core/inbox/indexes";
import { allShards, type InboxRow } from "@todoke/core/inbox/row";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import type { OperationsContext } from "../base/context.ts";

export interface Range {
  readonly from?: string | undefined;
  readonly to: string;
}

/**
 * A text that sorts events in the order of their recording. The events of one batch share their
 * time, so SQS's sequence number decides among them, and then the place in the message. The id is
 * hashed, because a position must fit into a sort key.
 */
export const computeEventPosition = ({ event_id, recorded_at, source }: InboxRow): string =>
  [
    recorded_at,
    (source.sequence ?? "").padStart(40, "0"),
    String(source.position ?? 0).padStart(7, "0"),
    sha256Hex(event_id).slice(0, 16),
  ].join(" ");

export const byPosition = (a: { position: string }, b: { position: string }): number =>
  a.position < b.position ? -1 : 1;

/** The rows need the column `source`. */
export const sortInRecordedOrder = (rows: Iterable<InboxRow>) =>
  Array.from(rows, (row) => ({ row, position: computeEventPosition(row) })).sort(byPosition);

/**
 * Reads one page of event ids from all shards. It first reads `keysPerShard` keys of each shard. If
 * a shard has more, the page ends at the earliest time at which a shard has stopped, and all shards
 * are read again up to that time. So a page holds whole milliseconds, because the index does not
 * know the order within one.
 *
 * @returns `next` is the `from` of the next page, or undefined after the last
 */
export async function readTimeline(
  { from, to }: Range,
  keysPerShard: number,
  context: OperationsContext,
) {
  if (from !== undefined && from > to) return { ids: [], entries: [], next: undefined };
  const firstPages = await queryShards({ from, to }, keysPerShard, context);
  const [end] = firstPages.flatMap(({ last }) => last?.time ?? []).toSorted();
  const readUpToEnd = (shard: string) =>
    queryWholeRange(context, toTimelineRange(shard, { from, to: end }));
  const shards = end
    ? await Promise.all(allShards().map(readUpToEnd))
    : firstPages.map(({ entries }) => entries);
  const entries = shards.flat();
  return { ids: entries.map(({ id }) => id), entries, next: end && isoTime(Date.parse(end) + 1) };
}

/** The oldest keys of each shard of the timeline. */
export const queryShards = (period: Period, limit: number, context: OperationsContext) =>
  Promise.all(
    allShards().map((shard) => queryIndex(context, toTimelineRange(shard, period), { limit })),
  );
