// Counts the inbox rows that expire in the next day. Only a row itself has its TTL, so this reads
// the rows that are old enough to expire. If many of them do, it scales a sample up.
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
/** Ends the search for a few expiring events among many that are kept forever. */
const MOST_ROWS = 1_300;
/** With up to 1,200 old events, a shard almost never has more keys. */
const FEW_KEYS_PER_SHARD = 100;
// A figure is cached for longer the more it has read, which is about one read unit a second.
const SHORTEST_CACHE_MILLISECONDS = 300_000;
const CACHE_MILLISECONDS_PER_ROW = 1_000;
const CACHE_MILLISECONDS_PER_KEY = 15;

interface Counted extends c.Count {
  readonly exact: boolean;
  /** Undefined if counting was so cheap that each request repeats it. */
  readonly cacheMilliseconds?: number;
}

export async function readExpiry(cache: Cache, context: OperationsContext): Promise<c.EventExpiry> {
  const counted = await cache(
    "expiring",
    () => countExpiring(context),
    ({ cacheMilliseconds = 0 }) => cacheMilliseconds,
  );
  const { count, capped, exact } = counted.cacheMilliseconds
    ? limitToFinished(counted, await countInbox(cache, context))
    : counted;
  return { retention_days: getRetentionDays(context), next_day: { count, capped }, exact };
}

/**
 * Only finished events expire, so the figure must not exceed those of the summary. Rows may have
 * been deleted since it was cached, or the summary's estimate may be lower.
 */
function limitToFinished(counted: Counted, inbox: c.InboxCounts): Counted {
  // A capped summary has seen only the newest events, and an estimate cannot correct an exact count.
  if (inbox.recorded.capped || (counted.exact && !inbox.exact)) return counted;
  const finished = (inbox.sent?.count ?? 0) + (inbox.no_notification?.count ?? 0);
  if (counted.count <= finished) return counted;
  return { count: roundEstimateDown(finished), capped: false, exact: false };
}

async function countExpiring(context: OperationsContext): Promise<Counted> {
  const now = context.clock();
  const { ids, capped, isEveryOldEvent } = await readCandidates(now, context);
  if (isEveryOldEvent && ids.length <= FEW_EVENTS) {
    const { expiring } = await examineRows(ids, now, context);
    return { count: expiring, capped: false, exact: true };
  }
  // After a long outage, most of them can be stopped events, which have no TTL.
  const unsent = await readUnsent(allShards(), context);
  const finished = ids.filter((id) => !unsent.has(id));
  const { expiring, examined } = await examineRows(finished, now, context);
  const exact = !capped && examined === finished.length;
  return {
    count: exact || expiring === 0 ? expiring : scaleSample(expiring / examined, finished.length),
    capped: capped && expiring > 0,
    exact,
    cacheMilliseconds: Math.max(
      SHORTEST_CACHE_MILLISECONDS,
      examined * CACHE_MILLISECONDS_PER_ROW,
      Math.max(ids.length, unsent.size) * CACHE_MILLISECONDS_PER_KEY,
    ),
  };
}

/** Rounding must not lift the estimate above the total. */
function scaleSample(share: number, total: number): number {
  const estimate = roundEstimate(share * total);
  return estimate > total ? roundEstimateDown(total) : estimate;
}

/**
 * Reads the ids of the events that are old enough to expire. An event from before the window also
 * expires if it was sent days late, so those are included if they are few. They can be many,
 * because some types are kept forever.
 */
async function readCandidates(now: number, context: OperationsContext) {
  const window = computeExpiryWindow("day", now, context);
  const old = await readShards({ to: window.to }, allShards(), FEW_KEYS_PER_SHARD, context);
  const { keys, capped } = old.capped
    ? await readShards(window, allShards(), MOST_KEYS, context)
    : old;
  // In the order of recording, so that a sample has its share of each hour. One import at the day's
  // start can have a type that is kept forever.
  const ids = keys.toSorted((a, b) => (a.time < b.time ? -1 : 1)).map(({ id }) => id);
  return { ids, capped, isEveryOldEvent: !old.capped };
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
