// Which events a job works on.
import type { InboxRow } from "@todoke/core/inbox/row";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { listRows, matchesEventFilter, readRows } from "../events/events.ts";
import { readTimeline, sortInRecordedOrder } from "../events/timeline.ts";
import { chooseEarlierTime, PAGE_SIZE, type Page, type Selection } from "./selection.ts";

export interface EventPage extends Page<InboxRow> {
  /** Also those without a row. */
  readonly ids: readonly string[];
}

const KEYS_PER_SHARD = 25;
const COLUMNS = [
  ...["event_id", "event_type", "status", "recorded_at", "due_at", "sent_at", "parked_at"],
  ...["source", "no_notification", "erased_at"],
];

/**
 * The events in the order of their ids or of the dashboard's list, whose indexes find the events of
 * a state fastest.
 *
 * @param at the time as of which a filter applies
 */
export function selectEvents(
  events: c.ReplayEvents,
  at: string,
  context: OperationsContext,
): Selection<EventPage> {
  const { event_ids, event_types: _, ...conditions } = events;
  if (event_ids) return selectByIds([...new Set(event_ids)], context);
  const filter = { ...conditions, to: chooseEarlierTime(at, events.to) };
  return async (cursor) => {
    // DynamoDB refuses a range that ends before it begins.
    if ((filter.from ?? "") > filter.to) return { ids: [], rows: [], missing: 0, next: undefined };
    const page = await listRows(filter, { limit: PAGE_SIZE, cursor }, Date.parse(at), context);
    const rows = page.rows.filter((row) => isSelected(row, events, at));
    return { ids: rows.map((row) => row.event_id), rows, missing: 0, next: page.next_cursor };
  };
}

const selectByIds =
  (allIds: readonly string[], context: OperationsContext): Selection<EventPage> =>
  async (cursor) => {
    const end = Number(cursor ?? 0) + PAGE_SIZE;
    const ids = allIds.slice(end - PAGE_SIZE, end);
    const rows = [...(await readRows(ids, context, COLUMNS)).values()];
    const next = end < allIds.length ? String(end) : undefined;
    return { ids, rows, missing: ids.length - rows.length, next };
  };

/** The same events, in the order of their recording. An id without a row is left out. */
export async function selectEventsInOrder(
  events: c.ReplayEvents,
  at: string,
  context: OperationsContext,
): Promise<Selection<Page<InboxRow>>> {
  if (events.event_ids) {
    // All rows are read first, because only they have the order.
    const all = await readRows(new Set(events.event_ids), context, COLUMNS);
    const ordered = sortInRecordedOrder(all.values());
    return async (from = "") => {
      const rest = ordered.filter(({ position }) => position >= from);
      const rows = rest.slice(0, PAGE_SIZE).map(({ row }) => row);
      return { rows, missing: 0, next: rest[PAGE_SIZE]?.position };
    };
  }
  const to = chooseEarlierTime(at, events.to);
  return async (from = events.from) => {
    const { ids, next } = await readTimeline({ from, to }, KEYS_PER_SHARD, context);
    const ordered = sortInRecordedOrder((await readRows(ids, context, COLUMNS)).values());
    const rows = ordered.map(({ row }) => row).filter((row) => isSelected(row, events, at));
    return { rows, missing: 0, next };
  };
}

function isSelected(row: InboxRow, events: c.ReplayEvents, at: string): boolean {
  const { state, event_type, event_types } = events;
  const { sent_at = "", parked_at = "" } = row;
  // An operator confirms the count of the events in a state. One that was sent or stopped later has
  // reached its state too late to be in that count.
  const wasCounted = !state || (sent_at <= at && parked_at <= at);
  return (
    wasCounted &&
    matchesEventFilter(row, { state, event_type }, Date.parse(at)) &&
    (event_types?.includes(row.event_type ?? "") ?? true)
  );
}
