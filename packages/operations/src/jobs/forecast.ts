// What sending again would do with each event, for the preview of a job.
import type { ProgressColumns } from "@todoke/core/ops/columns";
import { readSubscriberReport } from "@todoke/core/ops/subscribers";
import type { EventName } from "@todoke/core/subscriber/key";
import { parseStoredNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { createReceiptReader } from "../base/subscriber-receipts.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { reportsNoHandler } from "./replay-handlers.ts";

/** One selected event or undelivered notification. */
export interface Forecast {
  readonly event_type: string;
  /** What the job would do with it: `sent`, or why it is not sent. */
  readonly job: c.JobForecast;
  /** What each subscriber would do with it. */
  readonly deliveries: readonly {
    subscriber: string;
    forecast: c.SubscriberForecast | c.RerunSkip;
  }[];
}

/** One event that a former subscriber has handled: see former-subscribers.ts. */
export type Former = Omit<c.FormerSubscriber, "count">;

export interface PageForecast {
  readonly forecasts: readonly Forecast[];
  readonly former: readonly Former[];
}

/** What a subscriber would do with a notification now, by its receipts and its handlers. */
export type Reaction = Extract<
  c.SubscriberForecast,
  "gets" | "unchecked" | "handled" | "no_handler"
>;

/**
 * The forecasts with which a handler may run. `no_handler` and `unchecked` are among them, because
 * a subscriber that has just taken over a handler has not reported it yet, or has never run.
 */
export const MAY_RUN = ["gets", "no_handler", "unchecked"];

/**
 * Reads what a subscriber would do with these notifications, if they reached it now.
 *
 * @param handledBy epoch milliseconds; a later receipt does not count
 * @returns a function that gives the reaction to each of the events
 */
export async function readReactions(
  { inbox, report }: { readonly inbox: string; readonly report: ProgressColumns },
  events: readonly EventName[],
  context: OperationsContext,
  handledBy = Infinity,
): Promise<(event: EventName) => Reaction> {
  // Undefined if it is not certain where the receipts are. Then no event counts as handled.
  const readReceipts = createReceiptReader(report, inbox, context);
  const distinct = new Map(events.map((event) => [toEventNameKey(event), event]));
  const found = (await readReceipts?.([...distinct.values()])) ?? [];
  const handled = new Set(
    found
      .filter(({ receipts }) => receipts.every(({ done_at }) => Number(done_at?.N) <= handledBy))
      .map(({ event }) => toEventNameKey(event)),
  );
  // An event counts as handled only with a receipt under each name that the subscriber has used.
  // But after a change of `name`, a receipt under the new name alone makes the subscriber skip the
  // event. So `gets` is certain only with one name.
  const isCertain =
    readReceipts && new Set(parseStoredNames(report).map(({ name }) => name)).size === 1;
  return (event) => {
    if (handled.has(toEventNameKey(event))) return "handled";
    if (reportsNoHandler(report, event.eventType)) return "no_handler";
    return isCertain ? "gets" : "unchecked";
  };
}

/**
 * Like {@link readReactions}, for a job that reads no receipts itself. It never throws, because one
 * unreadable inbox must not hide the other subscribers.
 */
export async function readSubscriberReactions(
  { endpoint, inbox }: Subscription,
  events: readonly EventName[],
  context: OperationsContext,
): Promise<(event: EventName) => Reaction> {
  const unchecked = (): Reaction => "unchecked";
  if (inbox === undefined || events.length === 0) return unchecked;
  return readSubscriberReport(endpoint, context)
    .then((report = {}) => readReactions({ inbox, report }, events, context))
    .catch(() => unchecked);
}

/** Returns each distinct entry once, with its `count`. */
export const countEqual = <Entry extends object>(entries: readonly Entry[]) =>
  [...Map.groupBy(entries, (entry) => JSON.stringify(entry)).values()].flatMap((equal) =>
    equal.slice(0, 1).map((entry) => ({ ...entry, count: equal.length })),
  );

export const toEventName = (row: Pick<c.Receipt, "event_id" | "event_type">): EventName => ({
  eventId: row.event_id,
  eventType: row.event_type ?? "",
});

/**
 * The key includes the type, because two components on one topic can publish the same id with
 * different types.
 */
export const toEventNameKey = ({ eventId, eventType }: EventName): string =>
  JSON.stringify([eventId, eventType]);
