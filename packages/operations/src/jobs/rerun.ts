// Running again is a replay that first reopens the subscriber's receipts.
import { abortBefore } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
import { saveReopened } from "@todoke/core/ops/reopened";
import type { EventName } from "@todoke/core/subscriber/key";
import {
  REOPEN_COLUMNS,
  type Rerun,
  reopenReceipt,
  whyNotByEarlierName,
  whyNotReopened,
} from "@todoke/core/subscriber/reopen";
import { hasAllNames, storedNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { inboxOf } from "../base/items.ts";
import { readSubscriberItems } from "../base/subscriber-receipts.ts";
import type * as c from "../contract.ts";
import { nameOf } from "./forecast.ts";
import { reportsNoHandler } from "./replay-handlers.ts";
import type { Target } from "./replay-target.ts";
import type { Worker } from "./worker.ts";

/**
 * The name with which today's code writes its receipts. A function with several subscribers has none,
 * because the message would also reach those that have not handled the event.
 */
function receiptNameOf({ report, inbox }: Target): string | undefined {
  const current = storedNames(report).filter(
    (one) => report.created?.includes(`${one.inbox}/${one.name}`) ?? true,
  );
  if (!hasAllNames(report) || new Set(current.map(({ name }) => name)).size !== 1) return undefined;
  return current.find((one) => one.inbox === inbox)?.name;
}

export interface Confirmed extends Rerun {
  /** By default, all. */
  readonly eventTypes?: readonly string[] | undefined;
}

/** Of one event. It has `key` or `skip`. */
interface Verdict {
  /** Of the receipt that can be reopened. */
  readonly key?: string | undefined;
  readonly wasReopened?: boolean;
  readonly skip?: c.RerunSkip;
}

export async function readRerunnable(
  rows: readonly InboxRow[],
  rerun: Confirmed,
  target: Target,
  context: OperationsContext,
): Promise<(row: InboxRow) => Verdict> {
  const name = receiptNameOf(target);
  if (name === undefined) return () => ({ skip: "receipts_unknown" });
  const { inbox, report } = target;
  const names = [...new Set(storedNames(report).map((one) => one.name))];
  const itemOf = await readSubscriberItems(
    rows.map(nameOf),
    { inbox, names },
    REOPEN_COLUMNS,
    context,
  );
  return (row) => {
    const event = nameOf(row);
    // The report can be older than a deploy. But a skipped event can be selected again, and a removed
    // receipt cannot be restored.
    if (reportsNoHandler(report, event.eventType)) return { skip: "handler_gone" };
    const item = itemOf(name, event);
    const earlier = names.filter((one) => one !== name).map((one) => itemOf(one, event));
    const skip =
      earlier.map((one) => one && whyNotByEarlierName(one)).find(Boolean) ??
      whyNotReopened(item, rerun);
    if (skip) return { skip };
    // The preview has left out an event that was still pending, and a type that had no handler.
    const isNew =
      Date.parse(row.sent_at ?? "") > rerun.handledBy ||
      rerun.eventTypes?.includes(event.eventType) === false;
    if (isNew) return { skip: "not_confirmed" };
    return { key: item?.event_id?.S, wasReopened: item?.reopened_by !== undefined };
  };
}

/**
 * Call it just before their messages are sent. It first stores the row from which the sweeper checks
 * that they get a new receipt. So none is forgotten if the job is stopped, or never continues.
 *
 * @returns the result of {@link reopenReceipt} for each event, in the order given
 */
export async function reopenAll(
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
    events.map(({ key }) => reopenReceipt(inboxOf(context, inbox), key, rerun, options)),
  );
}
