// Marks the events of a list whose notification a subscriber is retrying after a failure. The state of
// such an event is "sent", so without the mark it would look like a success.
import { limits } from "@todoke/core/base/limits";
import { findRetryItemsOfEvent } from "@todoke/core/ops/by-event";
import { isWait } from "@todoke/core/retrying/rows";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { pickCurrentRetries } from "../retrying/of-event.ts";
import { listOwnSubscriptions } from "../retrying/readers.ts";
import { FIRST_ROWS, type RetryRow, readFirstRetries } from "../retrying/rows.ts";
import { findHandledLater } from "./undelivered.ts";

type SubscriberRetry = RetryRow & { readonly subscriber: string };

/**
 * Adds `retried_by`, the names of those subscribers. If nothing is retried, this takes one call to AWS,
 * and four more for each subscriber.
 */
export async function addRetriedBy(
  events: readonly c.Event[],
  context: OperationsContext,
): Promise<c.Event[]> {
  if (events.length === 0) return [];
  const typeById = new Map(events.map(({ event_id, event_type }) => [event_id, event_type]));
  // Components that share a topic can use the same id for events of different types.
  const isInList = ({ event_id = "", event_type }: RetryRow) =>
    typeById.has(event_id) && typeById.get(event_id) === event_type;
  const failures = (await readRetries(events, context)).filter(isInList).filter(isFailure);
  // SNS can deliver two copies. If one has succeeded, the row of the other stays until its next attempt.
  const handled = await findHandledLater(failures, context).catch((): SubscriberRetry[] => []);
  const retriesByEvent = Map.groupBy(
    failures.filter((row) => !handled.includes(row)),
    ({ event_id }) => event_id,
  );
  return events.map((event) => {
    const subscribers = retriesByEvent.get(event.event_id)?.map(({ subscriber }) => subscriber);
    return { ...event, retried_by: subscribers && [...new Set(subscribers)] };
  });
}

/** A message that only waits has a retry row too. With `claimed`, it waits for another copy's handler. */
const isFailure = ({ reason }: RetryRow): boolean => !isWait(reason) && reason !== "claimed";

/**
 * @returns the retry rows of these events, in the order of the subscribers' names. Rows of other events
 * can be among them.
 */
async function readRetries(
  events: readonly c.Event[],
  context: OperationsContext,
): Promise<SubscriberRetry[]> {
  const subscriptions = (await listOwnSubscriptions(context)) ?? [];
  const firstPages = await pMap(subscriptions, async ({ name, endpoint }) => {
    const reader = { queueArn: endpoint };
    return { subscriber: name, reader, ...(await readFirstRetries(reader, FIRST_ROWS, context)) };
  });
  // Usually the first page has all rows of a subscriber. If it is capped, thousands can follow, and one
  // query for each event then reads less than the remaining pages.
  const eventsToQuery = firstPages.some(({ isCapped }) => isCapped) ? events : [];
  const itemsOfEvents = await pMap(
    eventsToQuery,
    ({ event_id }) => findRetryItemsOfEvent(event_id, context),
    { concurrency: limits.concurrency },
  );
  return firstPages.flatMap(({ subscriber, reader, rows: firstRows, isCapped }) => {
    const rows = isCapped ? pickCurrentRetries(reader, itemsOfEvents.flat(), context) : firstRows;
    return rows.map((row) => ({ ...row, subscriber }));
  });
}
