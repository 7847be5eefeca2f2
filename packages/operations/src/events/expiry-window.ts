// The one query for the events that expire soon. The list, its count and the overview's figure all
// use it. No index has the TTL, so it finds the events that may expire, and callers check each row.
import { DAY_MILLISECONDS, HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { IndexEntry, Period } from "@todoke/core/inbox/indexes";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { LateRowsProgress } from "@todoke/core/ops/columns";
import { listLateRows, readLateProgress } from "@todoke/core/ops/late-rows";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readTimeline } from "./timeline.ts";

const MILLISECONDS: Readonly<Record<c.ExpiresWithin, number>> = {
  hour: HOUR_MILLISECONDS,
  day: DAY_MILLISECONDS,
  week: 7 * DAY_MILLISECONDS,
};

export const getRetentionDays = (context: OperationsContext): number =>
  context.retentionDays ?? limits.defaultRetentionDays;

/** False for a row that has already expired, and that DynamoDB has not deleted yet. */
export const expiresWithin = ({ ttl }: InboxRow, within: c.ExpiresWithin, now: number): boolean =>
  ttl !== undefined && ttl * 1_000 > now && ttl * 1_000 <= now + MILLISECONDS[within];

export interface CandidateQuery {
  readonly within: c.ExpiresWithin;
  /** When the events were recorded. */
  readonly period?: Period;
  /** The `next` of the previous page, or one of its keys. */
  readonly after?: IndexEntry | undefined;
  readonly keysPerShard: number;
}

/**
 * Reads one page of the events that may expire, by time of recording and then by id. The oldest
 * come from the sweeper's notes (late-rows.ts), and the others from the timeline. Both have this
 * order, so a position stays valid when the sweeper moves the border between them.
 *
 * @param now epoch milliseconds
 * @returns `next` is undefined after the last page
 */
export async function readExpiryCandidates(
  { within, period = {}, after = { id: "", time: "" }, keysPerShard }: CandidateQuery,
  now: number,
  context: OperationsContext,
): Promise<{ readonly keys: readonly IndexEntry[]; readonly next: IndexEntry | undefined }> {
  const end = now + MILLISECONDS[within];
  const { from = "", to = "~" } = period;
  const isWanted = (key: IndexEntry) =>
    compareKeys(key, after) > 0 && key.time >= from && key.time <= to;
  // The progress is read first, because the notes are complete only for a progress that is older.
  const progress = await readLateProgress(context.tables.ProcessedEvents, context);
  const border = progress?.noted_to ?? "";
  const noted = progress && after.time < border ? await listLateRows(end, context) : [];
  const late = [...new Map(noted.map((key) => [key.id, key])).values()]
    .filter((key) => key.time < border && isWanted(key))
    .toSorted(compareKeys);
  const most = keysPerShard * limits.shardCount;
  if (late.length > most) return { keys: late.slice(0, most), next: late[most - 1] };

  const lastRecording = isoTime(computeLastRecording(end, progress, context));
  const range = {
    from: [border, from, after.time].toSorted().at(-1),
    to: [to, lastRecording].toSorted().at(0) ?? to,
  };
  const { entries, next } = await readTimeline(range, keysPerShard, context);
  return {
    keys: [...late, ...entries.filter(isWanted).toSorted(compareKeys)],
    // No id is empty, so this is before every event of that time.
    next: next === undefined ? undefined : { id: "", time: next },
  };
}

function compareKeys(a: IndexEntry, b: IndexEntry): number {
  if (a.time !== b.time) return a.time < b.time ? -1 : 1;
  return a.id === b.id ? 0 : a.id < b.id ? -1 : 1;
}

/** An event that was recorded later cannot expire by `end`. All times are epoch milliseconds. */
function computeLastRecording(
  end: number,
  progress: LateRowsProgress | undefined,
  context: OperationsContext,
): number {
  const retentions = [
    { days: getRetentionDays(context), until: end },
    // The sweeper may not have seen a change yet.
    ...(progress ? [{ days: progress.retention_days, until: end }] : []),
    ...(progress?.earlier_retentions ?? []),
  ];
  // A TTL is rounded down to whole seconds.
  return Math.max(
    ...retentions.map(({ days, until }) => Math.min(until, end - days * DAY_MILLISECONDS + 999)),
  );
}
