// Counts how many inbox rows there are, and how many of them are finished: sent, or without a
// notification. The consumer's counters cannot say that: they have no expiry, and a process keeps
// its last counts until its next batch.
import { limits } from "@todoke/core/base/limits";
import { readFewRecorded } from "@todoke/core/inbox/few-recorded";
import { readFewUnsent } from "@todoke/core/inbox/few-unsent";
import type { IndexEntry } from "@todoke/core/inbox/indexes";
import { allShards } from "@todoke/core/inbox/row";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { mayLackNotifications } from "@todoke/core/telemetry/no-notification";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { toInboxClient } from "../base/items.ts";
import type * as c from "../contract.ts";
import { readKeys, readRows } from "./events.ts";
import { sampleEvenly } from "./sample.ts";

/** Up to this many events are counted exactly. */
const FEW_EVENTS = 1_300;
/**
 * The most keys to read from each shard, if one scan has not returned them all. With up to 1,200
 * events, a shard almost never has more.
 */
const FEW_KEYS_PER_SHARD = 100;
/** The most keys that an estimate reads, all of one shard. They stand for 80,000 events. */
const MOST_KEYS = 5_000;
/** So many unsent events are read with one call. More take two queries for each shard. */
const FEW_UNSENT = 200;
const SAMPLE_ROWS = 100;
/** An estimate is used this long per event, because a larger one reads more keys. */
const MILLISECONDS_PER_EVENT = 30;
const LONGEST_CACHE_MILLISECONDS = 300_000;
const HOUR_MILLISECONDS = 3_600_000;

/** Counts a small inbox exactly, at each call. A large one is estimated. */
export function countInbox(cache: Cache, context: OperationsContext): Promise<c.InboxCounts> {
  return cache(
    "inbox counts",
    async () => (await countFew(cache, context)) ?? estimate(context),
    ({ exact, recorded }) =>
      exact ? 0 : Math.min(recorded.count * MILLISECONDS_PER_EVENT, LONGEST_CACHE_MILLISECONDS),
  );
}

/** @returns undefined if there are too many events */
async function countFew(
  cache: Cache,
  context: OperationsContext,
): Promise<c.InboxCounts | undefined> {
  const keys = await readAllKeys(context);
  if (keys === "many") return undefined;
  const ids = keys.map(({ id }) => id);
  const finished = await excludeUnsent(ids, allShards(), context);
  // Only a row itself says whether it has a notification, and each row costs a read unit. So the
  // count is cached while the keys and the finished rows are the same. A row loses its notification
  // only if it is erased while unsent, and then there is one more finished row.
  const withoutNotification = (await mayLackNotifications(context))
    ? await cache(
        `without notification ${sha256Hex(JSON.stringify([keys, finished]))}`,
        () => countWithoutNotification(ids, context),
        () => HOUR_MILLISECONDS,
      )
    : 0;
  return {
    exact: true,
    recorded: { count: ids.length, capped: false },
    sent: { count: finished.length - withoutNotification, capped: false },
    no_notification: { count: withoutNotification, capped: false },
  };
}

/**
 * Tries one scan, and else queries each shard.
 *
 * @returns `many` if there are too many to count exactly
 */
async function readAllKeys(context: OperationsContext): Promise<readonly IndexEntry[] | "many"> {
  const scanned = await readFewRecorded(toInboxClient(context), FEW_EVENTS);
  if (scanned) return scanned;
  const { keys, capped } = await readShards({}, allShards(), FEW_KEYS_PER_SHARD, context);
  return capped ? "many" : keys;
}

/** Ids are spread evenly, so one shard stands for all. */
async function estimate(context: OperationsContext): Promise<c.InboxCounts> {
  const shards = allShards().slice(0, 1);
  const { ids, capped } = await readShards({}, shards, MOST_KEYS, context);
  const finished = await excludeUnsent(ids, shards, context);
  const mayLackSome = await mayLackNotifications(context);
  const sample = mayLackSome ? sampleEvenly(finished, SAMPLE_ROWS) : [];
  const withoutNotificationInSample = await countWithoutNotification(sample, context);
  const withoutNotification =
    withoutNotificationInSample && (finished.length * withoutNotificationInSample) / sample.length;
  // Further digits would suggest a precision that an estimate does not have.
  const scale = (inShard: number): c.Count => ({
    count: Number((inShard * limits.shardCount).toPrecision(2)),
    capped,
  });
  // The other shards may have a few, so 0 would be a guess.
  const scaleIfSeen = (inShard: number) => (inShard > 0 ? scale(inShard) : undefined);
  return {
    exact: false,
    recorded: scale(ids.length),
    sent: scaleIfSeen(finished.length - withoutNotification),
    no_notification: mayLackSome ? scaleIfSeen(withoutNotification) : { count: 0, capped: false },
  };
}

async function readShards(
  filter: c.EventFilter,
  shards: readonly string[],
  Limit: number,
  context: OperationsContext,
) {
  const pages = await Promise.all(
    shards.map((shard) => readKeys(filter, { shard }, { Limit }, context.clock(), context)),
  );
  return {
    keys: pages.flatMap((page) => page.keys),
    ids: pages.flatMap((page) => page.ids),
    capped: pages.some(({ rest }) => rest.length > 0),
  };
}

/** @param shards those that the ids are in */
async function excludeUnsent(
  ids: readonly string[],
  shards: readonly string[],
  context: OperationsContext,
): Promise<string[]> {
  const few = await readFewUnsent(toInboxClient(context), FEW_UNSENT);
  const read = async (state: "pending" | "parked") =>
    few?.[state] ?? (await readShards({ state }, shards, MOST_KEYS, context)).keys;
  const keys = await Promise.all([read("pending"), read("parked")]);
  const unsent = new Set(keys.flat().map(({ id }) => id));
  return ids.filter((id) => !unsent.has(id));
}

async function countWithoutNotification(
  ids: readonly string[],
  context: OperationsContext,
): Promise<number> {
  const rows = await readRows(ids, context, ["event_id", "no_notification"]);
  return [...rows.values()].filter((row) => row.no_notification).length;
}
