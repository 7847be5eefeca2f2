// Checks whether the alert for a group of dead letters can end, once the group has no open rows.
// A group also closes when its work only moves: to a subscriber's queue after Send again, or to
// another group after a redrive that fails with another error. The alert must stay open then.
//
// `followClosedGroup` has three steps:
// 1. Look for the group's rows in the other open groups of dead letters.
// 2. For each notification that was sent again, look for the subscriber's receipt. Without one,
//    find out whether it has failed again, or may still be in the queue.
// 3. Look for rows that were sent again and missed.
import { isoTime } from "@todoke/core/base/time";
import type { GroupCounter } from "@todoke/core/dead-letters/items";
import {
  countByGroup,
  type DeadLetterFilter,
  queryByEvent,
  queryRows,
} from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import type { OperationsContext } from "@todoke/operations/base/context";
import { InboxDenied } from "@todoke/operations/base/subscriber-receipts";
import type * as c from "@todoke/operations/contract";
import { openInboxes, pickHandled, wasSentAgain } from "@todoke/operations/dead-letters/receipts";

/** A group with an alert, and without open rows. Times are epoch milliseconds. */
export interface ClosedGroup {
  readonly id: string;
  /** Its first and its latest failure. */
  readonly since: number;
  readonly lastAt: number;
  /**
   * The group's reason is `missed`. `lastAt` is then when the check found the latest missed
   * notification that an alert has counted.
   */
  readonly isMissed?: boolean | undefined;
  /** Its rows were sent again and missed. They have kept their positions, which can be of any age. */
  readonly isReopened?: boolean | undefined;
  /** What the last run has found. */
  readonly followed: Followed | undefined;
}

/** What has become of the rows of a closed group. */
export interface Followed {
  /**
   * Some rows are open in another group, may still be in a subscriber's queue, or are not checked
   * yet.
   */
  readonly isOpen: boolean;
  /** Some rows were sent again, and nothing shows that the subscriber has handled them. */
  readonly hasUnconfirmed: boolean;
  /** The rows up to this position need no second check. */
  readonly cursor?: string | undefined;
}

/** A row can be imported after a newer one, so it can be older than the alert's first failure. */
const MARGIN_MILLISECONDS = 3_600_000;
const ROWS_PER_PAGE = 250;
/** Enough to find one moved row among those that the other group had before. */
const MOVED_ROWS = 50;
const ROWS_PER_EVENT = 50;
/** SQS's counts can be a minute late, and the sweeper imports a new failure a minute later. */
const ARRIVAL_MILLISECONDS = 2 * 60_000;
/** A queue that flows without failures has delivered a message after this time. */
const DELIVERY_MILLISECONDS = 15 * 60_000;

/** @returns the time before which the group has no rows, if that is known */
export const findEarliestPosition = ({ isReopened, since }: ClosedGroup): string | undefined =>
  isReopened ? undefined : isoTime(since - MARGIN_MILLISECONDS);

/**
 * @param counters of the open dead letters
 * @param end epoch milliseconds. The next run continues with the rows that are left then.
 */
export async function followClosedGroup(
  group: ClosedGroup,
  counters: readonly GroupCounter[],
  overview: c.Overview,
  end: number,
  context: OperationsContext,
): Promise<Followed> {
  if (await hasMoved(group, counters, context)) return { isOpen: true, hasUnconfirmed: false };
  const from = findEarliestPosition(group);
  const filter = { kind: "undelivered", status: "resolved", group: group.id, from } as const;
  let { cursor, hasUnconfirmed = false } = group.followed ?? {};
  do {
    const request = { limit: ROWS_PER_PAGE, cursor, oldestFirst: true };
    const page = await queryRows(filter, request, context);
    const sent = page.rows.filter(
      (row) => wasSentAgain(row) && Date.parse(row.closed_at ?? "") >= group.since,
    );
    const { isReadable, missing } = await findWithoutReceipt(sent, context);
    for (const row of missing) {
      if (context.clock() > end) return { isOpen: true, hasUnconfirmed, cursor };
      const result = isReadable ? await checkResentRow(row, overview, context) : "unconfirmed";
      if (result === "open") return { isOpen: true, hasUnconfirmed, cursor };
      hasUnconfirmed ||= result === "unconfirmed";
      cursor = row.position;
    }
    if (page.next_cursor === undefined) {
      hasUnconfirmed ||= await wasMissedAgain(group, context);
      return { isOpen: false, hasUnconfirmed, cursor: page.rows.at(-1)?.position ?? cursor };
    }
    cursor = page.next_cursor;
  } while (context.clock() <= end);
  return { isOpen: true, hasUnconfirmed, cursor };
}

