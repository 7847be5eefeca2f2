// Checks reopened notifications, for the sweeper's check for missed notifications. A job that runs
// a handler again "reopens" a notification: it removes the receipt, and sends a new message. If
// that message is lost or never sent, the notification becomes undelivered. The job has stored the
// keys of the receipts in batches, so this also works for a subscriber whose other notifications
// cannot be checked.
import { limits } from "@todoke/core/base/limits";
import { findItems } from "@todoke/core/inbox/reads";
import type { MissedCheck as Check } from "@todoke/core/ops/missed-checks";
import {
  cursorAfterSubscriber,
  deleteReopened,
  listReopened,
  type ReopenedBatch,
} from "@todoke/core/ops/reopened";
import type { OpsTable } from "@todoke/core/ops/table";
import { toInboxClient } from "../base/items.ts";
import { isImported } from "../dead-letters/unread.ts";
import { findWaitReason } from "./left-queue.ts";
import { countOpenMissed, hasTime, type Run, storeMissed } from "./report.ts";
import { ATTEMPTED_COLUMNS, queryUndeliveredRows, toAttempted } from "./subscriber.ts";
import { isRowOfRerun } from "./undelivered-rows.ts";

const BATCHES_PER_PAGE = 25;

/** @returns the oldest batches of each subscriber that has any. Without any, it makes one call. */
export async function readReopened(table: OpsTable): Promise<ReadonlyMap<string, ReopenedBatch[]>> {
  const bySubscriber = new Map<string, ReopenedBatch[]>();
  for (let cursor: string | undefined; ; ) {
    const rows = await readPage(cursor, table);
    const subscriber = rows[0]?.subscriber;
    if (subscriber === undefined) return bySubscriber;
    bySubscriber.set(subscriber, filterBySubscriber(subscriber, rows));
    cursor = cursorAfterSubscriber(subscriber);
  }
}

const readPage = (cursor: string | undefined, table: OpsTable): Promise<ReopenedBatch[]> =>
  listReopened({ limit: BATCHES_PER_PAGE, cursor }, table);

const filterBySubscriber = (name: string, batches: readonly ReopenedBatch[]): ReopenedBatch[] =>
  batches.filter(({ subscriber }) => subscriber === name);

/** Checks one subscriber's batches that have left its queue. @param oldest from {@link readReopened} */
export async function checkReopened(
  oldest: readonly ReopenedBatch[],
  check: Check,
  run: Run,
): Promise<void> {
  for (let page = oldest; page[0] !== undefined; ) {
    // One at a time, so that the rows keep the order of a FIFO group.
    for (const batch of page) {
      if (!hasTime(run) || findWaitReason(check, { sentAt: batch.at })) return;
      if (!(await reportBatch(batch, check, run))) return;
      await deleteReopened(batch, run);
    }
    page = filterBySubscriber(page[0].subscriber, await readPage(page.at(-1)?.id, run));
  }
}

/** @returns false if a later run must check the batch again */
async function reportBatch(batch: ReopenedBatch, { inbox }: Check, run: Run): Promise<boolean> {
  const subscriber = { name: batch.subscriber };
  const keys = batch.events.map(({ key }) => key);
  const items = await findItems(toInboxClient(run, inbox), keys, { columns: ATTEMPTED_COLUMNS });
  const unhandled = batch.events.flatMap(({ event_id: eventId, event_type: eventType, key }) => {
    const { reopenedAt } = toAttempted(items.get(key) ?? {});
    // If the receipt was reopened at another time, it belongs to another batch, whose message may
    // still be in the queue.
    return reopenedAt === batch.at ? { eventId, eventType, reopenedAt } : [];
  });
  if (unhandled.length === 0) return true;
  // A failed message may still wait in the undelivered queue, and have no row yet.
  if (!(await isImported("undelivered", run.startedAt, run))) return false;
  if ((await countOpenMissed(subscriber, run)) >= limits.maxOpenMissed) return false;
  const missed = unhandled.map(async (event) => {
    const rows = await queryUndeliveredRows(event, subscriber, run);
    return rows.some((row) => isRowOfRerun(row, batch.at)) ? [] : event;
  });
  await storeMissed((await Promise.all(missed)).flat(), subscriber, run);
  return true;
}
