// Searches the waiting timers for a value, and plans the erasure of one.
import { limits } from "@todoke/core/base/limits";
import { pickTable } from "@todoke/core/dynamodb/handle";
import { eraseTimer } from "@todoke/core/inbox/changes";
import { queryIndex, toStartKey } from "@todoke/core/inbox/indexes";
import { findItems, findTimers } from "@todoke/core/inbox/reads";
import { isTimerKey, readTimer, TIMER_PARTITIONS } from "@todoke/core/inbox/timer";
import { readCausedBy } from "@todoke/core/messages/caused-by";
import * as z from "zod";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import type * as c from "../contract.ts";
import type { PlanErasure, SearchStep } from "./place.ts";

const isStorableKey = (key: string): boolean =>
  isTimerKey(key) && Buffer.byteLength(key) <= limits.partitionKeyBytes;

/** The partitions that have more timers, each with the last one that was searched. */
const Positions = z
  .array(
    z.object({
      partition: z.enum(TIMER_PARTITIONS),
      last: z.object({ id: z.string().refine(isStorableKey), time: z.iso.datetime() }).optional(),
    }),
  )
  .max(TIMER_PARTITIONS.length);
type Position = z.infer<typeof Positions>[number];

export const searchTimers: SearchStep = async (find, cursor, context) => {
  async function searchPartition({ partition, last }: Position) {
    const range = { index: "pending", partition, due: {} } as const;
    const startKey = last && toStartKey(range, last);
    const page = await queryIndex(context, range, { startKey, limit: limits.batchGetKeys });
    const timers = await findTimers(
      context,
      page.entries.map(({ id }) => id),
    );
    const hits = timers.flatMap(({ key, eventId, dueAt, body, causedBy }): c.ContentHit | [] => {
      const excerpt = find(body, eventId, readCausedBy(causedBy)?.event_id);
      if (excerpt === undefined) return [];
      return {
        kind: "timer",
        id: key,
        event_id: eventId,
        at: dueAt,
        excerpt,
        state: "unfinished",
        in_event_id: find(eventId) !== undefined,
      };
    });
    return { hits, rest: page.last ? [{ partition, last: page.last }] : [] };
  }
  const positions =
    decodeCursor(cursor, Positions) ?? TIMER_PARTITIONS.map((partition) => ({ partition }));
  const steps = await Promise.all(positions.map(searchPartition));
  const rest = steps.flatMap((step) => step.rest);
  return {
    items: steps.flatMap(({ hits }) => hits),
    next_cursor: rest.length > 0 ? encodeCursor(rest) : undefined,
  };
};

/** An erased timer is never sent, so this needs `force`. Its audit row names the setting event. */
export const planTimerErasure: PlanErasure = async ({ item, entry }, context) => {
  if (!isStorableKey(item.id)) return "not_found";
  const stored = (await findItems(pickTable(context, "ProcessedEvents"), [item.id])).get(item.id);
  if (stored === undefined) return "not_found";
  const timer = readTimer(stored);
  if (timer === undefined) return "already_erased";
  if (!item.force) return "unfinished";
  const event_id = readCausedBy(timer.causedBy)?.event_id;
  return {
    entry: { ...entry, ...(event_id !== undefined && { event_id }) },
    effects: [eraseTimer(context.tables, timer.key, entry.at)],
  };
};
