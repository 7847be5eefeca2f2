// Receipts belong to one subscriber. If a handler has moved, its new subscriber has none for the earlier
// events, and would do their work again. Only the team knows whether it is the same work, so this warns.

import type { ProgressColumns } from "@todoke/core/ops/columns";
import { listSubscriberReports } from "@todoke/core/ops/subscribers";
import { REPEAT_MILLISECONDS } from "@todoke/core/telemetry/progress";
import { storedNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { readSubscriberItems } from "../base/subscriber-receipts.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { nameOf } from "./forecast.ts";
import { reportsNoHandler } from "./replay-handlers.ts";

/** An undelivered notification can be sent after its inbox row has expired. */
type RecordedEvent = Pick<c.Receipt, "event_id" | "event_type" | "recorded_at">;

/** One event that one subscriber has handled. */
export type Former = Omit<c.FormerSubscriber, "count">;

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
  const deployed = subscriptions.flatMap((one) =>
    one.own ? { ...one, report: reports.find(({ id }) => id === one.endpoint) ?? {} } : [],
  );
  const target = deployed.find(({ name }) => name === recipient);
  const others = deployed.filter((one) => one !== target && !hasReceiptsOf(target, one.report));
  // A report stays when its queue is deleted. The queue may only have been replaced, as for FIFO.
  const removed = reports.filter(
    (report) =>
      !subscriptions.some(({ endpoint }) => endpoint === report.id) &&
      !deployed.some((one) => hasReceiptsOf(one, report) || mayContinue(one, report)),
  );
  const found = await Promise.all(others.map((one) => ofDeployed(rows, one, context)));
  return [...found.flat(), ...ofRemoved(rows, removed)];
}

type Deployed = Subscription & { readonly report: ProgressColumns };

/** Two functions with one `name` and one inbox share their receipts. */
const hasReceiptsOf = (one: Deployed | undefined, { names }: ProgressColumns): boolean =>
  [...(names ?? [])].some((name) => one?.report.names?.has(name));

/** It has the inbox of this report, and has not run since it got its queue. */
const mayContinue = ({ inbox, report }: Deployed, earlier: ProgressColumns): boolean =>
  report.names === undefined && storedNames(earlier).some((one) => one.inbox === inbox);

/** Each shows that it was handled. */
const COLUMNS = ["done_at", "reopened_at"];

async function ofDeployed(
  rows: readonly RecordedEvent[],
  { name: subscriber, inbox, types, report }: Deployed,
  context: OperationsContext,
): Promise<Former[]> {
  if (inbox === undefined) return [];
  const events = rows
    .map(nameOf)
    .filter(
      ({ eventType: type }) => types?.includes(type) === false || reportsNoHandler(report, type),
    );
  const names = storedNames(report).flatMap((one) => (one.inbox === inbox ? one.name : []));
  // One unreadable inbox must not prevent a replay to another subscriber.
  const itemOf = await readSubscriberItems(events, { inbox, names }, COLUMNS, context).catch(
    () => undefined,
  );
  const evidence = itemOf ? "receipts" : "unreadable";
  return events
    .filter(
      (event) => !itemOf || names.some((name) => COLUMNS.some((one) => itemOf(name, event)?.[one])),
    )
    .map(({ eventType: event_type }) => ({ subscriber, event_type, evidence }));
}

/** Access to an inbox ends with its subscriber. So this goes by its report. */
function ofRemoved(rows: readonly RecordedEvent[], reports: readonly ProgressColumns[]): Former[] {
  return rows.flatMap(({ event_type = "", recorded_at = "" }) => {
    const ranAfter = ({ finished_at = 0 }: ProgressColumns) =>
      finished_at + REPEAT_MILLISECONDS >= Date.parse(recorded_at);
    const hadHandler = (report: ProgressColumns) =>
      report.all_handlers?.has(event_type) || !reportsNoHandler(report, event_type);
    const names = reports
      .filter((report) => ranAfter(report) && hadHandler(report))
      .flatMap((report) => storedNames(report).map(({ name }) => name));
    return [...new Set(names)].map(
      (subscriber): Former => ({ subscriber, event_type, evidence: "removed" }),
    );
  });
}
