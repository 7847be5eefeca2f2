import { DescribeTableCommand } from "@aws-sdk/client-dynamodb";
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
import { getOpsRow, updateOpsRow } from "../ops/store.ts";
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
 * Gives a receipt to each inbox row of format 1, and removes the TTL that format 1 has in subscribers'
 * inboxes.
 *
 * Each step can be repeated, and progress is saved after it. So a run can be killed at any point, and
 * two runs can overlap.
 *
 * Functions that write format 1 can still run during the first pass, so each table gets at least one
 * more. Its migration ends with the first later pass that finds nothing. Between passes and after the
 * end, a run reads only each table's progress and creation time.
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

/**
 * Longer than an invocation can last, and far less than the shortest retention, which is one day.
 * The consumer's own update is over by then: the sweeper's policy has the consumer's ARN, so a deploy
 * updates the consumer first.
 */
const INBOX_PASS_INTERVAL = HOUR_MILLISECONDS;
/**
 * Long enough to finish a deploy that has failed before it reached a subscriber, and far less than
 * the 400 days after which a subscriber's row of format 1 expires.
 */
const SUBSCRIBER_PASS_INTERVAL = 30 * DAY_MILLISECONDS;
/** A row appears in the index some time after its `recorded_at`, so passes overlap by this much. */
const OVERLAP = 15 * MINUTE_MILLISECONDS;
/**
 * Format 1 has a TTL of 30 days, and DynamoDB deletes a few days later. Rows that are older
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
    async step(range, saveFound) {
      const timeline = toTimelineRange(range.shard, range);
      const page = { startKey: range.lastKey, limit: limits.batchGetKeys };
      const { entries, lastKey } = await queryIndex(run, timeline, page, createAbortOptions(run));
      await addMissingReceipts(
        entries.map(({ id }) => id),
        saveFound,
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
async function addMissingReceipts(
  eventIds: readonly string[],
  saveFound: () => Promise<void>,
  run: Run,
): Promise<void> {
  const inbox = pickTable(run, "ProcessedEvents");
  const receipts = await findReceipts(run, eventIds, createReadOptions(run.timeLeft));
  const missing = eventIds.filter((id) => !receipts.has(id));
  for (const ids of inBatches(missing, { maxEntries: limits.batchWriteItems })) {
    const items = await findItems(inbox, ids, createReadOptions(run.timeLeft));
    const rows = [...items.values()].map(readRow);
    // Today's consumer also writes a row without a receipt, if its transaction has no room for one.
    // That row never expires, and must not keep the migration going.
    if (rows.some(({ keep }) => !keep)) await saveFound();
    const puts = rows.map((row) => addReceipt(run.tables, row));
    await batchWrite(inbox, puts, run.timeLeft);
    run.written += rows.length;
  }
}

async function migrateSubscriberInbox(tableName: string, run: Run): Promise<void> {
  const inbox = { ...run, tableName };
  const removeTtl = async (key: string) => {
    if (await makePermanent(inbox, key, createAbortOptions(run))) run.written += 1;
  };
  await continuePass<{ readonly lastKey?: Item }>(tableName, SUBSCRIBER_PASS_INTERVAL, run, {
    start: () => [{}],
    async step(cursor, saveFound) {
      const { keys, lastKey } = await scanExpiring(inbox, cursor.lastKey, createAbortOptions(run));
      if (keys.length > 0) await saveFound();
      await pMap(keys, removeTtl, CONCURRENCY);
      return lastKey && { lastKey };
    },
  });
}

/** One pass over a table. A cursor is a position in it, and must survive JSON. */
interface Pass<Cursor> {
  /** @param previous when the previous pass started; both in epoch milliseconds */
  start(now: number, previous: number | undefined): Cursor[];
  /**
   * Migrates one page.
   *
   * @param saveFound call it before changing an old row. Otherwise a run that is killed after the
   *   change would leave a pass that seems to have found nothing.
   * @returns the next position; undefined after the last page
   */
  step(cursor: Cursor, saveFound: () => Promise<void>): Promise<Cursor | undefined>;
}

/** Continues the table's unfinished pass, or starts a new one if one is needed and due. */
async function continuePass<Cursor>(
  table: string,
  intervalMilliseconds: number,
  run: Run,
  pass: Pass<Cursor>,
): Promise<void> {
  const row = kinds.migration.row(table);
  const [stored, table_created_at] = await Promise.all([
    getOpsRow(row, run, createAbortOptions(run)),
    fetchCreationTime(table, run),
  ]);
  // A table that is restored under a name that was used before can have old rows again. The name's
  // progress is then that of another table. Progress without a creation time may be too.
  const saved = stored?.table_created_at === table_created_at ? stored : undefined;
  let startedAt = saved?.started_at;
  let cursors: readonly Cursor[] = JSON.parse(saved?.cursors ?? "[]");

  if (startedAt === undefined || cursors.length === 0) {
    const now = run.clock();
    if (startedAt !== undefined) {
      // The last pass is a later one than that of `found_at`, so it has found nothing. The margin is
      // for two overlapping runs, which start the same pass a few seconds apart.
      const hasEnded = startedAt >= (saved?.found_at ?? startedAt) + intervalMilliseconds / 2;
      if (hasEnded || now < startedAt + intervalMilliseconds) return;
    }
    cursors = pass.start(now, startedAt);
    startedAt = now;
  }

  const started_at = startedAt;
  // An update, so that an overlapping run that has found nothing keeps this run's `found_at`.
  const save = (needsAnotherPass: boolean) => {
    const progress = { table_created_at, started_at, cursors: JSON.stringify(cursors) };
    const columns = needsAnotherPass ? { ...progress, found_at: started_at } : progress;
    return updateOpsRow(row, columns, run.clock(), run, createAbortOptions(run));
  };
  let savingFound: Promise<void> | undefined;
  const saveFound = () => {
    savingFound ??= save(true);
    return savingFound;
  };
  const isFirstPass = saved === undefined;
  const step = (cursor: Cursor) => pass.step(cursor, saveFound);
  while (cursors.length > 0 && hasTime(run)) {
    const nextCursors = await pMap(cursors.slice(0, limits.shardCount), step, CONCURRENCY);
    cursors = [
      ...nextCursors.filter((cursor) => cursor !== undefined),
      ...cursors.slice(limits.shardCount),
    ];
    // `found_at` is written again, because a run that is still in the previous pass can lower it.
    await save(isFirstPass || savingFound !== undefined);
  }
  // After an outage, the pass that was finished just now can be old, and the next one is due.
  if (cursors.length === 0 && run.clock() >= started_at + intervalMilliseconds)
    await continuePass(table, intervalMilliseconds, run, pass);
}

/** @returns epoch milliseconds. A restore creates a new table, so this time tells the two apart. */
async function fetchCreationTime(TableName: string, run: Run): Promise<number> {
  const describe = new DescribeTableCommand({ TableName });
  const { Table } = await run.dynamodb.send(describe, createAbortOptions(run));
  if (Table?.CreationDateTime === undefined) throw new Error(`${TableName} has no creation time`);
  return Table.CreationDateTime.getTime();
}
