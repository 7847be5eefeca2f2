import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { DAY_MILLISECONDS, HOUR_MILLISECONDS, MINUTE_MILLISECONDS } from "../base/durations.ts";
import { errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import { abortBefore, isoTime, type TimeLeft } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { batchWrite } from "../dynamodb/batch-write.ts";
import { pickTable, type TableHandle } from "../dynamodb/handle.ts";
import { addReceipt } from "../inbox/changes.ts";
import { queryIndex, toTimelineRange } from "../inbox/indexes.ts";
import { createReadOptions, findItems, findReceipts } from "../inbox/reads.ts";
import { allShards, readRow } from "../inbox/row.ts";
import { makePermanent, scanExpiring } from "../inbox/subscriber-items.ts";
import { kinds } from "../ops/kinds.ts";
import { getOpsRow, putOpsItem, toOpsItem } from "../ops/store.ts";
import { listSubscriberInboxes } from "../ops/subscribers.ts";

/** Ops stores the progress, and lists the subscribers' inboxes. */
type MigrationTables = TableHandle<"ProcessedEvents" | "Ops">;

export interface MigrationResult {
  /** Receipts that this run wrote, or made permanent in a subscriber's inbox. */
  readonly written: number;
  /** The first error. The next run continues from the saved progress. */
  readonly error?: string;
}

/**
 * Gives a receipt to each event that version 0.1 recorded, and removes the TTL that version 0.1 set in
 * subscribers' inboxes.
 *
 * Each step can be repeated, and progress is saved after it. So a run can be killed at any point, and
 * two runs can overlap. Passes are repeated, because old code can write more rows during a deploy or
 * after a rollback. Between passes, a run costs one read per table.
 *
 * It never throws.
 */
export async function migrateReceipts(
  host: MigrationTables,
  timeLeft: TimeLeft,
): Promise<MigrationResult> {
  const run: Run = { ...host, timeLeft, written: 0 };
  const errors: string[] = [];
  const keepError = (error: unknown) => {
    errors.push(errorText(error));
  };
  const migrateSubscribers = async () =>
    pMap(
      await listSubscriberInboxes(run, {
        isConsistent: false,
        ...createAbortOptions(run),
      }),
      (table) => migrateSubscriberInbox(table, run).catch(keepError),
    );
  await Promise.all([migrateInbox(run).catch(keepError), migrateSubscribers().catch(keepError)]);
  const [error] = errors;
  return { written: run.written, ...(error !== undefined && { error }) };
}

interface Run extends MigrationTables {
  readonly timeLeft: TimeLeft;
  written: number;
}

/** Far less than the shortest retention, which is one day. */
const INBOX_PASS_INTERVAL = HOUR_MILLISECONDS;
/** Far less than the 400 days after which version 0.1 let a subscriber's row expire. */
const SUBSCRIBER_PASS_INTERVAL = 30 * DAY_MILLISECONDS;
/** A row appears in the index some time after its `recorded_at`, so passes overlap by this much. */
const OVERLAP = 15 * MINUTE_MILLISECONDS;
/**
 * Version 0.1 set a TTL of 30 days, and DynamoDB deletes a few days later. Rows that are older
 * mostly have no TTL.
 */
const EXPIRING_AGE = 35 * DAY_MILLISECONDS;

const CONCURRENCY = { concurrency: limits.concurrency };

const hasTime = ({ timeLeft }: Run): boolean => timeLeft() > 2 * limits.stopStartingMilliseconds;
const createAbortOptions = ({ timeLeft }: Run) => ({ abortSignal: abortBefore(timeLeft, 1_000) });

/** A stretch of one shard of the `timeline` index. Times are ISO 8601. */
interface Range {
  readonly shard: string;
  readonly from: string;
  readonly to: string;
  readonly lastKey?: Item;
}

async function migrateInbox(run: Run): Promise<void> {
  const buildRanges = (from: number, to: number) =>
    allShards().map((shard): Range => ({ shard, from: isoTime(from), to: isoTime(to) }));
  await continuePass<Range>(run.tables.ProcessedEvents, INBOX_PASS_INTERVAL, run, {
    // The first pass starts with the rows that expire next. Later passes read only new rows.
    start: (now, previous) =>
      previous === undefined
        ? [
            ...buildRanges(now - EXPIRING_AGE, now + MINUTE_MILLISECONDS),
            ...buildRanges(0, now - EXPIRING_AGE),
          ]
        : buildRanges(previous - OVERLAP, now + MINUTE_MILLISECONDS),
    async step(range) {
      const timeline = toTimelineRange(range.shard, range);
      const page = { startKey: range.lastKey, limit: limits.batchGetKeys };
      const { entries, lastKey } = await queryIndex(run, timeline, page, createAbortOptions(run));
      await addMissingReceipts(
        entries.map(({ id }) => id),
        run,
      );
      return lastKey && { ...range, lastKey };
    },
  });
}

/**
 * The writes need no condition. While an inbox row exists, no consumer can write its receipt, and
 * another run of this migration writes the same item.
 */
async function addMissingReceipts(eventIds: readonly string[], run: Run): Promise<void> {
  const inbox = pickTable(run, "ProcessedEvents");
  const receipts = await findReceipts(run, eventIds, createReadOptions(run.timeLeft));
  const missing = eventIds.filter((id) => !receipts.has(id));
  for (const ids of inBatches(missing, { maxEntries: limits.batchWriteItems })) {
    const rows = await findItems(inbox, ids, createReadOptions(run.timeLeft));
    const puts = [...rows.values()].map((row) => addReceipt(run.tables, readRow(row)));
    await batchWrite(inbox, puts, run.timeLeft);
    run.written += rows.size;
  }
}

async function migrateSubscriberInbox(tableName: string, run: Run): Promise<void> {
  const inbox = { ...run, tableName };
  const removeTtl = async (key: string) => {
    if (await makePermanent(inbox, key, createAbortOptions(run))) run.written += 1;
  };
  await continuePass<{ readonly lastKey?: Item }>(tableName, SUBSCRIBER_PASS_INTERVAL, run, {
    start: () => [{}],
    async step(cursor) {
      const { keys, lastKey } = await scanExpiring(inbox, cursor.lastKey, createAbortOptions(run));
      await pMap(keys, removeTtl, CONCURRENCY);
      return lastKey && { lastKey };
    },
  });
}

/** One pass over a table. A cursor is a position in it, and must survive JSON. */
interface Pass<Cursor> {
  /** @param previous when the previous pass started; both in epoch milliseconds */
  start(now: number, previous: number | undefined): Cursor[];
  /** Migrates one page. @returns the next position; undefined after the last page */
  step(cursor: Cursor): Promise<Cursor | undefined>;
}

/** Continues the table's unfinished pass, or starts a new one if the interval is over. */
async function continuePass<Cursor>(
  table: string,
  intervalMilliseconds: number,
  run: Run,
  pass: Pass<Cursor>,
): Promise<void> {
  const row = kinds.migration.row(table);
  const saved = await getOpsRow(row, run, createAbortOptions(run));
  let startedAt = saved?.started_at;
  let cursors: readonly Cursor[] = JSON.parse(saved?.cursors ?? "[]");
  while (hasTime(run)) {
    if (startedAt === undefined || cursors.length === 0) {
      const now = run.clock();
      if (startedAt !== undefined && now < startedAt + intervalMilliseconds) return;
      cursors = pass.start(now, startedAt);
      startedAt = now;
    }
    const nextCursors = await pMap(cursors.slice(0, limits.shardCount), pass.step, CONCURRENCY);
    cursors = [
      ...nextCursors.filter((cursor) => cursor !== undefined),
      ...cursors.slice(limits.shardCount),
    ];
    const progress = { started_at: startedAt, cursors: JSON.stringify(cursors) };
    await putOpsItem(toOpsItem(row, progress, run.clock()), run, createAbortOptions(run));
  }
}
