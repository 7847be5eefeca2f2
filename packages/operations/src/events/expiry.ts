// Estimates how many inbox rows expire in the next day. No index has the TTL, but nearly every
// event is sent as it is recorded, so its TTL follows from its place in the timeline.
//
// So this counts the events of the day whose retention ends next, reads the TTLs of a sample of
// them, and scales the result up.
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { allShards } from "@todoke/core/inbox/row";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readKeys, readRows } from "./events.ts";
import { sampleEvenly } from "./sample.ts";

const DAY_MILLISECONDS = 86_400_000;
/** Only a row says whether it is pending, is kept forever or was sent again. */
const SAMPLE_ROWS = 100;
/** How many keys are first read of each shard. With up to 100 events, a shard almost never has more. */
const FIRST_KEYS_PER_SHARD = 20;
/**
 * If shards have more keys, one of them is read further, up to this many keys. With 16 shards, they
 * stand for 80,000 events.
 */
const MAX_KEYS_OF_ONE_SHARD = 5_000;
/** A sample costs about 100 read units. */
const CACHE_MILLISECONDS = 300_000;

export async function readExpiry(cache: Cache, context: OperationsContext): Promise<c.EventExpiry> {
  const retention_days = context.retentionDays ?? limits.defaultRetentionDays;
  const { count, capped, isSample } = await cache(
    "expiring",
    () => estimate(retention_days, context),
    // `isWhole`: there were so few rows that all were read. Such a result is not cached.
    ({ isWhole }) => (isWhole ? 0 : CACHE_MILLISECONDS),
  );
  return { retention_days, next_day: { count, capped }, exact: !isSample };
}

async function estimate(retentionDays: number, context: OperationsContext) {
  const now = context.clock();
  const start = now - retentionDays * DAY_MILLISECONDS;
  const to = isoTime(start + DAY_MILLISECONDS);
  // A row from before that day also expires in the next day if it was sent late. So all older rows
  // are checked if they are few. They can be many, because some types are kept forever.
  const allUntilEndOfDay = await readPeriod({ to }, context);
  const isWhole = allUntilEndOfDay.total <= SAMPLE_ROWS;
  const { ids, total, capped } = isWhole
    ? allUntilEndOfDay
    : await readPeriod({ from: isoTime(start), to }, context);
  // The sample is from the whole day, because one import at the day's start can have a type that is
  // kept forever.
  const sample = sampleEvenly(ids, SAMPLE_ROWS);
  const rows = await readRows(sample, context, ["event_id", "ttl"]);
  const { length } = [...rows.values()].filter(
    ({ ttl = 0 }) => ttl * 1_000 > now && ttl * 1_000 <= now + DAY_MILLISECONDS,
  );
  return {
    count: length && Math.round((total * length) / sample.length),
    capped: capped && length > 0,
    isSample: sample.length < total,
    isWhole,
  };
}

/**
 * Reads the ids of a period's events. Ids are spread evenly, so with many events one shard stands
 * for all.
 */
async function readPeriod(period: c.EventFilter, context: OperationsContext) {
  const read = (shard: string, Limit: number) =>
    readKeys(period, { shard }, { Limit }, context.clock(), context);
  const pages = await Promise.all(allShards().map((shard) => read(shard, FIRST_KEYS_PER_SHARD)));
  const ids = pages.flatMap((page) => page.ids);
  const longShards = pages.flatMap(({ rest }) => rest);
  if (longShards[0] === undefined) return { ids, total: ids.length, capped: false };
  const longShardPage = await read(longShards[0].shard, MAX_KEYS_OF_ONE_SHARD);
  const total = ids.length + longShards.length * (longShardPage.ids.length - FIRST_KEYS_PER_SHARD);
  return { ids: longShardPage.ids, total, capped: longShardPage.rest.length > 0 };
}
