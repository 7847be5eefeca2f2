// The timers that an event has set, and the list of all that wait.
import { behindSeconds, limits } from "@todoke/core/base/limits";
import { pickTable } from "@todoke/core/dynamodb/handle";
import { queryIndex } from "@todoke/core/inbox/indexes";
import { findItems } from "@todoke/core/inbox/reads";
import type { InboxRow } from "@todoke/core/inbox/row";
import { readTimer, TIMER_PARTITIONS, timerKey, type WaitingTimer } from "@todoke/core/inbox/timer";
import { readCausedBy } from "@todoke/core/messages/caused-by";
import { countResponseBytes } from "../base/answer-size.ts";
import type { OperationsContext } from "../base/context.ts";
import type { PageRequest } from "../base/cursor.ts";
import { readTimerPage, type TimerFilter } from "../base/timer-pages.ts";
import type * as c from "../contract.ts";

const LATE_MILLISECONDS = behindSeconds(limits.sweepIntervalSeconds) * 1_000;

function toTimer(timer: WaitingTimer, now: number): c.Timer {
  const { eventId, eventType, dueAt, setAt, causedBy, body } = timer;
  return {
    event_id: eventId,
    event_type: eventType,
    due_at: dueAt,
    set_at: setAt,
    state: now - Date.parse(setAt ?? dueAt) > LATE_MILLISECONDS ? "late" : "scheduled",
    set_by: readCausedBy(causedBy)?.event_id,
    body,
  };
}

const withoutBodies = (timers: readonly c.Timer[]): c.Timer[] =>
  timers.map(({ body: _, ...timer }) => timer);

/** An event can set 99 timers of 32 KiB, and its business rows need the rest of Lambda's 6 MB. */
const BODIES_BYTES = 500_000;

const withBodiesThatFit = (timers: c.Timer[]): c.Timer[] =>
  countResponseBytes(timers) <= BODIES_BYTES ? timers : withoutBodies(timers);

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
    const waiting = readTimer(item);
    return waiting ? toTimer(waiting, context.clock()) : { ...timer, set_by, state: "erased" };
  });
  return withBodiesThatFit(timers.toSorted((a, b) => a.due_at.localeCompare(b.due_at)));
}

/** One page of the waiting timers, earliest first, without their messages. */
export async function findWaitingTimers(
  filter: TimerFilter,
  page: PageRequest,
  context: OperationsContext,
): Promise<c.TimerHits> {
  const { timers, cursor } = await readTimerPage(filter, page, context);
  const items = timers.map((timer) => toTimer(timer, context.clock()));
  return { items: withoutBodies(items), next_cursor: cursor };
}

/** As {@link findWaitingTimers}. The timers of one id also have their messages. */
export async function listTimers(
  { event_id, id_prefix, type, ...page }: c.TimerQuery,
  context: OperationsContext,
): Promise<c.NextTimers> {
  const prefix = event_id ?? id_prefix;
  const filter: TimerFilter = {
    idTerms: prefix === undefined ? undefined : [prefix],
    hasId: event_id === undefined ? undefined : (id) => id === event_id,
    type,
  };
  const [{ timers, cursor }, total] = await Promise.all([
    readTimerPage(filter, page, context),
    countTimers(context),
  ]);
  const items = timers.map((timer) => toTimer(timer, context.clock()));
  return {
    items: event_id === undefined ? withoutBodies(items) : withBodiesThatFit(items),
    next_cursor: cursor,
    total,
  };
}

/** An exact count would read all keys. */
const COUNTED_PER_PARTITION = 250;

async function countTimers(context: OperationsContext): Promise<c.Count> {
  const pages = await Promise.all(
    TIMER_PARTITIONS.map((partition) =>
      queryIndex(
        context,
        { index: "pending", partition, due: {} },
        { limit: COUNTED_PER_PARTITION, isCount: true },
      ),
    ),
  );
  return {
    count: pages.reduce((sum, { count }) => sum + count, 0),
    capped: pages.some(({ lastKey }) => lastKey !== undefined),
  };
}
