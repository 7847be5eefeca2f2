// The sweeper's task "retry rows": deletes the expired rows of events that are no longer retrying.
import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import type { OpsKind } from "@todoke/core/ops/kinds";
import {
  deleteExpiredRetry,
  type ExpiredRetry,
  listExpiredRetries,
} from "@todoke/core/retrying/left-over";
import { listRetryKinds } from "@todoke/core/retrying/rows";
import type { HealthContext } from "@todoke/operations/base/context";
import { countMessages } from "@todoke/operations/base/queues";
import { countUnreadMessages } from "@todoke/operations/dead-letters/unread";
import {
  createConsumerReader,
  listSubscriberReaders,
  type Reader,
} from "@todoke/operations/retrying/readers";
import pMap from "p-map";

// A retry row is normally removed by a later attempt. After a purge of the queue, no attempt
// follows. The rows would stay until their TTL, and the list and the overview would read them again
// and again.

/** Between the end of one pass through all rows and the start of the next. */
const PAUSE_MILLISECONDS = 15 * MINUTE_MILLISECONDS;
/**
 * Longer than the delay of SQS's counts, and longer than an undelivered notification waits for its
 * import.
 */
const GRACE_MILLISECONDS = 20 * MINUTE_MILLISECONDS;
/** Of one partition, in one run. */
const ROWS_PER_STEP = 500;
/** The end of the sweeper's time is not used. */
const RESERVE_MILLISECONDS = 15_000;

/** Where a pass continues in one partition. */
interface Position {
  readonly reader: Reader;
  /** The partition key in Ops. Each reader has several. */
  readonly kind: OpsKind;
  readonly cursor?: string | undefined;
}

/**
 * The cleaner's progress is only in memory. A new process starts a new pass, and two at once are
 * harmless.
 *
 * @returns a step for each run of the sweeper, which resolves to false between two passes
 */
export function createRetryCleaner(context: HealthContext) {
  let positions: readonly Position[] = [];
  let lastStepAt = Number.NEGATIVE_INFINITY;

  return async (timeLeft: TimeLeft): Promise<boolean> => {
    const unfinished = positions;
    // A reset of the sandbox moves the clock back.
    const isDue = Math.abs(context.clock() - lastStepAt) >= PAUSE_MILLISECONDS;
    if (unfinished.length === 0 && !isDue) return false;
    // After an error, the pass is over.
    positions = [];
    lastStepAt = context.clock();
    const from = unfinished.length > 0 ? unfinished : await startPass(context);
    const next = await pMap(from, (position) => cleanPage(position, timeLeft, context), {
      concurrency: 4,
    });
    positions = next.flat();
    return true;
  };
}

async function startPass(context: HealthContext): Promise<Position[]> {
  const readers = [
    createConsumerReader(context),
    ...((await listSubscriberReaders(context)) ?? []),
  ];
  return readers.flatMap((reader) => listRetryKinds(reader.key).map((kind) => ({ reader, kind })));
}

/** @returns where the next step continues, or nothing at the end of the partition */
async function cleanPage(
  position: Position,
  timeLeft: TimeLeft,
  context: HealthContext,
): Promise<Position[]> {
  const { reader, kind, cursor } = position;
  const isLate = () => timeLeft() < RESERVE_MILLISECONDS;
  if (isLate()) return [position];
  const before = isoTime(context.clock() - GRACE_MILLISECONDS);
  const paging = { limit: ROWS_PER_STEP, cursor };
  const { rows, next_cursor } = await listExpiredRetries(kind, before, paging, context);
  // Rows also expire during a pause or an outage, while their messages are still in SQS. Two sorts
  // of row are then still needed. Without the row that counts its waits, an event would begin its
  // wait again, or be tried before its delay ends. Without a subscriber's row, an undelivered
  // notification would lose its error.
  const mayBeNeeded = ({ hasWaits }: ExpiredRetry) => hasWaits || reader.key !== "consumer";
  const keepsNeeded = rows.some(mayBeNeeded) && (await hasMessages(reader, context));
  const unneeded = rows.filter((row) => !(keepsNeeded && mayBeNeeded(row)));

  async function remove({ id }: ExpiredRetry): Promise<void> {
    if (!isLate()) await deleteExpiredRetry(kind, id, before, context);
  }
  await pMap(unneeded, remove, { concurrency: limits.concurrency });
  if (isLate()) return [position];
  return next_cursor ? [{ ...position, cursor: next_cursor }] : [];
}

/**
 * The subscriber's queue is counted first, because SQS moves a message from there to the
 * undelivered queue.
 */
async function hasMessages({ key, queueUrl }: Reader, context: HealthContext) {
  const { waiting, in_flight } = await countMessages(queueUrl, context);
  if (waiting + in_flight > 0) return true;
  return key !== "consumer" && (await countUnreadMessages("undelivered", context)).unread > 0;
}
