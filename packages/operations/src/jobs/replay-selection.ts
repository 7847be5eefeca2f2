import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
import * as z from "zod";
import type { OperationsContext } from "../base/context.ts";
import { decodeCursor, encodeCursor } from "../base/cursor.ts";
import { Instant } from "../contract/common.ts";
import type * as c from "../contract.ts";
import { matchesEventFilter, readRows } from "../events/events.ts";
import {
  byPosition,
  computeEventPosition,
  queryShards,
  type Range,
  readTimeline,
  sortInRecordedOrder,
} from "../events/timeline.ts";
import { toEventName } from "./forecast.ts";
import { reportsNoHandler } from "./replay-handlers.ts";
import { findReplayTarget, type Target } from "./replay-target.ts";
import { findRetentionEnd } from "./retention.ts";
import { STEP_MILLISECONDS } from "./worker.ts";

// Which events a replay sends, and in which order. The count and the job read the same pages.

export type Skip = c.ReplaySkip | c.RerunSkip;

export interface SelectedEvent {
  readonly eventId: string;
  readonly eventType: string;
  /** Sorts in the order of recording. */
  readonly position: string;
  readonly skip: Skip | undefined;
  /** The key of the receipt that the job must reopen. */
  readonly key?: string | undefined;
}

/**
 * Reads the subscriber's receipts of these events.
 *
 * @returns a function that says for each row whether its receipt is a reason to skip it, and which
 * receipt a rerun must reopen
 */
export type JudgeReceipts = (
  rows: readonly InboxRow[],
) => Promise<(row: InboxRow) => Partial<Pick<SelectedEvent, "skip" | "key">>>;

/** A replay skips what the subscriber had handled at this time, in epoch milliseconds. */
export const createReplayJudge =
  (handledBy: number, target: Target): JudgeReceipts =>
  async (rows) => {
    const handled = await target.handledBy(handledBy, rows.map(toEventName));
    return ({ event_id }) => (handled.has(event_id) ? { skip: "handled" } : {});
  };

export interface Selection
  extends Range,
    Pick<c.ReplayEvents, "state" | "event_type" | "event_types"> {
  /** The time at which `state` applies. By default `to`. */
  readonly countedAt?: string;
  readonly judge: JudgeReceipts;
}

const KEYS_PER_SHARD = 25;
const COLUMNS = [
  ...["event_id", "event_type", "status", "recorded_at", "due_at", "sent_at", "parked_at"],
  ...["source", "no_notification", "erased_at"],
];

interface Page {
  readonly events: readonly SelectedEvent[];
  /** Where the next page begins. Undefined after the last page. */
  readonly next: string | undefined;
}

/** Reads the oldest few hundred events of a selection. */
export async function readReplayPage(
  selection: Selection,
  target: Target,
  context: OperationsContext,
): Promise<Page> {
  const { ids, next } = await readTimeline(selection, KEYS_PER_SHARD, context);
  const { state, event_type, event_types, countedAt = selection.to } = selection;
  const rows = [...(await readRows(ids, context, COLUMNS)).values()].filter(
    (row) =>
      matchesEventFilter(row, { state, event_type }, Date.parse(countedAt)) &&
      wasCounted(row, selection, countedAt) &&
      (event_types?.includes(row.event_type ?? "") ?? true),
  );
  return { events: await judgeRows(rows, selection.judge, target), next };
}

const IDS_PER_PAGE = 400;

/**
 * Reads all rows first, because only they have the order. An id without a row is left out.
 *
 * @returns a function that reads the page which begins at a position
 */
export async function openSelectionByIds(
  eventIds: readonly string[],
  judge: JudgeReceipts,
  target: Target,
  context: OperationsContext,
): Promise<(from: string | undefined) => Promise<Page>> {
  const ordered = sortInRecordedOrder(
    (await readRows(new Set(eventIds), context, COLUMNS)).values(),
  );
  return async (from = "") => {
    const rest = ordered.filter(({ position }) => position >= from);
    const rows = rest.slice(0, IDS_PER_PAGE).map(({ row }) => row);
    return { events: await judgeRows(rows, judge, target), next: rest[IDS_PER_PAGE]?.position };
  };
}

