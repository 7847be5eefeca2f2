// Finds the subscribers that used to handle some events, for a warning in a job's preview. Receipts
// belong to one subscriber. If a handler has moved, its new subscriber has no receipts for the
// earlier events, and would do their work again. Only the team knows whether it is the same work,
// so the preview only warns.

import type { ProgressColumns } from "@todoke/core/ops/columns";
import { listSubscriberReports } from "@todoke/core/ops/subscribers";
import { findStoredRows, STORED_ROWS_COLUMNS } from "@todoke/core/subscriber/stored-rows";
import { REPEAT_MILLISECONDS } from "@todoke/core/telemetry/progress";
import { parseStoredNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { readSubscriberItems } from "../base/subscriber-receipts.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { type Former, toEventName } from "./forecast.ts";
import { reportsNoHandler } from "./replay-handlers.ts";

/** An undelivered notification can be sent after its inbox row has expired. */
type RecordedEvent = Pick<c.Receipt, "event_id" | "event_type" | "recorded_at">;

/**
 * @param recipient the subscriber that gets the events, unless they go to all
 * @returns the subscribers that have handled these events, and no longer have the handler
 */
export async function findFormerSubscribers(
  rows: readonly RecordedEvent[],
  recipient: string | undefined,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<Former[]> {
  if (rows.length === 0) return [];
  const reports = await listSubscriberReports(context);
  const deployed = subscriptions.flatMap((subscription) =>
    subscription.own
      ? { ...subscription, report: reports.find(({ id }) => id === subscription.endpoint) ?? {} }
      : [],
  );
  const target = deployed.find(({ name }) => name === recipient);
  const others = deployed.filter(
    (subscriber) => subscriber !== target && !sharesReceipts(target, subscriber.report),
  );
  // A report without a queue may be that of a removed subscriber. But the queue may only have been
  // replaced, as for FIFO, so a report that a deployed subscriber continues is left out.
  const removed = reports.filter(
    (report) =>
      !subscriptions.some(({ endpoint }) => endpoint === report.id) &&
      !deployed.some(
        (subscriber) => sharesReceipts(subscriber, report) || mayContinue(subscriber, report),
      ),
  );
  const formerDeployed = await Promise.all(
    others.map((subscriber) => findFormerDeployed(rows, subscriber, context)),
  );
  return [...formerDeployed.flat(), ...findFormerRemoved(rows, removed)];
}

type Deployed = Subscription & { readonly report: ProgressColumns };

/** Two functions with one `name` and one inbox share their receipts. */
const sharesReceipts = (subscriber: Deployed | undefined, { names }: ProgressColumns): boolean =>
  [...(names ?? [])].some((name) => subscriber?.report.names?.has(name));

/**
 * Whether a subscriber may continue the one that wrote the `earlier` report: it has the same inbox,
 * and has not run since it got its queue.
 */
const mayContinue = ({ inbox, report }: Deployed, earlier: ProgressColumns): boolean =>
  report.names === undefined && parseStoredNames(earlier).some((stored) => stored.inbox === inbox);

/** Each of these columns shows that the subscriber has handled the event. */
const HANDLED_COLUMNS = ["done_at", "reopened_at"];
const COLUMNS = [...HANDLED_COLUMNS, ...STORED_ROWS_COLUMNS];

/**
 * Finds the events that a deployed subscriber has handled, and for which it now has no handler or
 * filters them out. An unfinished one counts if its rows are committed, because another subscriber
 * would write them again.
 */
async function findFormerDeployed(
  rows: readonly RecordedEvent[],
  { name: subscriber, inbox, types, report }: Deployed,
  context: OperationsContext,
): Promise<Former[]> {
  if (inbox === undefined) return [];
  const events = rows
    .map(toEventName)
    .filter(
      ({ eventType: type }) => types?.includes(type) === false || reportsNoHandler(report, type),
    );
  const names = parseStoredNames(report).flatMap((stored) =>
    stored.inbox === inbox ? stored.name : [],
  );
  // One unreadable inbox must not prevent a replay to another subscriber.
  const findItem = await readSubscriberItems(events, { inbox, names }, COLUMNS, context).catch(
    () => undefined,
  );
  return events.flatMap((event): Former | [] => {
    const former = { subscriber, event_type: event.eventType };
    if (findItem === undefined) return { ...former, evidence: "unreadable" };
    const items = names.map((name) => findItem(name, event) ?? {});
    if (items.some(findStoredRows)) return { ...former, evidence: "receipts", unfinished: true };
    const hasHandled = items.some((item) => HANDLED_COLUMNS.some((column) => item[column]));
    return hasHandled ? { ...former, evidence: "receipts" } : [];
  });
}

/**
 * Todoke cannot read the inbox of a removed subscriber, so this decides by the subscriber's last
 * report.
 */
function findFormerRemoved(
  rows: readonly RecordedEvent[],
  reports: readonly ProgressColumns[],
): Former[] {
  return rows.flatMap(({ event_type = "", recorded_at = "" }) => {
    // A process usually reports only once in `REPEAT_MILLISECONDS`, so the last run can be that
    // much later.
    const ranAfter = ({ finished_at = 0 }: ProgressColumns) =>
      finished_at + REPEAT_MILLISECONDS >= Date.parse(recorded_at);
    const hadHandler = (report: ProgressColumns) =>
      report.all_handlers?.has(event_type) || !reportsNoHandler(report, event_type);
    const names = reports
      .filter((report) => ranAfter(report) && hadHandler(report))
      .flatMap((report) => parseStoredNames(report).map(({ name }) => name));
    return [...new Set(names)].map(
      (subscriber): Former => ({ subscriber, event_type, evidence: "removed" }),
    );
  });
}
