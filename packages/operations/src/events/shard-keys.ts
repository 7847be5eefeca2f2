// Reads the first keys of several shards of the inbox's indexes, for counts that need no rows.
import { isoTime } from "@todoke/core/base/time";
import { readFewUnsent } from "@todoke/core/inbox/few-unsent";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readKeys } from "./events.ts";

/** The most keys that a count reads of one shard. With 16 shards, that is 80,000 events. */
export const MOST_KEYS = 5_000;
/** So many unsent events are read with one call. More take two queries for each shard. */
const FEW_UNSENT = 200;

/** @returns `capped` if a shard has more than `keysPerShard` keys */
export async function readShards(
  filter: c.EventFilter,
  shards: readonly string[],
  keysPerShard: number,
  context: OperationsContext,
) {
  const options = { Limit: keysPerShard };
  const pages = await Promise.all(
    shards.map((shard) => readKeys(filter, { shard }, options, context.clock(), context)),
  );
  return {
    keys: pages.flatMap((page) => page.keys),
    ids: pages.flatMap((page) => page.ids),
    capped: pages.some(({ rest }) => rest.length > 0),
  };
}

type UnsentState = keyof NonNullable<c.InboxCounts["unsent"]>;

/** @returns the state of each unsent event by its id. Events of other shards can be among them. */
export async function readUnsent(
  shards: readonly string[],
  context: OperationsContext,
): Promise<ReadonlyMap<string, UnsentState>> {
  const few = await readFewUnsent(context, FEW_UNSENT);
  const read = async (state: "pending" | "parked") =>
    few?.[state] ?? (await readShards({ state }, shards, MOST_KEYS, context)).keys;
  const [pending, parked] = await Promise.all([read("pending"), read("parked")]);
  const now = isoTime(context.clock());
  return new Map<string, UnsentState>([
    ...pending.map(({ id, time }) => [id, time <= now ? "stale" : "on_time"] as const),
    ...parked.map(({ id }) => [id, "parked"] as const),
  ]);
}
