// Reads the rows of the events that a function retries, for the list and for the overview.
// Their keys are message ids, which have no useful order, so all rows are read. For a long list,
// recent.ts reads far fewer.
import type { QueueReader } from "@todoke/core/ops/kinds";
import { listRetryRows, type StoredRetry } from "@todoke/core/retrying/reads";
import { isCurrent, isWait } from "@todoke/core/retrying/rows";
import type { Cache } from "../base/cache.ts";
import type { OperationsContext } from "../base/context.ts";

export interface RetryRow extends Omit<StoredRetry, "expires_at"> {
  /**
   * A row from the sweeper's snapshot has no event id and no texts, and its group has another name.
   */
  readonly isFromSnapshot?: true;
}

export interface Retries {
  readonly rows: readonly RetryRow[];
  /** There are more rows. `rows` is then a random sample, because the ids are random. */
  readonly isCapped: boolean;
  /** How many rows were read, with those that no longer count. */
  readonly scanned: number;
  /** Epoch milliseconds. */
  readonly readAt: number;
  /** A short list is always from the table. */
  readonly source: "table" | "cache" | "snapshot";
  /** The read has failed, so the empty `rows` say nothing. */
  readonly isUnread?: true;
}

export const NO_RETRIES: Retries = {
  rows: [],
  isCapped: false,
  scanned: 0,
  readAt: 0,
  source: "table",
};

/** The rows per shard that every request reads. */
export const FIRST_ROWS = 50;
/** Per shard. All are read, so that thousands of waits cannot hide a few failures. */
const MOST_ROWS = 3_000;
/** A cached read is used this long per row, so that it reads 500 rows a second at most. */
const MILLISECONDS_PER_ROW = 2;

/** @param cache for a long list. A short one is always read again. */
export async function readAllRetries(
  reader: QueueReader,
  cache: Cache,
  context: OperationsContext,
): Promise<Retries> {
  const first = await readFirstRetries(reader, FIRST_ROWS, context);
  if (!first.isCapped) return first;
  const retries = await cache(
    `retries ${JSON.stringify(reader)}`,
    () => readFirstRetries(reader, MOST_ROWS, context),
    ({ scanned }) => scanned * MILLISECONDS_PER_ROW,
  );
  return { ...retries, source: "cache" };
}

export async function readFirstRetries(
  reader: QueueReader,
  perShard: number,
  context: OperationsContext,
): Promise<Retries> {
  const readAt = context.clock();
  const { rows: stored, isCapped } = await listRetryRows(reader, perShard, context);
  return {
    rows: stored.filter((row) => isRetrying(row, readAt)),
    isCapped,
    scanned: stored.length,
    readAt,
    source: "table",
  };
}

export const isRetrying = (row: StoredRetry, now: number): boolean =>
  isCurrent(row, now) && !isGivenUp(row, now);

/**
 * SQS has moved the row's message to the dead-letter queue, and no attempt is left to delete the
 * row. A wait is different: it ends with an attempt.
 */
const isGivenUp = ({ reason, deadline }: RetryRow, now: number): boolean =>
  !isWait(reason) && Date.parse(deadline) < now;
