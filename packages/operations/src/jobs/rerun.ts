// A rerun makes a subscriber run events again that it has already handled. It is a replay that
// first reopens the subscriber's receipts, so that the subscriber does not skip the events.
import { abortBefore } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
import { saveReopened } from "@todoke/core/ops/reopened";
import type { EventName } from "@todoke/core/subscriber/key";
import {
  findEarlierNameObstacle,
  findReopenObstacle,
  REOPEN_COLUMNS,
  type Rerun,
  reopenReceipt,
} from "@todoke/core/subscriber/reopen";
import { hasAllNames, parseStoredNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { toInboxClient } from "../base/items.ts";
import { readSubscriberItems } from "../base/subscriber-receipts.ts";
import type * as c from "../contract.ts";
import { toEventName } from "./forecast.ts";
import { reportsNoHandler } from "./replay-handlers.ts";
import type { Target } from "./replay-target.ts";
import type { Worker } from "./worker.ts";

/**
 * The name with which the subscriber's deployed code writes its receipts. Undefined for a function
 * with several subscribers, because the message would also reach those that have not handled the
 * event.
 */
function findReceiptName({ report, inbox }: Target): string | undefined {
  const current = parseStoredNames(report).filter(
    (stored) => report.created?.includes(`${stored.inbox}/${stored.name}`) ?? true,
  );
  if (!hasAllNames(report) || new Set(current.map(({ name }) => name)).size !== 1) return undefined;
  return current.find((stored) => stored.inbox === inbox)?.name;
}

/**
 * What the admin has confirmed after the preview. Receipts that are newer than `handledBy` are not
 * part of it.
 */
export interface Confirmed extends Rerun {
  /** By default, all. */
  readonly eventTypes?: readonly string[] | undefined;
}

/** Whether one event can be run again. It has `key` or `skip`. */
interface ReceiptVerdict {
  /** The key of the receipt that can be reopened. */
  readonly key?: string | undefined;
  readonly wasReopened?: boolean;
  readonly skip?: c.RerunSkip;
}

/**
 * Reads the subscriber's receipts of these events.
 *
 * @returns a function that gives the verdict for one of them
 */
export async function readRerunnable(
  rows: readonly InboxRow[],
  rerun: Confirmed,
  target: Target,
  context: OperationsContext,
): Promise<(row: InboxRow) => ReceiptVerdict> {
  const name = findReceiptName(target);
  if (name === undefined) return () => ({ skip: "receipts_unknown" });
  const { inbox, report } = target;
  const names = [...new Set(parseStoredNames(report).map((stored) => stored.name))];
  const findItem = await readSubscriberItems(
    rows.map(toEventName),
    { inbox, names },
    REOPEN_COLUMNS,
    context,
  );
  return (row) => {
    const event = toEventName(row);
    // The report can be older than a deploy, and so be wrong. Skipping is still safer: a skipped
    // event can be selected again, but a removed receipt cannot be restored.
    if (reportsNoHandler(report, event.eventType)) return { skip: "handler_gone" };
    const item = findItem(name, event);
    const earlierItems = names
      .filter((otherName) => otherName !== name)
      .map((otherName) => findItem(otherName, event));
    const skip =
      earlierItems
        .map((earlierItem) => earlierItem && findEarlierNameObstacle(earlierItem))
        .find(Boolean) ?? findReopenObstacle(item, rerun);
    if (skip) return { skip };
    // The preview left out the events that were still pending, and the types that had no handler.
    // So the admin has not confirmed them.
    const isUnconfirmed =
      Date.parse(row.sent_at ?? "") > rerun.handledBy ||
      rerun.eventTypes?.includes(event.eventType) === false;
    if (isUnconfirmed) return { skip: "not_confirmed" };
    return { key: item?.event_id?.S, wasReopened: item?.reopened_by !== undefined };
  };
}

/**
 * Reopens the receipts of these events. Call it just before their messages are sent. It first
 * stores the row from which the sweeper checks that the events get a new receipt. So no event is
 * forgotten if the job is stopped, or never continues.
 *
 * @returns the result of {@link reopenReceipt} for each event, in the order given
 */
export async function reopenReceipts(
  events: readonly (EventName & { readonly key: string })[],
  handledBy: number,
  { name: subscriber, inbox }: Target,
  { job, context, timeLeft }: Worker,
) {
  if (events.length === 0) return [];
  const at = context.clock();
  const listed = events.map(({ eventId, eventType, key }) => ({
    event_id: eventId,
    event_type: eventType,
    key,
  }));
  await saveReopened({ subscriber, inbox, at, events: listed }, context);
  const rerun = { jobId: job.id, handledBy, at };
  const options = { abortSignal: abortBefore(timeLeft, 1_000) };
  return Promise.all(
    events.map(({ key }) => reopenReceipt(toInboxClient(context, inbox), key, rerun, options)),
  );
}
