// Counts the inbox rows that expire in the next day. Only a row itself has its TTL, so this reads
// the rows that are old enough to expire. If many of them do, it scales a sample up.
import { limits } from "@todoke/core/base/limits";
import type { Period } from "@todoke/core/inbox/indexes";
import { allShards } from "@todoke/core/inbox/row";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readRows } from "./events.ts";
import { computeExpiryWindow, expiresWithin, getRetentionDays } from "./expiry-window.ts";
import { countInbox } from "./inbox-counts.ts";
import { roundEstimate, roundEstimateDown, splitIntoSamples } from "./sample.ts";
import { MOST_KEYS, readShards, readUnsent } from "./shard-keys.ts";

/** Up to this many expiring events are counted exactly. */
const FEW_EVENTS = 100;
/** How many keys are first read of each shard. With up to 100 events, a shard almost never has more. */
const FIRST_KEYS_PER_SHARD = 20;
/** If the first shard has more keys than this in the window, it stands for all shards. */
const FEW_KEYS_PER_SHARD = 400;
/** Ends the search for a few expiring events among many that are kept forever. */
const MOST_ROWS = 1_300;
const SHORTEST_CACHE_MILLISECONDS = 300_000;
/** A row costs half a read unit, so an open page pays at most 30 units a minute for them. */
const CACHE_MILLISECONDS_PER_ROW = 1_000;

interface Counted extends c.Count {
  readonly exact: boolean;
  /** 0 if counting was so cheap that each request can repeat it. */
  readonly cacheMilliseconds: number;
}

export async function readExpiry(cache: Cache, context: OperationsContext): Promise<c.EventExpiry> {
  const counted = await cache(
    "expiring",
    () => countExpiring(context),
    ({ cacheMilliseconds }) => cacheMilliseconds,
  );
  const isCurrent = counted.cacheMilliseconds === 0;
  const { count, capped, exact } = isCurrent
    ? counted
    : limitToFinished(counted, await countInbox(cache, context));
  return { retention_days: getRetentionDays(context), next_day: { count, capped }, exact };
}

/** Only finished events expire. An estimate can be too high, and a cached count can be outdated. */
function limitToFinished(counted: Counted, inbox: c.InboxCounts): Counted {
  const finished = (inbox.sent?.count ?? 0) + (inbox.no_notification?.count ?? 0);
  // An exact count is not corrected by an estimate.
  if (counted.count <= finished || (counted.exact && !inbox.exact)) return counted;
  const count = roundEstimateDown(finished);
  return { ...counted, count, capped: inbox.recorded.capped, exact: false };
}

async function countExpiring(context: OperationsContext): Promise<Counted> {
  const now = context.clock();
  const window = computeExpiryWindow("day", now, context);
  // An event from before the window also expires in the next day if it was sent days late. So all
  // older rows are read if they are few. They can be many, because some types are kept forever.
  const old = await readShards({ to: window.to }, allShards(), FIRST_KEYS_PER_SHARD, context);
  if (!old.capped && old.ids.length <= FEW_EVENTS) {
    const { expiring } = await examineRows(old.ids, now, context);
    return { count: expiring, capped: false, exact: true, cacheMilliseconds: 0 };
  }
  const { ids, shards, capped } = await readWindow(window, context);
  // After a long outage, most of the window can be stopped events, which have no TTL.
  const unsent = await readUnsent(shards, FEW_KEYS_PER_SHARD, context);
  const finished = ids.filter((id) => !unsent.has(id));
  const { expiring, examined } = await examineRows(finished, now, context);
  const total = (finished.length * limits.shardCount) / shards.length;
  const exact = shards.length === limits.shardCount && examined === finished.length;
  return {
    count: exact || expiring === 0 ? expiring : scaleSample(expiring / examined, total),
    capped: capped && expiring > 0,
    exact,
    cacheMilliseconds: Math.max(SHORTEST_CACHE_MILLISECONDS, examined * CACHE_MILLISECONDS_PER_ROW),
  };
}

/** Rounding must not lift the estimate above the total. */
function scaleSample(share: number, total: number): number {
  const estimate = roundEstimate(share * total);
  return estimate > total ? roundEstimateDown(total) : estimate;
}

/** Reads the ids of all shards. Ids are spread evenly, so with many events one shard is enough. */
async function readWindow(window: Period, context: OperationsContext) {
  const firstShard = allShards().slice(0, 1);
  const first = await readShards(window, firstShard, MOST_KEYS, context);
  if (first.ids.length > FEW_KEYS_PER_SHARD) return { ...first, shards: firstShard };
  const others = await readShards(window, allShards().slice(1), MOST_KEYS, context);
  // In the order of recording, so that a sample has its share of each hour. One import at the day's
  // start can have a type that is kept forever.
  const keys = [...first.keys, ...others.keys].toSorted((a, b) => a.time.localeCompare(b.time));
  return { ids: keys.map(({ id }) => id), capped: others.capped, shards: allShards() };
}

/** Reads one sample after another, until it has found more than a few rows that expire. */
async function examineRows(ids: readonly string[], now: number, context: OperationsContext) {
  let expiring = 0;
  let examined = 0;
  for (const sample of splitIntoSamples(ids, FEW_EVENTS)) {
    if (expiring > FEW_EVENTS || examined >= MOST_ROWS) break;
    const rows = await readRows(sample, context, ["event_id", "ttl"]);
    expiring += [...rows.values()].filter((row) => expiresWithin(row, "day", now)).length;
    examined += sample.length;
  }
  return { expiring, examined };
}
