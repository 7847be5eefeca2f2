// The timers that an event has set, and those that are due next.
import { behindSeconds, limits } from "@todoke/core/base/limits";
import { pickTable } from "@todoke/core/dynamodb/handle";
import { queryIndex } from "@todoke/core/inbox/indexes";
import { findItems, findTimers } from "@todoke/core/inbox/reads";
import type { InboxRow } from "@todoke/core/inbox/row";
import { readTimer, TIMER_PARTITIONS, timerKey } from "@todoke/core/inbox/timer";
import { readCausedBy } from "@todoke/core/messages/caused-by";
import { countResponseBytes } from "../base/answer-size.ts";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

const LATE_MILLISECONDS = behindSeconds(limits.sweepIntervalSeconds) * 1_000;

const judgeWaiting = (dueAt: string, now: number): c.Timer["state"] =>
  now - Date.parse(dueAt) > LATE_MILLISECONDS ? "late" : "scheduled";

const byDueTime = (a: c.Timer, b: c.Timer): number => a.due_at.localeCompare(b.due_at);

/** An event can set 99 timers of 32 KiB, and its business rows need the rest of Lambda's 6 MB. */
const BODIES_BYTES = 500_000;

/** @returns earliest first, or undefined if the event has set none */
export async function readTimersOfEvent(
  { event_id: set_by, timers: listed }: InboxRow,
  context: OperationsContext,
): Promise<c.Timer[] | undefined> {
  if (listed === undefined) return undefined;
  const keys = listed.map(({ event_id }) => timerKey(event_id, set_by));
  const items = await findItems(pickTable(context, "ProcessedEvents"), keys);
  const timers = listed.map((timer): c.Timer => {
    const item = items.get(timerKey(timer.event_id, set_by));
    // The sweeper deletes a timer only after SQS has accepted its event.
    if (item === undefined) return { ...timer, set_by, state: "fired" };
    const body = readTimer(item)?.body;
    if (body === undefined) return { ...timer, set_by, state: "erased" };
    return { ...timer, set_by, state: judgeWaiting(timer.due_at, context.clock()), body };
  });
  const fits = countResponseBytes(timers) <= BODIES_BYTES;
  return (fits ? timers : timers.map(({ body: _, ...timer }) => timer)).toSorted(byDueTime);
}

/** An exact count would read all keys. */
const COUNTED_PER_PARTITION = 250;
const NEXT_TIMERS = 10;

export async function readNextTimers(context: OperationsContext): Promise<c.NextTimers> {
  const pages = await Promise.all(
    TIMER_PARTITIONS.map((partition) =>
      queryIndex(
        context,
        { index: "pending", partition, due: {} },
        { limit: COUNTED_PER_PARTITION },
      ),
    ),
  );
  const entries = pages.flatMap((page) => page.entries);
  const nextKeys = entries
    .toSorted((a, b) => (a.time + a.id < b.time + b.id ? -1 : 1))
    .slice(0, NEXT_TIMERS)
    .map(({ id }) => id);
  const timers = await findTimers(context, nextKeys, { isConsistent: false });
  return {
    items: timers.map(({ eventId, eventType, dueAt, causedBy }) => ({
      event_id: eventId,
      event_type: eventType,
      due_at: dueAt,
      state: judgeWaiting(dueAt, context.clock()),
      set_by: readCausedBy(causedBy)?.event_id,
    })),
    total: { count: entries.length, capped: pages.some(({ lastKey }) => lastKey !== undefined) },
  };
}
