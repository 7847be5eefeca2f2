// Reads a long list of retrying events cheaply. Every minute the sweeper stores a snapshot of such
// a list. This file starts from that snapshot, and reads again only:
//
// - the rows that have begun to fail since,
// - all rows of the smallest sets, and a few examples of each other set.
//
// A "set" is the rows with one reason and one event type. In any doubt it reads all rows, so a
// stopped sweeper only makes a request cost more.
import { isoTime } from "@todoke/core/base/time";
import type { QueueReader } from "@todoke/core/ops/kinds";
import { findRetryRows, listNewFailureIds } from "@todoke/core/retrying/reads";
import { hasAskedForPause, isConflictOrOutOfTime } from "@todoke/core/retrying/rows";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import {
  isRetrying,
  type Retries,
  type RetryRow,
  readAllRetries,
  readFirstRetries,
} from "./rows.ts";
import { readRetrySnapshot } from "./snapshot.ts";

/** The next run of the sweeper replaces a snapshot after this time. */
const SWEEP_MILLISECONDS = 60_000;
/** The time that a run of the sweeper needs to read and store the list. */
const GRACE_MILLISECONDS = 10_000;
/** A row is written a moment after its `failing_since`, so a snapshot can lack an earlier failure. */
const OVERLAP_MILLISECONDS = 10_000;
/** Per shard. These rows show whether the list is long, and give the large sets more examples. */
const SAMPLE_ROWS = 16;
/**
 * For this many rows of the list, one new failure is read in each shard. More would cost more than
 * reading all rows: a row that is read by its key costs as much as about 20 in a query, and a list
 * has four shards.
 */
const ROWS_PER_NEW_FAILURE = 4 * 20;
/** The smallest sets are read whole, up to this many rows, so that their counts are exact. */
const EXACT_ROWS = 60;

/** Of a long list, new waits can be missing for a minute, and finished events can stay that long. */
export async function readRecentRetries(
  reader: QueueReader,
  cache: Cache,
  context: OperationsContext,
): Promise<Retries> {
  const sample = await readFirstRetries(reader, SAMPLE_ROWS, context);
  if (!sample.isCapped) return sample;
  const readUpdated = async () => {
    const snapshot = await readCurrentSnapshot(reader, cache, context);
    return snapshot && refreshSnapshot(snapshot, sample, reader, context);
  };
  // The read also fails after an upgrade, while DynamoDB builds the index of failures.
  const updated = await readUpdated().catch((error: unknown) =>
    context.logFallback?.("retry snapshot not read", error),
  );
  return updated ?? readAllRetries(reader, cache, context);
}

function readCurrentSnapshot(reader: QueueReader, cache: Cache, context: OperationsContext) {
  const computeAge = (readAt: number) => context.clock() - readAt;
  // A snapshot can be from the future, because a reset of the local system moves the clock back.
  const isCurrent = (readAt: number) =>
    computeAge(readAt) > -GRACE_MILLISECONDS &&
    computeAge(readAt) < SWEEP_MILLISECONDS + GRACE_MILLISECONDS;
  return cache(
    `retry snapshot ${JSON.stringify(reader)}`,
    () => readRetrySnapshot(reader, isCurrent, context),
    (snapshot) =>
      snapshot ? SWEEP_MILLISECONDS - computeAge(snapshot.readAt) : GRACE_MILLISECONDS,
  );
}

