import { readSubscriberReport } from "@todoke/core/ops/subscribers";
import type { EventName } from "@todoke/core/subscriber/key";
import { parseStoredNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { createReceiptReader } from "../base/subscriber-receipts.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { reportsNoHandler } from "./replay-handlers.ts";

/** What a subscriber would do with a notification now, by its receipts and its handlers. */
export type Reaction = Extract<
  c.SubscriberForecast,
  "gets" | "unchecked" | "handled" | "no_handler"
>;

/**
 * Reads what a subscriber would do with these notifications, if they reached it now.
 *
 * @returns a function that gives the reaction to each of the events
 */
export async function readSubscriberReactions(
  { endpoint, inbox }: Subscription,
  events: readonly EventName[],
  context: OperationsContext,
): Promise<(event: EventName) => Reaction> {
  if (inbox === undefined || events.length === 0) return () => "unchecked";
  const report = (await readSubscriberReport(endpoint, context)) ?? {};
  const readReceipts = createReceiptReader(report, inbox, context);
  const distinct = new Map(events.map((event) => [toEventNameKey(event), event]));
  const receipts = (await readReceipts?.([...distinct.values()])) ?? [];
  const handled = new Set(receipts.map(({ event }) => toEventNameKey(event)));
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
