// Which events a subscriber retries after a failure. Their state is "sent", which looks like a success.
import { limits } from "@todoke/core/base/limits";
import { findRetryItemsOfEvent } from "@todoke/core/ops/by-event";
import { isWait } from "@todoke/core/retrying/rows";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { rowsOf } from "../retrying/of-event.ts";
import { listOwnSubscriptions } from "../retrying/readers.ts";
import { FIRST_ROWS, type RetryRow, readFirstRetries } from "../retrying/rows.ts";
import { handledLater } from "./undelivered.ts";

type SubscriberRetry = RetryRow & { readonly subscriber: string };

/** Adds `retried_by`. If nothing is retried, it takes one call, and four for each subscriber. */
export async function withRetries(
  events: readonly c.Event[],
  context: OperationsContext,
): Promise<c.Event[]> {
  if (events.length === 0) return [];
  const types = new Map(events.map(({ event_id, event_type }) => [event_id, event_type]));
  const rows = (await readRetries(events, context))
    // Components that share a topic can use the same id for events of different types.
    .filter(
      ({ event_id = "", event_type }) => types.has(event_id) && types.get(event_id) === event_type,
    )
    // With `claimed`, a copy only waits while the handler works on another copy.
    .filter(({ reason }) => !isWait(reason) && reason !== "claimed");
  // If another copy has succeeded, the row of the failed one stays until its next attempt.
  const handled = await handledLater(rows, context).catch((): SubscriberRetry[] => []);
  const retried = Map.groupBy(
    rows.filter((row) => !handled.includes(row)),
    ({ event_id }) => event_id,
  );
  return events.map((event) => {
    const names = retried.get(event.event_id)?.map(({ subscriber }) => subscriber);
    return { ...event, retried_by: names && [...new Set(names)] };
  });
}

/** @returns at least the retries of these events, in the order of the subscribers' names */
async function readRetries(
  events: readonly c.Event[],
  context: OperationsContext,
): Promise<SubscriberRetry[]> {
  const lists = await pMap(
    (await listOwnSubscriptions(context)) ?? [],
    async ({ name, endpoint }) => {
      const reader = { queueArn: endpoint };
      return { subscriber: name, reader, ...(await readFirstRetries(reader, FIRST_ROWS, context)) };
    },
  );
  // A long list can have thousands of rows, so a query for each event reads less.
  const items = await pMap(
    lists.some(({ isCapped }) => isCapped) ? events : [],
    ({ event_id }) => findRetryItemsOfEvent(event_id, context),
    { concurrency: limits.concurrency },
  );
  return lists.flatMap(({ subscriber, reader, rows, isCapped }) =>
    (isCapped ? rowsOf(reader, items.flat(), context) : rows).map((row) => ({
      ...row,
      subscriber,
    })),
  );
}
