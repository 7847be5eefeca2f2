// Counts how many inbox rows there are, and how many of them are finished: sent, or without a
// notification. The consumer's counters cannot say that: they have no expiry, and a process keeps
// its last counts until its next batch.
import { HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { readFewRecorded } from "@todoke/core/inbox/few-recorded";
import type { IndexEntry } from "@todoke/core/inbox/indexes";
import { allShards } from "@todoke/core/inbox/row";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { mayLackNotifications } from "@todoke/core/telemetry/no-notification";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readRows } from "./events.ts";
import { roundEstimate, sampleEvenly } from "./sample.ts";
import { MOST_KEYS, readShards, readUnsent } from "./shard-keys.ts";

/** Up to this many events are counted exactly. */
const FEW_EVENTS = 1_300;
/**
 * The most keys to read from each shard, if one scan has not returned them all. With up to 1,200
 * events, a shard almost never has more.
 */
const FEW_KEYS_PER_SHARD = 100;
const SAMPLE_ROWS = 100;
/** An estimate is used this long per event, because a larger one reads more keys. */
const MILLISECONDS_PER_EVENT = 30;
const LONGEST_CACHE_MILLISECONDS = 300_000;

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
  const unsent = await readUnsent(allShards(), context);
  const unsentByState = Object.groupBy(unsent.values(), (state) => state);
  const finished = ids.filter((id) => !unsent.has(id));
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
    // An unsent event may have been recorded after the timeline was read.
    recorded: { count: finished.length + unsent.size, capped: false },
    unsent: {
      on_time: unsentByState.on_time?.length ?? 0,
      stale: unsentByState.stale?.length ?? 0,
      parked: unsentByState.parked?.length ?? 0,
    },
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
  const scanned = await readFewRecorded(context, FEW_EVENTS);
  if (scanned) return scanned;
  const { keys, capped } = await readShards({}, allShards(), FEW_KEYS_PER_SHARD, context);
  return capped ? "many" : keys;
}

/** Ids are spread evenly, so one shard stands for all. */
async function estimate(context: OperationsContext): Promise<c.InboxCounts> {
  const shards = allShards().slice(0, 1);
  const { ids, capped } = await readShards({}, shards, MOST_KEYS, context);
  const unsent = await readUnsent(shards, context);
  const finished = ids.filter((id) => !unsent.has(id));
  const mayLackSome = await mayLackNotifications(context);
  const sample = mayLackSome ? sampleEvenly(finished, SAMPLE_ROWS) : [];
  const withoutNotificationInSample = await countWithoutNotification(sample, context);
  const withoutNotification =
    withoutNotificationInSample && (finished.length * withoutNotificationInSample) / sample.length;
  const scale = (inShard: number): c.Count => ({
    count: roundEstimate(inShard * limits.shardCount),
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

async function countWithoutNotification(
  ids: readonly string[],
  context: OperationsContext,
): Promise<number> {
  const rows = await readRows(ids, context, ["event_id", "no_notification"]);
  return [...rows.values()].filter((row) => row.no_notification).length;
}
