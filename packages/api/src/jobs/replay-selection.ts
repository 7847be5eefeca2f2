import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { type Period, queryIndex, queryWholeRange, timelineOf } from "@todoke/core/inbox/indexes";
import { allShards, type InboxRow } from "@todoke/core/inbox/row";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { readCursor, writeCursor } from "../base/cursor.ts";
import { inboxOf } from "../base/items.ts";
import { Instant } from "../contract/common.ts";
import type * as c from "../contract.ts";
import { readRows } from "../events/events.ts";
import { reportsNoHandler } from "./replay-handlers.ts";
import { findTarget, type Target } from "./replay-target.ts";
import { STEP_MILLISECONDS } from "./worker.ts";

// Which events a replay sends, and in which order. The count and the job read the same pages.

export interface SelectedEvent {
  readonly eventId: string;
  readonly eventType: string;
  /** Sorts in the order of recording. */
  readonly position: string;
  readonly skip: c.ReplaySkip | undefined;
}

interface Range {
  readonly from?: string | undefined;
  readonly to: string;
}

export interface Selection extends Range {
  readonly event_types?: readonly string[] | undefined;
  /** What the subscriber has handled after this time, in epoch milliseconds, is not skipped. */
  readonly handledBy: number;
}

const KEYS_PER_SHARD = 25;
const COLUMNS = [
  ...["event_id", "event_type", "status", "recorded_at"],
  ...["source", "no_notification", "erased_at"],
];

/** Reads the oldest few hundred events of a selection. `next` is the `from` of the rest. */
export async function readPage(
  selection: Selection,
  target: Target,
  context: OperationsContext,
): Promise<{ readonly events: SelectedEvent[]; readonly next: string | undefined }> {
  const { ids, next } = await readIds(selection, context);
  const rows = [...(await readRows(ids, context, COLUMNS)).values()]
    .map((row) => ({ row, eventId: row.event_id, eventType: row.event_type ?? "" }))
    .filter(({ eventType }) => selection.event_types?.includes(eventType) ?? true);
  const handled = await target.handledBy(selection.handledBy, rows);
  const events = rows.map(({ row, eventId, eventType }): SelectedEvent => {
    const isFiltered = target.types !== undefined && !target.types.includes(eventType);
    // Adding such a type to `types` would not help.
    const isSilent = row.no_notification && row.erased_at === undefined;
    const skip =
      isFiltered && !isSilent ? "filtered" : handled.has(eventId) ? "handled" : obstacleOf(row);
    return { eventId, eventType, position: positionOf(row), skip };
  });
  return { events: events.toSorted((a, b) => (a.position < b.position ? -1 : 1)), next };
}

/** Why a row's notification cannot be replayed. A pending one will reach the subscriber through SNS. */
export function obstacleOf(row: InboxRow): c.ReplaySkip | undefined {
  if (row.erased_at !== undefined) return "erased";
  if (row.no_notification) return "no_notification";
  return row.status === "pending" ? "pending" : undefined;
}

/**
 * The events of one batch share their time, so SQS's sequence number decides among them, and then
 * the place in the message. The id is hashed, because a position must fit into a sort key.
 */
const positionOf = ({ event_id, recorded_at, source }: InboxRow): string =>
  [
    recorded_at,
    (source.sequence ?? "").padStart(40, "0"),
    String(source.position ?? 0).padStart(7, "0"),
    sha256Hex(event_id).slice(0, 16),
  ].join(" ");

/** A page holds whole milliseconds, because the index does not know the order within one. */
async function readIds({ from, to }: Range, context: OperationsContext) {
  if (from !== undefined && from > to) return { ids: [], next: undefined };
  const firsts = await queryShards({ from, to }, KEYS_PER_SHARD, context);
  const [end] = firsts.flatMap(({ last }) => last?.time ?? []).toSorted();
  const readUpToEnd = (shard: string) =>
    queryWholeRange(inboxOf(context), timelineOf(shard, { from, to: end }));
  const shards = end
    ? await Promise.all(allShards().map(readUpToEnd))
    : firsts.map(({ entries }) => entries);
  return { ids: shards.flat().map(({ id }) => id), next: end && isoTime(Date.parse(end) + 1) };
}

/** The oldest keys of each shard of the timeline. */
const queryShards = (period: Period, limit: number, context: OperationsContext) =>
  Promise.all(
    allShards().map((shard) => queryIndex(inboxOf(context), timelineOf(shard, period), { limit })),
  );

const Rest = z.object({ from: Instant, to: Instant });
const PAGES_PER_STEP = 10;

/** One step of counting what a replay would send and skip. @throws ApiProblem */
export async function countReplay(
  query: c.ReplayCountQuery,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.ReplayCount> {
  const now = context.clock();
  const target = await findTarget(query.subscriber, context);
  const rest = readCursor(query.cursor, Rest);
  const to = rest?.to ?? earliest(isoTime(now), query.to);
  const events: SelectedEvent[] = [];
  let from = rest?.from ?? query.from;
  for (let pages = 0; pages < PAGES_PER_STEP; pages++) {
    const page = await readPage({ from, to, handledBy: now }, target, context);
    events.push(...page.events);
    from = page.next;
    if (from === undefined || timeLeft() < 3 * STEP_MILLISECONDS) break;
  }
  const groups = Map.groupBy(events, ({ eventType, skip }) => `${skip} ${eventType}`);
  const oldest = (await queryShards({}, 1, context)).flatMap(({ entries }) => entries);
  return {
    items: [...groups.values()].flatMap((some) =>
      some.slice(0, 1).map(({ eventType, skip }) => ({
        event_type: eventType,
        skip,
        count: some.length,
        had_no_handler: (!skip && reportsNoHandler(target.report, eventType)) || undefined,
      })),
    ),
    to,
    oldest_at: oldest.map(({ time }) => time).toSorted()[0],
    retention_days: context.retentionDays ?? limits.defaultRetentionDays,
    next_cursor: from && writeCursor({ from, to }),
  };
}

export const earliest = (time: string, other: string | undefined): string =>
  other !== undefined && other < time ? other : time;
