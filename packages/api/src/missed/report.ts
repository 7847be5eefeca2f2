// Stores missed notifications as undelivered. It sends nothing, because a purge can be on purpose.
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import type { MissedCheckColumns as Check } from "@todoke/core/ops/columns";
import type { OperationsContext } from "../base/context.ts";
import { countMatches } from "../dead-letters/query.ts";
import { isImported } from "../dead-letters/unread.ts";
import { ENVELOPE_COLUMNS, toEnvelope } from "../events/envelope.ts";
import { readRows } from "../events/events.ts";
import { type Guess, type Unhandled, waitOf } from "./rule.ts";
import { type CheckedSubscriber, readAttempted, readFilterHold, readRowsOf } from "./subscriber.ts";

/** One invocation of the sweeper function. */
export interface Run extends OperationsContext {
  /** Epoch milliseconds. Nothing was read before. */
  readonly startedAt: number;
  readonly timeLeft: TimeLeft;
}

/** The rest is for the step that is running, and for saving how far the check has come. */
export const hasTime = ({ timeLeft }: Run): boolean => timeLeft() > 8_000;

/** One transaction at a time. So the rows keep the order of a FIFO group, also after a crash. */
export const STEP = { maxEntries: 10 };

const DETAILS: Record<Guess, string> = {
  handler_late: "The handler came after the first events of its type",
  handler_back: "The handler was off for a while, and is back",
};

/** @returns undefined if each event now has a row or a receipt. Otherwise where the check stops, and why. */
export async function reportMissed(
  unhandled: readonly Unhandled[],
  check: Check,
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<Pick<Check, "checked_to" | "hold"> | undefined> {
  let room: number | undefined;
  for (const events of inBatches(unhandled, STEP)) {
    const stop = (hold: Check["hold"], at = events[0]) => at && { checked_to: at.recordedAt, hold };
    if (!hasTime(run)) return stop("behind");
    const unknown = await withoutRowOrReceipt(events, subscriber, run);
    const waiting = unknown.find((event) => waitOf(check, event));
    const missed = waiting ? unknown.slice(0, unknown.indexOf(waiting)) : unknown;
    if (missed.length > 0) {
      if (room === undefined) {
        const hold = await readFilterHold(subscriber, run);
        if (hold) return stop(hold);
        if (!(await isImported("undelivered", run.startedAt, run))) return stop("queue");
        room = Math.max(0, limits.maxOpenMissed - (await countOpen(subscriber, run)));
      }
      await store(missed.slice(0, room), subscriber, run);
      if (missed.length > room) return stop("too_many", missed[room]);
      room -= missed.length;
    }
    if (waiting) return stop(waitOf(check, waiting), waiting);
  }
  return undefined;
}

/** The first read of the receipts was eventually consistent, which costs half. */
async function withoutRowOrReceipt(
  events: readonly Unhandled[],
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<Unhandled[]> {
  const [attempted, ...rows] = await Promise.all([
    readAttempted(events, subscriber, run),
    ...events.map((event) => readRowsOf(event, subscriber, run)),
  ]);
  return events.filter(
    (event, index) => attempted.get(event)?.doneAt === undefined && rows[index]?.length === 0,
  );
}

const countOpen = ({ name: subscriber }: CheckedSubscriber, run: Run): Promise<number> =>
  countMatches({ kind: "undelivered", status: "open", reason: "missed", subscriber }, run);

async function store(missed: readonly Unhandled[], { name }: CheckedSubscriber, run: Run) {
  const ids = missed.map(({ eventId }) => eventId);
  const rows = await readRows(ids, run, ENVELOPE_COLUMNS);
  const at = run.clock();
  const failures = missed.flatMap(({ eventId, eventType, guess }): FailedMessage | [] => {
    const row = rows.get(eventId);
    // It was erased a moment ago, or has expired.
    if (row?.notification === undefined) return [];
    // Two runs that find the same miss store one row.
    const id = `missed-${sha256Hex(`${name} ${eventId}`).slice(0, 32)}`;
    const { groupId, ...message } = toEnvelope({ eventId, eventType }, row, row.notification, run);
    return {
      id,
      sourceMessageId: id,
      kind: "undelivered",
      reason: "missed",
      ...(guess && { detail: DETAILS[guess], facts: { case: guess } }),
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
