// Checks the notifications that an operator has sent again. The action Send again closes an
// undelivered row as soon as the subscriber's queue has the message. If that message is lost too,
// the sweeper reopens the row here.
//
// A "round" checks the rows that were closed from `resent_to` until `to`. It can take several runs,
// and meanwhile `resend` holds its `to` and its cursor.
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { queryRows } from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import { reopenRows } from "@todoke/core/dead-letters/store";
import type { MissedCheck as Check } from "@todoke/core/ops/missed-checks";
import { wasSentAgain } from "../dead-letters/receipts.ts";
import { isImported } from "../dead-letters/unread.ts";
import { findWaitReason } from "./left-queue.ts";
import { hasTime, type Run, STEP } from "./report.ts";
import { type CheckedSubscriber, queryUndeliveredRows, readAttempted } from "./subscriber.ts";
import { isMissedAgain } from "./undelivered-rows.ts";

const ROWS_PER_PAGE = 100;
/** A job notes its time before it sends, and closes the rows in the same invocation. */
const CLOSING_MILLISECONDS = limits.sweeperTimeoutSeconds * 1_000;

const MISSED_AGAIN = {
  reason: "missed",
  detail: "It was sent again, and the subscriber has still not handled it",
  facts: { case: "missed_again" },
} as const;

/**
 * Makes no call unless an operator has sent notifications again, and they have left the queue.
 *
 * @returns the new progress
 */
export async function checkResent(
  check: Check,
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<Check> {
  const latest = (subscriber.queue.resentAt ?? 0) + CLOSING_MILLISECONDS;
  // A round keeps its `to`, so that a steady flow of resends cannot postpone the check forever.
  let { to, cursor } = check.resend ?? { to: latest };
  if (to <= check.resent_to) return check;
  // Wait while a message may still be in the subscriber's queue, or may have failed again and have
  // no row yet.
  if (
    findWaitReason(check, { sentAt: to }) ||
    !(await isImported("undelivered", run.startedAt, run))
  )
    return { ...check, resend: { to, cursor } };

  const isInRound = (row: DeadLetterRow) => {
    const at = Date.parse(row.closed_at ?? "");
    return wasSentAgain(row) && at > check.resent_to && at <= to;
  };
  const filter = { kind: "undelivered", status: "resolved", subscriber: subscriber.name } as const;
  while (hasTime(run)) {
    const page = await queryRows(filter, { limit: ROWS_PER_PAGE, cursor }, run);
    for (const rows of inBatches(page.rows.filter(isInRound), STEP))
      await reopenMissed(rows, check, subscriber, run);
    cursor = page.next_cursor;
    if (cursor === undefined)
      return checkResent({ ...check, resent_to: to, resend: undefined }, subscriber, run);
  }
  return { ...check, resend: { to, cursor } };
}

async function reopenMissed(
  rows: readonly DeadLetterRow[],
  check: Check,
  subscriber: CheckedSubscriber,
  run: Run,
): Promise<void> {
  const events = rows.flatMap((row) => {
    const { event_id: eventId, event_type: eventType, event_id_guessed } = row;
    return eventId && eventType && !event_id_guessed ? { row, eventId, eventType } : [];
  });
  const attempted = await readAttempted(events, subscriber, run);
  const missed = events.map(async (event) => {
    const item = attempted.get(event);
    const eventRows =
      item?.doneAt === undefined ? await queryUndeliveredRows(event, subscriber, run) : [];
    return isMissedAgain(check, event.row, item, eventRows) ? event.row : [];
  });
  await reopenRows((await Promise.all(missed)).flat(), MISSED_AGAIN, run.timeLeft, run);
}
