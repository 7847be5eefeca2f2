// The sweeper's task that notes the rows which outlive their retention.
//
// The list by expiry reads the timeline from `noted_to` on. This task moves that time along, a day
// behind the retention, and first notes each row that it passes and that can still expire. It goes
// by the rows themselves. So sending an event needs no further write, and it does not matter what
// has sent it, or with which version. If the task falls behind, the list only reads more rows.
import { DAY_MILLISECONDS, HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import type { IndexEntry } from "@todoke/core/inbox/indexes";
import { findRows } from "@todoke/core/inbox/reads";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { LateRowsProgress } from "@todoke/core/ops/columns";
import {
  addLateRow,
  deleteLateNote,
  findDueNote,
  readLateProgress,
  saveLateProgress,
  saveLateRows,
} from "@todoke/core/ops/late-rows";
import type { OperationsContext } from "../base/context.ts";
import { getRetentionDays } from "./expiry-window.ts";
import { readTimeline } from "./timeline.ts";

/** An event that is sent within this time of its recording needs no note. */
const LATE_MILLISECONDS = DAY_MILLISECONDS;
/** `retentionDays` is at least 1, and can be changed before an unsent row is sent. */
const SHORTEST_RETENTION_MILLISECONDS = DAY_MILLISECONDS;
const KEYS_PER_SHARD = 50;
/** The first pass over a large inbox takes many runs, and must leave them time for other tasks. */
const MOST_STEPS = 10;
const STEP_MILLISECONDS = 5_000;

/**
 * Works once an hour, or in each run until it has caught up. Notes are written before the progress
 * is saved, so a run can be killed at any point, and two runs can overlap.
 *
 * @throws the error of DynamoDB
 */
export async function noteLateRows(timeLeft: TimeLeft, context: OperationsContext): Promise<void> {
  const now = context.clock();
  const saved = await readLateProgress(context.tables.ProcessedEvents, context);
  let progress = trackRetention(saved, now, context);
  const isRecent = Math.abs(now - (saved?.finished_at ?? 0)) < HOUR_MILLISECONDS;
  if (isRecent && saved?.retention_days === progress.retention_days) return;

  const end = now - progress.retention_days * DAY_MILLISECONDS - LATE_MILLISECONDS;
  for (let step = 0; step < MOST_STEPS && timeLeft() > STEP_MILLISECONDS; step++) {
    const from = progress.noted_to;
    if (from < isoTime(end)) {
      const range = { from, to: isoTime(end - 1) };
      const { entries, next } = await readTimeline(range, KEYS_PER_SHARD, context);
      await noteRows(entries, context);
      progress = { ...progress, noted_to: next ?? isoTime(end) };
      await saveLateProgress(progress, context);
      continue;
    }
    const note = await findDueNote(now, context);
    if (note === undefined) return saveLateProgress({ ...progress, finished_at: now }, context);
    // Most of its rows have expired. The others get a later note, before this one is deleted.
    await noteRows(note.events, context);
    await deleteLateNote(note, context);
  }
}

/** Rows keep their TTL when `retentionDays` changes, so the list must know the earlier values. */
function trackRetention(
  saved: LateRowsProgress | undefined,
  now: number,
  context: OperationsContext,
): LateRowsProgress {
  const retention_days = getRetentionDays(context);
  const earlier = (saved?.earlier_retentions ?? []).filter(
    ({ days, until }) => until + days * DAY_MILLISECONDS > now,
  );
  // A deploy does not update all functions at once.
  const ended =
    saved && saved.retention_days !== retention_days
      ? [{ days: saved.retention_days, until: now + HOUR_MILLISECONDS }]
      : [];
  return {
    inbox: context.tables.ProcessedEvents,
    noted_to: saved?.noted_to ?? isoTime(0),
    retention_days,
    earlier_retentions: [...earlier, ...ended],
  };
}

async function noteRows(keys: readonly IndexEntry[], context: OperationsContext): Promise<void> {
  const now = context.clock();
  const columns = ["event_id", "status", "shard", "keep", "ttl"];
  const ids = keys.map(({ id }) => id);
  const rows = await findRows(context, ids, { columns });
  const lateRows = keys.flatMap((key) => {
    const row = rows.get(key.id);
    const expiresFrom = row && findEarliestExpiry(row, now);
    return expiresFrom === undefined ? [] : { ...key, expiresFrom };
  });
  await saveLateRows(lateRows, context);
}

/** @returns undefined for a row that has expired, or never will. Send again only makes it later. */
function findEarliestExpiry({ status, keep, ttl }: InboxRow, now: number): number | undefined {
  if (ttl !== undefined) return ttl * 1_000 > now ? ttl * 1_000 : undefined;
  return status === "pending" && !keep ? now + SHORTEST_RETENTION_MILLISECONDS : undefined;
}

/**
 * The writes that Send again adds to its transaction. DynamoDB can take days to delete an expired
 * row, and an operator can send it again meanwhile. The task has forgotten such a row, or may do so
 * before the transaction commits.
 */
export function noteIfExpired(
  { event_id: id, recorded_at: time, ttl }: InboxRow,
  context: OperationsContext,
) {
  const now = context.clock();
  if (time === undefined || ttl === undefined || ttl * 1_000 > now + HOUR_MILLISECONDS) return [];
  const expiresFrom = now + SHORTEST_RETENTION_MILLISECONDS;
  return addLateRow(context.tables, { id, time, expiresFrom });
}
