import { isoTime } from "@todoke/core/base/time";
import { allShards } from "@todoke/core/inbox/row";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readKeys, readRows } from "../events/events.ts";

/** Per shard. Ids are spread evenly, so about 16,000 pending and 32,000 stopped events are counted. */
const MOST_KEYS = { pending: 1_000, parked: 2_000 } as const;
/** Per shard, of every request. They fit into the 4 KB that even an empty query costs. */
const FIRST_KEYS = 40;
/** A cached count is used this long per event, so that counting reads 200 keys a second at most. */
const MILLISECONDS_PER_KEY = 5;
const OLDEST_ROWS = 100;

/**
 * Counts the unsent events, and reads the rows that are due first. An attempt postpones a row by
 * about ten minutes at most, so the oldest events are among them.
 *
 * @param cache for the counts of a large backlog. A small one is always counted again.
 */
export async function readBacklog(
  cache: Cache,
  context: OperationsContext,
): Promise<c.Overview["backlog"]> {
  const read = async (state: "pending" | "parked") => {
    const first = await readShards(state, FIRST_KEYS, context);
    if (!first.all.capped) return first;
    const { all, due } = await cache(
      state,
      () => readShards(state, MOST_KEYS[state], context),
      ({ all }) => all.count * MILLISECONDS_PER_KEY,
    );
    const best = (now: c.Count, cached: c.Count) =>
      now.capped && cached.count >= now.count ? cached : now;
    return { ...first, all: best(first.all, all), due: best(first.due, due) };
  };
  const [{ all, due, firstIds }, parked] = await Promise.all([read("pending"), read("parked")]);
  const pending = [...(await readRows(firstIds, context)).values()]
    .filter(({ status, parked_at }) => status === "pending" && parked_at === undefined)
    .toSorted((a, b) => ((a.recorded_at ?? "") < (b.recorded_at ?? "") ? -1 : 1));
  return {
    pending: all,
    stale: due,
    oldest_at: pending[0]?.recorded_at,
    last_error: pending.find(({ last_error }) => last_error)?.last_error,
    parked: parked.all,
  };
}

/** Reads up to `Limit` keys of each shard, by due time. */
async function readShards(state: "pending" | "parked", Limit: number, context: OperationsContext) {
  const now = context.clock();
  const shards = await Promise.all(
    allShards().map((shard) => readKeys({ state }, { shard }, { Limit }, now, context)),
  );
  const isDue = ({ time }: { readonly time: string }) => time <= isoTime(now);
  const keys = shards.flatMap((shard) => shard.keys);
  const cut = shards.filter(({ rest }) => rest.length > 0);
  return {
    all: { count: keys.length, capped: cut.length > 0 },
    due: { count: keys.filter(isDue).length, capped: cut.some((shard) => shard.keys.every(isDue)) },
    firstIds: keys
      .toSorted((a, b) => (a.time < b.time ? -1 : 1))
      .slice(0, OLDEST_ROWS)
      .map(({ id }) => id),
  };
}
