// The consumer saves its counts with a later batch, so an idle or crashed process keeps the last ones.
// With little traffic, that is a large share. The inbox rows of such a range are few, and are counted here.
import { isoTime } from "@todoke/core/base/time";
import { allShards } from "@todoke/core/inbox/row";
import {
  addToType,
  type ByType,
  type TypeCounts,
  typeLabel,
} from "@todoke/core/telemetry/type-columns";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { readKeys, readRows } from "../events/events.ts";

/** About 1,000 events in all. */
const KEYS_PER_SHARD = 80;
/** Each row costs a read unit, and an open page asks every few seconds. */
const CACHE_MILLISECONDS_PER_ROW = 50;

/**
 * @param from epoch milliseconds
 * @returns the events since then that still have an inbox row, or nothing if they are too many
 */
export async function countStoredRows(
  from: number,
  cache: Cache,
  context: OperationsContext,
): Promise<ByType> {
  const count = async () => {
    const filter = { from: isoTime(from) };
    const pages = await Promise.all(
      allShards().map((shard) =>
        readKeys(filter, { shard }, { Limit: KEYS_PER_SHARD }, context.clock(), context),
      ),
    );
    const ids = pages.some(({ rest }) => rest.length > 0) ? [] : pages.flatMap((page) => page.ids);
    const rows = await readRows(ids, context, ["event_id", "event_type", "recorded_at"]);
    const types = new Map<string, TypeCounts>();
    for (const { event_type = "", recorded_at = "" } of rows.values()) {
      addToType(types, typeLabel(event_type), { recorded: 1, recordedAt: Date.parse(recorded_at) });
    }
    return { types, rowCount: rows.size };
  };
  const cached = cache(
    `stored rows ${from}`,
    count,
    ({ rowCount }) => rowCount * CACHE_MILLISECONDS_PER_ROW,
  );
  return (await cached).types;
}
