// Counts the inbox rows that expire in the next day. It reads the candidates of the list by expiry,
// and then their rows, because only a row has its TTL. If many expire, it scales a sample up.
import { DAY_MILLISECONDS } from "@todoke/core/base/durations";
import { isoTime } from "@todoke/core/base/time";
import { allShards } from "@todoke/core/inbox/row";
import { readExpiryChange } from "@todoke/core/ops/resends";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readRows } from "./events.ts";
import { expiresWithin, getRetentionDays, readExpiryCandidates } from "./expiry-window.ts";
import { countInbox } from "./inbox-counts.ts";
import { roundEstimate, roundEstimateDown, splitIntoSamples } from "./sample.ts";
import { MOST_KEYS, readUnsent } from "./shard-keys.ts";

/** Up to this many expiring events are counted exactly. */
const FEW_EVENTS = 100;
/** Ends the search for a few expiring events among many that are kept forever. */
const MOST_ROWS = 1_300;
// A figure is cached for longer the more it has read, which is about one read unit a second.
const SHORTEST_CACHE_MILLISECONDS = 300_000;
const CACHE_MILLISECONDS_PER_ROW = 1_000;
const CACHE_MILLISECONDS_PER_KEY = 15;

interface Counted extends c.Count {
  readonly exact: boolean;
  /** Epoch milliseconds. */
  readonly at: number;
  /** Undefined if counting was so cheap that each request repeats it. */
  readonly cacheMilliseconds?: number;
}

/** Reuses a count. After Send again, it counts again if that is cheap, and else calls it an estimate. */
async function readCounted(cache: Cache, context: OperationsContext): Promise<Counted> {
  const read = (name: string) =>
    cache(
      name,
      () => countExpiring(context),
      ({ cacheMilliseconds = 0 }) => cacheMilliseconds,
    );
  // Send again can run in another process, so only the table can say that the figure is outdated.
  const [counted, changedAt] = await Promise.all([read("expiring"), readExpiryChange(context)]);
  const isOutdated = counted.cacheMilliseconds && changedAt && changedAt >= isoTime(counted.at);
  if (!isOutdated) return counted;
  return counted.cacheMilliseconds === SHORTEST_CACHE_MILLISECONDS
    ? read(`expiring ${changedAt}`)
    : { ...counted, exact: false };
}

export async function readExpiry(cache: Cache, context: OperationsContext): Promise<c.EventExpiry> {
  const counted = await readCounted(cache, context);
  const { count, capped, exact } = counted.cacheMilliseconds
    ? limitToFinished(counted, await countInbox(cache, context))
    : counted;
  return {
    retention_days: getRetentionDays(context),
    next_day: { count, capped },
    exact,
    counted_at: counted.cacheMilliseconds ? isoTime(counted.at) : undefined,
  };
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
  return { ...counted, count: roundEstimateDown(finished), capped: false, exact: false };
}

async function countExpiring(context: OperationsContext): Promise<Counted> {
  const now = context.clock();
  const { old, usual, capped } = await readCandidateIds(now, context);
  const ids = [...old, ...usual];
  if (!capped && ids.length <= FEW_EVENTS) {
    const { expiring } = await examineRows(ids, now, context);
    return { count: expiring, capped: false, exact: true, at: now };
  }
  // After a long outage, most of them can be stopped events, which have no TTL.
  const unsent = await readUnsent(allShards(), context);
  const parts = await Promise.all(
    [old, usual].map(async (part) => {
      const finished = part.filter((id) => !unsent.has(id));
      const { expiring, examined } = await examineRows(finished, now, context);
      const estimate = expiring && (expiring * finished.length) / examined;
      return { estimate, examined, total: finished.length };
    }),
  );
  const sum = (name: keyof (typeof parts)[number]) =>
    parts.reduce((total, part) => total + part[name], 0);
  const exact = !capped && sum("examined") === sum("total");
  return {
    count: exact ? sum("estimate") : roundWithin(sum("estimate"), sum("total")),
    capped: capped && sum("estimate") > 0,
    exact,
    at: now,
    cacheMilliseconds: Math.max(
      SHORTEST_CACHE_MILLISECONDS,
      sum("examined") * CACHE_MILLISECONDS_PER_ROW,
      Math.max(ids.length, unsent.size) * CACHE_MILLISECONDS_PER_KEY,
    ),
  };
}

/**
 * Reads the candidates in two parts, which are sampled separately. Until the sweeper has noted the
 * late rows, `old` also has all rows that are kept forever, and would hide a few `usual` ones.
 *
 * Each part is in the order of recording, so that a sample has its share of each hour. One import at
 * the day's start can have a type that is kept forever.
 */
async function readCandidateIds(now: number, context: OperationsContext) {
  const from = isoTime(now - (getRetentionDays(context) + 1) * DAY_MILLISECONDS);
  const query = { within: "day", keysPerShard: MOST_KEYS } as const;
  const all = await readExpiryCandidates(query, now, context);
  const isFullOfOld = all.next !== undefined && all.next.time < from;
  const { keys } = isFullOfOld
    ? await readExpiryCandidates({ ...query, period: { from } }, now, context)
    : all;
  return {
    old: all.keys.flatMap(({ id, time }) => (time < from ? id : [])),
    usual: keys.flatMap(({ id, time }) => (time < from ? [] : id)),
    capped: all.next !== undefined,
  };
}

/** Rounding must not lift the estimate above the total. */
function roundWithin(estimate: number, total: number): number {
  const rounded = roundEstimate(estimate);
  return rounded > total ? roundEstimateDown(total) : rounded;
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
