// Whether the rows of an unfinished notification are committed. This is read from the subscriber's
// inbox, and not from the error of its last attempt: a process that is killed after the commit
// stores no error.
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { findStoredRows } from "@todoke/core/subscriber/stored-rows";
import type * as c from "../contract.ts";
import type { OperationsContext } from "./context.ts";
import { withDeadline } from "./deadline.ts";
import { openSubscriberInbox } from "./subscriber-inbox.ts";
import { listSubscriptions } from "./subscriptions.ts";

/** The lists that show this are needed most during an outage, so they do not wait long for it. */
const READ_MILLISECONDS = 3_000;

/** One event at one subscriber. */
export interface SubscriberEvent {
  /** As given to `subscribe`. */
  readonly subscriber: string;
  readonly event_id: string;
  readonly event_type: string | undefined;
}

/** @param items the items of one event in a function's inbox, one for each of its subscribers */
export function toCommittedRows(items: readonly Item[]): c.CommittedRows {
  const states = items.map(findStoredRows);
  const stored_rows = states.includes("committed") ? "committed" : states.find(Boolean);
  return {
    ...(stored_rows && { stored_rows }),
    ...(items.some(({ once_repeated }) => once_repeated?.BOOL) && { once_repeated: true }),
  };
}

/**
 * Adds what the subscribers' inboxes say to the entries of a list. An entry stays as it is if its
 * inbox cannot be read. It makes no call for a list without a subscriber's entries.
 *
 * @param toEvent undefined for an entry that is no unfinished notification
 */
export async function addCommittedRows<Entry extends object>(
  entries: readonly Entry[],
  toEvent: (entry: Entry) => SubscriberEvent | undefined,
  context: OperationsContext,
): Promise<(Entry & c.CommittedRows)[]> {
  const events = entries.map(toEvent);
  const wanted = events.filter((event) => event !== undefined);
  if (wanted.length === 0) return [...entries];
  const reading = withDeadline(READ_MILLISECONDS, "DynamoDB", readCommittedRows(wanted, context));
  const found = new Map<SubscriberEvent | undefined, c.CommittedRows>(
    await reading.catch(() => []),
  );
  return entries.map((entry, index) => ({ ...entry, ...found.get(events[index]) }));
}

async function readCommittedRows(events: readonly SubscriberEvent[], context: OperationsContext) {
  const bySubscriber = Map.groupBy(events, ({ subscriber }) => subscriber);
  const readings = (await listSubscriptions(context)).map(async (subscription) => {
    const own = bySubscriber.get(subscription.name);
    if (own === undefined) return [];
    const read = await openSubscriberInbox(subscription, context);
    const items = await read?.(own);
    return own.map((event, index) => [event, toCommittedRows(items?.[index]?.own ?? [])] as const);
  });
  // One unreadable inbox must not hide what the others say.
  return (await Promise.all(readings.map((reading) => reading.catch(() => [])))).flat();
}
