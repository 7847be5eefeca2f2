// Counts the pending and the stopped (`parked`) events from the keys of the inbox's `pending`
// index. The cost grows with the backlog, so there are three levels:
// 1. One call reads a small index completely.
// 2. Otherwise one query for each shard reads its first keys.
// 3. If a shard has more, the counts come from larger queries, whose result is cached.
import { isoTime } from "@todoke/core/base/time";
import { readFewUnsent } from "@todoke/core/inbox/few-unsent";
import type { IndexEntry } from "@todoke/core/inbox/indexes";
import { allShards } from "@todoke/core/inbox/row";
import type { Cache } from "../../base/cache.ts";
import type { OperationsContext } from "../../base/context.ts";
import type * as c from "../../contract.ts";
import { readKeys, readRows } from "../../events/events.ts";
import type { Facts } from "../facts.ts";

/** Per shard. Ids are spread evenly, so about 16,000 pending and 32,000 stopped events are counted. */
const MOST_KEYS = { pending: 1_000, parked: 2_000 } as const;
/**
 * The keys per shard that every request reads. They fit into the 4 KB that even an empty query
 * costs.
 */
const FIRST_KEYS = 40;
/** A cached count is used this long per event, so that counting reads about 200 keys a second. */
const MILLISECONDS_PER_KEY = 5;
const LONGEST_CACHE_MILLISECONDS = 60_000;
/** Up to this many keys are read with one call. A larger backlog takes a query for each shard. */
const FEW_KEYS = 200;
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
): Promise<Pick<Facts, "backlog" | "backlogCountedAt">> {
  const fewUnsent = await readFewUnsent(context, FEW_KEYS);
  const countState = async (state: State): Promise<Counted> =>
    fewUnsent
      ? countKeys([{ keys: fewUnsent[state], rest: [] }], context.clock())
      : countMany(state, cache, context);
  const [{ all: total, due, firstIds, cachedAt }, parked] = await Promise.all([
    countState("pending"),
    countState("parked"),
  ]);
  const pending = [...(await readRows(firstIds, context)).values()]
    .filter(({ status, parked_at }) => status === "pending" && parked_at === undefined)
    .toSorted((a, b) => ((a.recorded_at ?? "") < (b.recorded_at ?? "") ? -1 : 1));
  const times = [cachedAt, parked.cachedAt].filter((at) => at !== undefined);
  return {
    backlog: {
      pending: total,
      stale: due,
      oldest_at: pending[0]?.recorded_at,
      last_error: pending.find(({ last_error }) => last_error)?.last_error,
      parked: parked.all,
    },
    backlogCountedAt: times.length > 0 ? Math.min(...times) : undefined,
  };
}

type State = "pending" | "parked";

/** The counts of one state. */
interface Counted {
  readonly all: c.Count;
  readonly due: c.Count;
  /** The ids of the events that are due first. */
  readonly firstIds: readonly string[];
  /** Epoch milliseconds. Only for counts that went through the cache. */
  readonly cachedAt?: number;
}

async function countMany(state: State, cache: Cache, context: OperationsContext): Promise<Counted> {
  const now = context.clock();
  const countShards = async (Limit: number) => {
    const shards = allShards().map((shard) =>
      readKeys({ state }, { shard }, { Limit }, now, context),
    );
    return countKeys(await Promise.all(shards), now);
  };
  const firstKeys = await countShards(FIRST_KEYS);
  if (!firstKeys.all.capped) return firstKeys;
  const {
    all: total,
    due,
    cachedAt,
  } = await cache(
    state,
    async () => ({ ...(await countShards(MOST_KEYS[state])), cachedAt: now }),
    ({ all: total }) => Math.min(total.count * MILLISECONDS_PER_KEY, LONGEST_CACHE_MILLISECONDS),
  );
  // A fresh count that is not capped is exact. Otherwise the larger count is closer to the truth.
  const chooseCount = (fresh: c.Count, cached: c.Count) =>
    fresh.capped && cached.count >= fresh.count ? cached : fresh;
  return {
    ...firstKeys,
    all: chooseCount(firstKeys.all, total),
    due: chooseCount(firstKeys.due, due),
    cachedAt,
  };
}

/** @param pages the first keys of each shard. If a page has a `rest`, its shard has more keys. */
function countKeys(
  pages: readonly { keys: readonly IndexEntry[]; rest: readonly unknown[] }[],
  now: number,
): Counted {
  const isDue = ({ time }: IndexEntry) => time <= isoTime(now);
  const keys = pages.flatMap((page) => page.keys);
  const truncatedPages = pages.filter(({ rest }) => rest.length > 0);
  return {
    all: { count: keys.length, capped: truncatedPages.length > 0 },
    due: {
      count: keys.filter(isDue).length,
      capped: truncatedPages.some((page) => page.keys.every(isDue)),
    },
    firstIds: keys
      .toSorted((a, b) => (a.time < b.time ? -1 : 1))
      .slice(0, OLDEST_ROWS)
      .map(({ id }) => id),
  };
}
