// Stores missed notifications as undelivered, so that an operator sees them. It does not send them
// again, because the subscriber's queue may have been purged on purpose.
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { countMatches } from "@todoke/core/dead-letters/queries";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import type { MissedCheck as Check } from "@todoke/core/ops/missed-checks";
import type { EventName } from "@todoke/core/subscriber/key";
import type { OperationsContext } from "../base/context.ts";
import { isImported } from "../dead-letters/unread.ts";
import { ENVELOPE_COLUMNS, toEnvelope } from "../events/envelope.ts";
import { readRows } from "../events/events.ts";
import { findWaitReason } from "./left-queue.ts";
import {
  type CheckedSubscriber,
  queryUndeliveredRows,
  readAttempted,
  readFilterHold,
} from "./subscriber.ts";
import { type Guess, type Unhandled, wasHandled } from "./wanted.ts";

/** One invocation of the sweeper function. */
export interface Run extends OperationsContext {
  /** Epoch milliseconds. The run has read nothing before this time. */
  readonly startedAt: number;
  readonly timeLeft: TimeLeft;
}

/**
 * The last 8 seconds are for the step that is running, and for saving how far the check has come.
 */
export const hasTime = ({ timeLeft }: Run): boolean => timeLeft() > 8_000;

/**
 * The events of one step. They are stored one transaction at a time, so the rows keep the order of
 * a FIFO group, also after a crash.
 */
export const STEP = { maxEntries: 10 };

/** The error text of a row. */
const DETAILS: Record<Guess | "rerun_missed" | "rerun_expired", string> = {
  handler_late: "The handler came after the first events of its type",
  handler_back: "The handler was off for a while, and is back",
  rerun_missed: "A job has removed its receipt to run it again, and it has no new receipt",
  rerun_expired:
    "A job has removed its receipt to run it again. It has no new receipt, and its event has expired",
};

/**
 * Stores the unhandled events that are missed, in their order. It stops at the first one that
 * cannot be decided or stored now.
 *
 * @returns undefined if each event now has a row or a receipt. Otherwise the time at which the
 * check stops (`checked_to`), and why (`hold`): for example `behind` if the run has no time left,
 * `queue` if a message may still be in a queue, or `too_many` at the limit of open rows.
 */
export async function reportMissed(
  unhandled: readonly Unhandled[],
  check: Check,
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<Pick<Check, "checked_to" | "hold"> | undefined> {
  /** How many more open missed rows this subscriber may get. It is read at the first miss. */
  let room: number | undefined;
  for (const events of inBatches(unhandled, STEP)) {
    const stop = (hold: Check["hold"], at = events[0]) => at && { checked_to: at.recordedAt, hold };
    if (!hasTime(run)) return stop("behind");
    const unaccounted = await findUnaccounted(events, subscriber, run);
    // An event that is pending, or may still be in the queue, can still get its receipt.
    const waiting = unaccounted.find((event) => findWaitReason(check, event));
    const missed = waiting ? unaccounted.slice(0, unaccounted.indexOf(waiting)) : unaccounted;
    if (missed.length > 0) {
      if (room === undefined) {
        const hold = await readFilterHold(subscriber, run);
        if (hold) return stop(hold);
        // A failed message may still wait in the undelivered queue, and have no row yet.
        if (!(await isImported("undelivered", run.startedAt, run))) return stop("queue");
        room = Math.max(0, limits.maxOpenMissed - (await countOpenMissed(subscriber, run)));
      }
      await storeMissed(missed.slice(0, room), subscriber, run);
      if (missed.length > room) return stop("too_many", missed[room]);
      room -= missed.length;
    }
    if (waiting) return stop(findWaitReason(check, waiting), waiting);
  }
  return undefined;
}

/**
 * The events that have neither a receipt nor an undelivered row. The receipts are read again,
 * because the first read was eventually consistent, which costs half.
 */
async function findUnaccounted(
  events: readonly Unhandled[],
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<Unhandled[]> {
  const [attempted, ...rows] = await Promise.all([
    readAttempted(events, subscriber, run),
    ...events.map((event) => queryUndeliveredRows(event, subscriber, run)),
  ]);
  return events.filter(
    (event, index) => !wasHandled(attempted.get(event)) && rows[index]?.length === 0,
  );
}

type Named = Pick<CheckedSubscriber, "name">;

export const countOpenMissed = ({ name: subscriber }: Named, run: Run): Promise<number> =>
  countMatches({ kind: "undelivered", status: "open", reason: "missed", subscriber }, run);

interface Missed extends EventName {
  readonly guess?: Guess | undefined;
  /** Set if a rerun has reopened the notification's receipt. Epoch milliseconds. */
  readonly reopenedAt?: number;
}

/**
 * Stored in place of a notification that has expired. The action "Send again" leaves such a row
 * out.
 */
const NO_MESSAGE = { body: "{}", messageAttributes: {}, groupId: undefined };

export async function storeMissed(
  missed: readonly Missed[],
  { name }: Named,
  run: Run,
): Promise<void> {
  const ids = missed.map(({ eventId }) => eventId);
  const rows = await readRows(ids, run, ENVELOPE_COLUMNS);
  const at = run.clock();
  const failures = missed.flatMap((event): FailedMessage | [] => {
    const { eventId, eventType, guess, reopenedAt } = event;
    const row = rows.get(eventId);
    // An admin can run an event again on its last day, and must still learn that this has failed.
    const isExpiredRerun = reopenedAt !== undefined && row === undefined;
    // The event was erased a moment ago, or has expired.
    if (row?.notification === undefined && !isExpiredRerun) return [];
    const rerun = isExpiredRerun ? "rerun_expired" : "rerun_missed";
    const errorCase = reopenedAt === undefined ? guess : rerun;
    // Two runs that find the same miss store one row.
    const hash = sha256Hex(`${name} ${eventId}`).slice(0, 32);
    const id = reopenedAt === undefined ? `missed-${hash}` : `missed-${hash}-${reopenedAt}`;
    const { groupId, ...message } = row?.notification
      ? toEnvelope(event, row, row.notification, run)
      : NO_MESSAGE;
    return {
      id,
      sourceMessageId: id,
      kind: "undelivered",
      reason: "missed",
      ...(errorCase && { detail: DETAILS[errorCase], facts: { case: errorCase } }),
      receiveCount: 0,
      eventId,
      eventType,
      subscriber: name,
      message,
      messageGroupId: groupId,
      at,
    };
  });
  await storeFailures(failures, run.timeLeft, run);
}
