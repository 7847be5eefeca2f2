// Searches the stored content of inbox rows for a value, and plans its erasure.
import { eraseContent } from "@todoke/core/inbox/changes";
import { type InboxRow, readRow } from "@todoke/core/inbox/row";
import { flagNoNotification } from "@todoke/core/telemetry/no-notification";
import pMap from "p-map";
import * as c from "../contract.ts";
import {
  decodeShardProgress,
  encodeShardProgress,
  readKeys,
  readRows,
  readStoredRow,
  type ShardPosition,
} from "../events/events.ts";
import type { Find } from "./find.ts";
import type { PlanErasure, SearchStep } from "./place.ts";

const ROWS_PER_SHARD = 100;
const COLUMNS = [
  ...["event_id", "status", "recorded_at", "erased_at"],
  ...["notification", "wrote", "timers", "last_error", "source"],
];

export const searchEventContent: SearchStep = async (find, cursor, context) => {
  async function searchShard(position: ShardPosition) {
    const page = { Limit: ROWS_PER_SHARD };
    const { ids, rest } = await readKeys({}, position, page, context.clock(), context);
    const rows = await readRows(ids, context, COLUMNS);
    return { rest, hits: [...rows.values()].flatMap((row) => findHit(row, find)) };
  }
  // Four at a time bounds the memory: 100 rows can hold 25 MB of notifications.
  const steps = await pMap(decodeShardProgress(cursor).shards, searchShard, { concurrency: 4 });
  return {
    items: steps.flatMap(({ hits }) => hits),
    next_cursor: encodeShardProgress({ count: 0, shards: steps.flatMap(({ rest }) => rest) }),
  };
};

function findHit(row: InboxRow, find: Find): c.ContentHit | [] {
  const { event_id, notification, wrote, timers = [], last_error, source } = row;
  const excerpt = find(
    ...[notification?.body, notification?.subject, last_error, source.group_id, source.caused_by],
    ...Object.entries(notification?.attributes ?? {}).flat(),
    ...wrote.flatMap(({ key }) => Object.values(key).map(String)),
    ...timers.map((timer) => timer.event_id),
    event_id,
  );
  if (excerpt === undefined) return [];
  const state = row.status === "sent" ? "finished" : "unfinished";
  return {
    kind: "event",
    id: event_id,
    event_id,
    at: row.recorded_at,
    excerpt,
    state: row.erased_at ? "erased" : state,
    in_event_id: find(event_id) !== undefined,
  };
}

/** Removes the content from an inbox row. A pending row needs `force`, and is then never published. */
export const planEventErasure: PlanErasure = async ({ item, entry }, context) => {
  const stored = c.EventId.safeParse(item.id).success
    ? await readStoredRow(item.id, context)
    : undefined;
  if (stored === undefined) return "not_found";
  const { event_id, status, erased_at, attempts, parked_at } = readRow(stored);
  if (erased_at !== undefined) return "already_erased";
  const isPending = status === "pending";
  if (isPending && !item.force) return "unfinished";

  const erase = eraseContent(context.tables, stored, entry.at);
  // An erased pending row becomes an event without a notification. This flag in Ops tells the API
  // that such events exist.
  const flag = flagNoNotification(context.tables);
  return isPending
    ? {
        entry: { ...entry, event_id, before: { status, attempts, parked_at } },
        effects: [erase, flag],
      }
    : { entry: { ...entry, event_id }, effects: [erase] };
};
