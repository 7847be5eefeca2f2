// Reads a long list of retrying events with few rows: the sweeper's snapshot, and what must not be a
// minute old. In any doubt it reads all rows, so a stopped sweeper only makes a request cost more.
import { QueryCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { kinds, type QueueReader } from "@todoke/core/ops/kinds";
import { opsFailingQuery, opsKey, readOpsItem } from "@todoke/core/ops/store";
import { retryKinds, retryRow } from "@todoke/core/retrying/rows";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import {
  COLUMNS,
  isRetrying,
  type Retries,
  type Retry,
  readAllRetries,
  readFirstRetries,
} from "./rows.ts";
import { readSnapshot } from "./snapshot.ts";

/** The next run of the sweeper replaces a snapshot after this time. */
const SWEEP_MILLISECONDS = 60_000;
/** For that run to read and store the list. */
const GRACE_MILLISECONDS = 10_000;
/** A row is written a moment after its `failing_since`, so a snapshot can lack an earlier failure. */
const OVERLAP_MILLISECONDS = 10_000;
/** Per shard. They show that the list is still long, and give the large sets more examples. */
const SAMPLE_ROWS = 16;
/** Per shard. With more, it is cheaper to read all rows. */
const MOST_NEW_FAILURES = 100;
/** The smallest sets are read whole, up to this many rows, so that their counts are exact. */
const EXACT_ROWS = 60;

/** Of a long list, new waits can be missing for a minute, and finished events can stay that long. */
export async function readRecentRetries(
  reader: QueueReader,
  cache: Cache,
  context: OperationsContext,
): Promise<Retries> {
  const readUpdated = async () => {
    const snapshot = await currentSnapshot(reader, cache, context);
    return snapshot && update(snapshot, reader, context);
  };
  // It also fails after an upgrade, while DynamoDB builds the index of failures.
  const updated = await readUpdated().catch(() => undefined);
  return updated ?? readAllRetries(reader, cache, context);
}

function currentSnapshot(reader: QueueReader, cache: Cache, context: OperationsContext) {
  const ageOf = (readAt: number) => context.clock() - readAt;
  // A reset of the sandbox moves the clock back.
  const isCurrent = (readAt: number) =>
    ageOf(readAt) > -GRACE_MILLISECONDS && ageOf(readAt) < SWEEP_MILLISECONDS + GRACE_MILLISECONDS;
  return cache(
    `retry snapshot ${JSON.stringify(reader)}`,
    () => readSnapshot(reader, isCurrent, context),
    (snapshot) => (snapshot ? SWEEP_MILLISECONDS - ageOf(snapshot.readAt) : GRACE_MILLISECONDS),
  );
}

/** @returns undefined if too much has changed since the snapshot */
async function update(
  snapshot: Retries,
  reader: QueueReader,
  context: OperationsContext,
): Promise<Retries | undefined> {
  const now = context.clock();
  const [sample, failures] = await Promise.all([
    readFirstRetries(reader, SAMPLE_ROWS, context),
    readFailureKeys(reader, snapshot.readAt - OVERLAP_MILLISECONDS, context),
  ]);
  if (!sample.isCapped) return sample;
  if (failures === undefined) return undefined;
  const ids = new Set([...failures, ...toReadAgain(snapshot.rows, now).map(({ id }) => id)]);
  const keys = [...ids].map((id) => opsKey(retryRow(reader, id)));
  const items = await readItems(context, context.tables.Ops, keys, COLUMNS);
  const found = items.map((item) => readOpsItem(kinds.retry(reader, 0), item));
  const fresh = [...sample.rows, ...found.filter((row) => isRetrying(row, now))];
  const rows = merge(snapshot.rows, ids, new Map(fresh.map((row) => [row.id, row])));
  // A set without a row in the table has no text to show, and may be finished.
  if (setsOf(rows).some((set) => set.every((row) => row.isFromSnapshot))) return undefined;
  return {
    ...snapshot,
    rows,
    scanned: snapshot.scanned + sample.scanned + failures.length + ids.size,
  };
}

/** @returns the ids of the rows that have begun to fail since then, or undefined if they are many */
async function readFailureKeys(
  reader: QueueReader,
  since: number,
  context: OperationsContext,
): Promise<string[] | undefined> {
  const pages = await Promise.all(
    retryKinds(reader).map((kind) => {
      const query = opsFailingQuery(kind, isoTime(since), context);
      return context.dynamodb.send(new QueryCommand({ ...query, Limit: MOST_NEW_FAILURES }));
    }),
  );
  if (pages.some(({ LastEvaluatedKey }) => LastEvaluatedKey)) return undefined;
  return pages.flatMap(({ Items = [] }) => Items.flatMap(({ id }) => id?.S ?? []));
}

/** The rows that can share a card: those with one reason and one type. */
const setsOf = (rows: readonly Retry[]): Retry[][] => [
  ...Map.groupBy(rows, (row) => `${row.reason} ${row.dependency} ${row.event_type}`).values(),
];

/** Of a large set, a card shows the oldest row and the last attempt. */
function toReadAgain(rows: readonly Retry[], now: number): Retry[] {
  const time = isoTime(now);
  const lastAttemptOf = ({ last_at, next_at }: Retry) => (next_at < time ? next_at : last_at);
  let room = EXACT_ROWS;
  return setsOf(rows)
    .toSorted((a, b) => a.length - b.length)
    .flatMap((set) => {
      room -= set.length;
      if (room >= 0) return set;
      return [
        set.reduce((a, b) => (a.first_at <= b.first_at ? a : b)),
        set.reduce((a, b) => (lastAttemptOf(a) >= lastAttemptOf(b) ? a : b)),
      ];
    });
}

/** @param asked the ids that were read again. One that is not in `fresh` is finished. */
function merge(
  old: readonly Retry[],
  asked: ReadonlySet<string>,
  fresh: ReadonlyMap<string, Retry>,
): Retry[] {
  // A fresh row has the real name of its group. The others need the same, to stay in one group.
  const names = new Map<string | undefined, string>();
  for (const { id, message_group_id } of old) {
    const name = fresh.get(id)?.message_group_id;
    if (message_group_id !== undefined && name !== undefined) names.set(message_group_id, name);
  }
  const known = new Set(old.map(({ id }) => id));
  const updated = old.flatMap((row) => {
    if (asked.has(row.id) || fresh.has(row.id)) return fresh.get(row.id) ?? [];
    const name = names.get(row.message_group_id);
    return name === undefined ? row : { ...row, message_group_id: name };
  });
  // BatchGetItem has no order, and the cards must keep theirs from one request to the next.
  const added = [...fresh.values()].filter(({ id }) => !known.has(id));
  return [...updated, ...added.toSorted((a, b) => (a.id < b.id ? -1 : 1))];
}