/** @returns undefined if too much has changed since the snapshot */
async function refreshSnapshot(
  snapshot: Retries,
  sample: Retries,
  reader: QueueReader,
  context: OperationsContext,
): Promise<Retries | undefined> {
  const now = context.clock();
  const { whole, examples } = chooseRowsToReread(snapshot.rows, now);
  // A conflict means that other events have taken the event's rows or its time. Such a row can turn
  // into an error and keep its `failing_since`, so it would not be among the new failures, and no
  // card would show it. So with a large set of conflicts, all rows are read.
  if (examples.flat().some(({ reason }) => isConflictOrOutOfTime(reason))) return undefined;
  const newFailureIds = await readNewFailureIds(reader, snapshot, context);
  if (newFailureIds === undefined) return undefined;
  const ids = new Set([...newFailureIds, ...[...whole, ...examples.flat()].map(({ id }) => id)]);
  const rereadRows = await findRetryRows(reader, [...ids], context);
  const current = [...sample.rows, ...rereadRows.filter((row) => isRetrying(row, now))];
  const fresh = new Map(current.map((row) => [row.id, row]));
  // A set that has lost most of its examples may now be small, or finished.
  const hasStayed = (row: RetryRow) => toSetKey(row) === toSetKey(fresh.get(row.id));
  if (examples.some((setExamples) => setExamples.filter(hasStayed).length < setExamples.length / 2))
    return undefined;
  const rows = mergeFreshRows(snapshot.rows, ids, fresh);
  return {
    ...snapshot,
    rows,
    scanned: snapshot.scanned + sample.scanned + newFailureIds.length + ids.size,
  };
}

/**
 * @returns the ids of the rows that have begun to fail since the snapshot; undefined if reading all
 * rows costs less
 */
function readNewFailureIds(
  reader: QueueReader,
  { readAt, rows }: Retries,
  context: OperationsContext,
): Promise<string[] | undefined> {
  const perShard = Math.ceil(rows.length / ROWS_PER_NEW_FAILURE);
  return listNewFailureIds(reader, isoTime(readAt - OVERLAP_MILLISECONDS), perShard, context);
}

/** A set has the rows that can share a card: those with one reason and one type. Pauses are apart from errors. */
const toSetKey = (row: RetryRow | undefined) =>
  row && `${row.reason} ${row.dependency} ${hasAskedForPause(row)} ${row.event_type}`;

/** The rows of the smallest sets, and some examples of each other set. */
function chooseRowsToReread(
  rows: readonly RetryRow[],
  now: number,
): { whole: RetryRow[]; examples: RetryRow[][] } {
  const time = isoTime(now);
  const estimateLastAttempt = ({ last_at, next_at }: RetryRow) =>
    next_at < time ? next_at : last_at;
  const whole: RetryRow[] = [];
  const examples: RetryRow[][] = [];
  for (const set of [...Map.groupBy(rows, toSetKey).values()].toSorted(
    (a, b) => a.length - b.length,
  )) {
    if (whole.length + set.length <= EXACT_ROWS) {
      whole.push(...set);
      continue;
    }
    // A card shows the oldest row and the last attempt. The other two are random, as their ids are.
    const oldest = set.reduce((a, b) => (a.first_at <= b.first_at ? a : b));
    const last = set.reduce((a, b) => (estimateLastAttempt(a) >= estimateLastAttempt(b) ? a : b));
    examples.push([...new Set([oldest, last, ...set.slice(-2)])]);
  }
  return { whole, examples };
}

/**
 * @param rereadIds the ids that were read again. A row among them that is not in `fresh` is
 * finished.
 */
function mergeFreshRows(
  old: readonly RetryRow[],
  rereadIds: ReadonlySet<string>,
  fresh: ReadonlyMap<string, RetryRow>,
): RetryRow[] {
  // The snapshot does not store the names of FIFO groups: it names each group after one of its
  // rows. A fresh row has the real name. The snapshot's other rows of that group need the same
  // name, to stay in one group.
  const realGroupNames = new Map<string | undefined, string>();
  for (const { id, message_group_id } of old) {
    const name = fresh.get(id)?.message_group_id;
    if (message_group_id !== undefined && name !== undefined)
      realGroupNames.set(message_group_id, name);
  }
  const oldIds = new Set(old.map(({ id }) => id));
  const updated = old.flatMap((row) => {
    if (rereadIds.has(row.id) || fresh.has(row.id)) return fresh.get(row.id) ?? [];
    const name = realGroupNames.get(row.message_group_id);
    return name === undefined ? row : { ...row, message_group_id: name };
  });
  // BatchGetItem has no order, and the cards must keep theirs from one request to the next.
  const added = [...fresh.values()].filter(({ id }) => !oldIds.has(id));
  return [...updated, ...added.toSorted((a, b) => (a.id < b.id ? -1 : 1))];
}
