// Searches the waiting timers for a value, and plans the erasure of one.
import { pickTable } from "@todoke/core/dynamodb/handle";
import { eraseTimer } from "@todoke/core/inbox/changes";
import { findItems } from "@todoke/core/inbox/reads";
import { readTimer } from "@todoke/core/inbox/timer";
import { readCausedBy } from "@todoke/core/messages/caused-by";
import { isStorableTimerKey, readTimerPage } from "../base/timer-pages.ts";
import type * as c from "../contract.ts";
import type { PlanErasure, SearchStep } from "./place.ts";

const TIMERS_PER_STEP = 400;

export const searchTimers: SearchStep = async (find, cursor, context) => {
  const page = await readTimerPage({}, { limit: TIMERS_PER_STEP, cursor }, context);
  const items = page.timers.flatMap(
    ({ key, eventId, dueAt, body, causedBy }): c.ContentHit | [] => {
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
    },
  );
  return { items, next_cursor: page.cursor };
};

/** An erased timer is never sent, so this needs `force`. Its audit row names the setting event. */
export const planTimerErasure: PlanErasure = async ({ item, entry }, context) => {
  if (!isStorableTimerKey(item.id)) return "not_found";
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