async function judgeRows(rows: readonly InboxRow[], judge: JudgeReceipts, target: Target) {
  const getVerdict = await judge(rows);
  return rows
    .map((row): SelectedEvent => {
      const { skip: byReceipt, key } = getVerdict(row);
      const skip = findSkipReason(row, target.types, byReceipt);
      return { ...toEventName(row), position: computeEventPosition(row), skip, key };
    })
    .toSorted(byPosition);
}

/**
 * An operator confirms the count of the events in a state, and a job then takes those events. One
 * that was sent or stopped after `countedAt` has reached its state too late to be in that count.
 */
export const wasCounted = (
  { sent_at = "", parked_at = "" }: InboxRow,
  { state }: Pick<c.EventFilter, "state">,
  countedAt: string,
): boolean => !state || (sent_at <= countedAt && parked_at <= countedAt);

/** Why a replay to a subscriber with these types leaves an event out. */
export function findSkipReason(
  row: InboxRow,
  types: Target["types"],
  byReceipt: Skip | undefined,
): Skip | undefined {
  // An event without a notification is not reported as filtered: adding its type to `types` would
  // not help.
  const neverHadNotification = row.no_notification && row.erased_at === undefined;
  if (types?.includes(row.event_type ?? "") === false && !neverHadNotification) return "filtered";
  return byReceipt === "handled" ? byReceipt : (findReplayObstacle(row) ?? byReceipt);
}

/** Why a row's notification cannot be replayed. A pending one will reach the subscriber through SNS. */
export function findReplayObstacle(
  row: InboxRow,
): "erased" | "no_notification" | "pending" | undefined {
  if (row.erased_at !== undefined) return "erased";
  if (row.no_notification) return "no_notification";
  return row.status === "pending" ? "pending" : undefined;
}

/** The cursor of a count: the period that is still to be read. */
const Rest = z.object({ from: Instant, to: Instant });
const PAGES_PER_STEP = 10;

/** One step of counting what a replay would send and skip. @throws ApiProblem */
export async function countReplay(
  query: c.ReplayCountQuery & Pick<Selection, "state" | "event_type">,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.ReplayCount> {
  const now = context.clock();
  const target = await findReplayTarget(query.subscriber, context);
  const rest = decodeCursor(query.cursor, Rest);
  const to = rest?.to ?? chooseEarlierTime(isoTime(now), query.to);
  const events: SelectedEvent[] = [];
  let from = rest?.from ?? query.from;
  for (let pages = 0; pages < PAGES_PER_STEP; pages++) {
    const page = await readReplayPage(
      { ...query, from, to, judge: createReplayJudge(now, target), countedAt: isoTime(now) },
      target,
      context,
    );
    events.push(...page.events);
    from = page.next;
    if (from === undefined || timeLeft() < 3 * STEP_MILLISECONDS) break;
  }
  const groups = Map.groupBy(events, ({ eventType, skip }) => `${skip} ${eventType}`);
  const oldest = (await queryShards({}, 1, context)).flatMap(({ entries }) => entries);
  return {
    items: [...groups.values()].flatMap((group) =>
      group.slice(0, 1).map(({ eventType, skip }) => ({
        event_type: eventType,
        // The cast is safe, because `createReplayJudge` gives no reason of a rerun.
        skip: skip as c.ReplaySkip | undefined,
        count: group.length,
        had_no_handler: (!skip && reportsNoHandler(target.report, eventType)) || undefined,
      })),
    ),
    to,
    oldest_at: oldest.map(({ time }) => time).toSorted()[0],
    retention_days: context.retentionDays ?? limits.defaultRetentionDays,
    expired_before: findRetentionEnd(query, now, context),
    next_cursor: from && encodeCursor({ from, to }),
  };
}

export const chooseEarlierTime = (time: string, other: string | undefined): string =>
  other !== undefined && other < time ? other : time;
