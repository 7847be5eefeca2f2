// The sweeper's task "dead letters": imports the messages of the dead-letter queues as rows in
// DynamoDB. The message of an open row stays in its queue, and is called the row's "copy".
// The row of a missed notification has no message, nor has that of an event from a long pause.
import { DAY_MILLISECONDS, MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { errorText } from "@todoke/core/base/errors";
import { PAUSED_TOO_LONG } from "@todoke/core/base/reasons";
import { sumCounts } from "@todoke/core/base/sum";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { readLastImport, saveLastImport } from "@todoke/core/dead-letters/imports";
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import { readCounters } from "@todoke/core/dead-letters/queries";
import { applyWaitingResults } from "@todoke/core/dead-letters/resolve";
import type { DeadLetterKind } from "@todoke/core/dead-letters/row";
import type { LastImport } from "@todoke/core/ops/columns";
import type { OperationsContext } from "@todoke/operations/base/context";
import { withDeadline } from "@todoke/operations/base/deadline";
import { countMessages } from "@todoke/operations/base/queues";
import {
  getQueueUrlOfKind,
  importQueueMessages,
  mayReceive,
} from "@todoke/operations/dead-letters/queue";
import { closeHandled } from "./handled-notifications.ts";
import { resolveTakenCopies } from "./taken-copies.ts";

/** A dead letter counts as new for this long, so that one burst is one alarm. */
const NEW_MILLISECONDS = 15 * MINUTE_MILLISECONDS;

/**
 * The queue's counts do not change if one message arrives while another one leaves. So the queue is
 * read again after this time, even with unchanged counts.
 */
const REREAD_MILLISECONDS = 15 * MINUTE_MILLISECONDS;

/**
 * The same for a queue with a long FIFO group: one that fills a whole batch, and so hides its later
 * messages. To see those, a reading must send the group's copies to its end again, so this is done
 * rarely.
 */
const REREAD_LONG_GROUP_MILLISECONDS = DAY_MILLISECONDS;

/**
 * A copy is "taken" if another program has removed it from the queue, as when the app redrives with
 * SQS. Its event may then still wait in the event queue. This time spans one reread.
 */
const TAKEN_MILLISECONDS = REREAD_MILLISECONDS + 5 * MINUTE_MILLISECONDS;

/** The end of the sweeper's time is not used for reading. */
const RESERVE_MILLISECONDS = 5_000;

export interface QueueReport {
  /** Undefined if the rows could not be counted. */
  readonly open: number | undefined;
  /** An open one is from the last 15 minutes, or the queue has messages that could not be read. */
  readonly hasNew: boolean | undefined;
}

/**
 * Keeps the dead-letter queue and the undelivered queue in step with their rows. A queue is read
 * only if its counts show a change that a row does not explain, and otherwise rarely. Two calls at
 * once are harmless.
 *
 * @returns the figures for the alarms, and the first error. It never throws.
 */
export async function importQueues(context: OperationsContext, timeLeft: TimeLeft) {
  let error: string | undefined;
  const noteError = (caught: unknown): undefined => {
    error ??= errorText(caught);
  };
  const timeToRead = () => timeLeft() - RESERVE_MILLISECONDS;

  async function importKind(kind: DeadLetterKind): Promise<QueueReport | undefined> {
    const url = getQueueUrlOfKind(kind, context);
    if (url === undefined) return undefined;
    const readOpenCounters = () => readCounters(kind, context).catch(noteError);
    // Closes the undelivered rows whose subscriber has a receipt by now, and counts the open rows.
    // This runs before the queue is read, so that the reading deletes the copies of the rows that
    // were just closed.
    const closeAndCount = async () => {
      const openCounters = await readOpenCounters();
      if (kind !== "undelivered" || openCounters === undefined) return openCounters;
      const closing = closeHandled(openCounters, noteError, timeToRead, context);
      // The import and the alarms must get their time.
      const closedCount = await withDeadline(timeToRead() * 0.6, "DynamoDB", closing).catch(
        noteError,
      );
      return closedCount === 0 ? openCounters : readOpenCounters();
    };
    const [queueCounts, countersBefore] = await Promise.all([
      countMessages(url, context).catch(noteError),
      closeAndCount(),
    ]);
    const depth = queueCounts ? queueCounts.waiting + queueCounts.in_flight : 0;
    const queue = queueCounts &&
      countersBefore && { kind, url, depth, ...queueCounts, open: countWithCopy(countersBefore) };
    if (queue?.depth === 0 && sumCounts(countersBefore ?? []) === 0) {
      await noteEmpty(kind, context).catch(noteError);
      return { open: 0, hasNew: false };
    }
    const isRead = queue && (await importQueue(queue, timeToRead, context).catch(noteError));
    if (kind === "dead_letter") await applyWaitingResults(timeToRead, context).catch(noteError);

    const counters = await readOpenCounters();
    const open = counters && sumCounts(counters);
    const hasUnread = !isRead && depth > countWithCopy(counters ?? []);
    const since = isoTime(context.clock() - NEW_MILLISECONDS);
    return { open, hasNew: hasUnread || counters?.some(({ latest }) => latest.at > since) };
  }

  const [deadLetters, undelivered] = await Promise.all([
    importKind("dead_letter"),
    importKind("undelivered"),
  ]);
  return {
    open: deadLetters?.open,
    undelivered: undelivered?.open,
    hasNew: { deadLetters: deadLetters?.hasNew, undelivered: undelivered?.hasNew },
    error,
  };
}

/** A row without a copy in the queue explains no new message. */
const countWithCopy = (counters: readonly GroupCounter[]): number =>
  sumCounts(counters.filter(({ reason }) => reason !== "missed" && reason !== PAUSED_TOO_LONG));

/**
 * A queue also gets empty without an import: by a purge, or when SQS's late count catches up. The
 * last import has saved in `left` how many messages it left in the queue. With that old number, the
 * overview would take the next messages for copies.
 */
async function noteEmpty(kind: DeadLetterKind, context: OperationsContext): Promise<void> {
  const last = await readLastImport(kind, context);
  if (!last.left) return;
  const now = context.clock();
  const empty = { ...last, left: 0, left_at: now, removed: 0, surplus: 0 };
  await saveLastImport(kind, empty, context);
}

interface CountedQueue {
  readonly kind: DeadLetterKind;
  readonly url: string;
  readonly depth: number;
  readonly in_flight: number;
  /** The open rows that should have a copy in it. */
  readonly open: number;
}

/**
 * Reads the queue if its counts have changed, or if a reread is due. Then it saves the `LastImport`
 * for the next run.
 *
 * @returns false if the queue must not be read, because it has a dead-letter queue itself
 */
async function importQueue(
  queue: CountedQueue,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<boolean> {
  const { kind, depth, in_flight, open } = queue;
  const { clock } = context;
  const last = { left: 0, next_at: 0, taken_at: 0, ...(await readLastImport(kind, context)) };
  const save = (change: LastImport) =>
    saveLastImport(kind, { ...last, ...change, left_at: clock() }, context);
  const isUnchanged = last.surplus === depth - open && last.in_flight === in_flight;
  if (isUnchanged && clock() < last.next_at) {
    if (last.left !== depth) await save({ left: depth, removed: 0 });
    return true;
  }
  if (!(await mayReceive(kind, context))) return false;

  // Messages in flight show another reader, which would get the copies of a long group in the wrong
  // order.
  const result = await importQueueMessages(
    { ...queue, readsLongGroups: in_flight === 0 },
    timeLeft,
    context,
  );
  const removed = result.removed.length;
  const left = depth - removed;
  const nowOpen = open + result.created.size;
  const taken_at = depth < last.left ? clock() : last.taken_at;
  // If the time was too short, the next run continues for as long as it finds work.
  const hasMore = !result.isComplete && result.created.size + removed > 0;
  const pause = result.sent.size > 0 ? REREAD_LONG_GROUP_MILLISECONDS : REREAD_MILLISECONDS;
  const next_at = hasMore ? 0 : clock() + pause;
  await save({ left, removed, surplus: left - nowOpen, in_flight, next_at, taken_at });

  // If there are fewer copies than open rows, copies were taken. The app may have redriven them
  // itself.
  if (kind === "dead_letter" && result.isComplete && result.copied.size < nowOpen) {
    // If copies were taken recently, all open rows are checked. Otherwise only the new ones are: a
    // new copy can be taken before the sweeper has counted it.
    const since = clock() - TAKEN_MILLISECONDS;
    await resolveTakenCopies(
      result.copied,
      taken_at > since ? undefined : isoTime(since),
      timeLeft,
      context,
    );
  }
  return true;
}