/**
 * Whether a redriven row of the group has failed again, and is now open in another group. That
 * group has then had a failure after this group's last one. But the row keeps its old position, so
 * only the rows up to that last failure are searched.
 */
async function hasMoved(
  { id, lastAt }: ClosedGroup,
  counters: readonly GroupCounter[],
  context: OperationsContext,
): Promise<boolean> {
  const to = isoTime(lastAt);
  const countersWithLaterFailure = counters.filter(({ latest }) => latest.at > to);
  for (const group of new Set(countersWithLaterFailure.map((counter) => counter.group))) {
    const filter = { kind: "dead_letter", status: "open", group, to } as const;
    if (await hasRowFrom(id, filter, context)) return true;
  }
  return false;
}

/**
 * Whether a row of the group was sent again, and the check for missed notifications then found that
 * the subscriber has missed it. Such a row reopens in another group, with the reason `missed` and
 * its own alert. Its first group then has no row without a receipt, but is not over.
 */
async function wasMissedAgain(
  { id, since, lastAt, isMissed }: ClosedGroup,
  context: OperationsContext,
): Promise<boolean> {
  const period = { from: isoTime(since), to: isMissed ? undefined : isoTime(lastAt) };
  // An operator may already have sent it once more.
  for (const status of ["open", "resolved"] as const) {
    const filter = { kind: "undelivered", status, ...period } as const;
    for (const group of (await countByGroup(filter, context)).keys())
      if (group !== id && (await hasRowFrom(id, { ...filter, group, reason: "missed" }, context)))
        return true;
  }
  return false;
}

/** Whether one of the newest rows that match the filter was once in `group`. */
async function hasRowFrom(
  group: string,
  filter: DeadLetterFilter,
  context: OperationsContext,
): Promise<boolean> {
  const { rows } = await queryRows(filter, { limit: MOVED_ROWS }, context);
  return rows.some(({ former = [] }) => former.some(({ was }) => was?.group === group));
}

/**
 * @param rows of one group, and so of one subscriber
 * @returns all rows as `missing` if the subscriber's receipts cannot be read
 */
async function findWithoutReceipt(
  rows: readonly DeadLetterRow[],
  context: OperationsContext,
): Promise<{ isReadable: boolean; missing: readonly DeadLetterRow[] }> {
  const [readReceipts] = (await openInboxes(rows, context)).values();
  const handled =
    readReceipts &&
    (await pickHandled(rows, readReceipts).catch((error: unknown) => {
      if (error instanceof InboxDenied) return undefined;
      throw error;
    }));
  return { isReadable: !!handled, missing: rows.filter((row) => !handled?.includes(row)) };
}

/**
 * For a notification that was sent again, and has no receipt. If it fails again, it gets a new row,
 * so the event's latest row decides.
 *
 * @returns `open` if it has failed again, or may still be in the queue. `closed` if its latest row
 * was closed without being sent again. `unconfirmed` if it has left the queue without a receipt.
 */
async function checkResentRow(
  row: DeadLetterRow,
  overview: c.Overview,
  context: OperationsContext,
): Promise<"open" | "closed" | "unconfirmed"> {
  const eventId = row.event_id_guessed ? undefined : row.event_id;
  const newestFirst = eventId ? await queryByEvent(eventId, ROWS_PER_EVENT, context) : [];
  const latest =
    newestFirst.find(
      ({ kind, subscriber, event_type }) =>
        kind === row.kind && subscriber === row.subscriber && event_type === row.event_type,
    ) ?? row;
  if (latest.status === "open") return "open";
  if (!wasSentAgain(latest)) return "closed";
  const sinceSent = context.clock() - Date.parse(latest.closed_at ?? "");
  // No receipt is ever written if the subscriber has no handler and skips the notification, or if
  // an operator purges the queue.
  return mayBeQueued(row.subscriber, sinceSent, overview) ? "open" : "unconfirmed";
}

function mayBeQueued(
  name: string | undefined,
  sinceSentMilliseconds: number,
  { subscribers }: c.Overview,
): boolean {
  const { progress } = subscribers?.find((subscriber) => subscriber.name === name) ?? {};
  // Without `waiting`, the number of messages in the queue is unknown.
  if (progress?.waiting === undefined || sinceSentMilliseconds < ARRIVAL_MILLISECONDS) return true;
  if (progress.waiting === 0) return false;
  const flows = progress.state === "flowing" && progress.caught_up && !progress.retrying;
  return !flows || sinceSentMilliseconds < DELIVERY_MILLISECONDS;
}
