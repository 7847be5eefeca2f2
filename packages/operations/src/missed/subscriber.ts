// Which subscribers the check for missed notifications can cover, and what it reads about a
// subscriber.
import { GetSubscriptionAttributesCommand } from "@aws-sdk/client-sns";
import { queryByEvent } from "@todoke/core/dead-letters/queries";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { findItems } from "@todoke/core/inbox/reads";
import { isFilterForTypesTag } from "@todoke/core/subscriber/filter";
import { buildSubscriberKeys, type EventName, isOfType } from "@todoke/core/subscriber/key";
import { hasAllNames, parseStoredNames } from "@todoke/core/telemetry/subscriber-names";
import type { OperationsContext } from "../base/context.ts";
import { isFilterDenial } from "../base/filters.ts";
import { toInboxClient } from "../base/items.ts";
import { listSubscriptions } from "../base/subscriptions.ts";
import type { QueueFacts, SubscriptionFacts } from "../retrying/queue-facts.ts";
import { isUndeliveredRow } from "./undelivered-rows.ts";
import type { Attempted, Wanted } from "./wanted.ts";

export interface CheckedSubscriber extends Wanted {
  /** As given to `subscribe`. */
  readonly name: string;
  readonly inbox: string;
  /** The name with which its receipts begin. */
  readonly receiptName: string;
  readonly queue: QueueFacts;
}

export const findSubscriberQueue = (
  { queueArn }: SubscriptionFacts,
  queues: readonly QueueFacts[],
) => queues.find((queue) => queueArn && queue.subscriber?.queueArn === queueArn);

/**
 * @returns the subscriber, or why it cannot be checked:
 * - `external`: this component's `subscribe` has not made it.
 * - `not_run`: its function has not reported its handlers and all its names.
 * - `several_names`: its function has several subscribers, or its name has changed.
 * - `other_inbox`: its receipts are not in the inbox of `subscribe`.
 */
export function toCheckedSubscriber(
  subscription: SubscriptionFacts,
  queues: readonly QueueFacts[],
): CheckedSubscriber | "external" | "not_run" | "several_names" | "other_inbox" {
  const { name, inbox, types } = subscription;
  const queue = findSubscriberQueue(subscription, queues);
  if (queue === undefined || inbox === undefined) return "external";
  const { report = {} } = queue;
  const { handlers, handlers_at: reportedAt } = report;
  if (handlers === undefined || reportedAt === undefined || !hasAllNames(report)) return "not_run";
  const names = parseStoredNames(report);
  // With several names, it is unknown under which of them an event must have its receipt.
  if (new Set(names.map((stored) => stored.name)).size > 1) return "several_names";
  const receiptName = names.find((stored) => stored.inbox === inbox)?.name;
  // `names` also has the names of earlier deploys.
  const currentCount =
    report.created?.filter((entry) => entry === `${inbox}/${receiptName}`).length ?? 1;
  if (receiptName === undefined || currentCount === 0) return "other_inbox";
  // The function has created several subscribers, and the report has the handlers of only one of
  // them.
  if (currentCount > 1) return "several_names";
  return { name, inbox, receiptName, queue, handlers, reportedAt, types };
}

export const ATTEMPTED_COLUMNS = ["event_id", "event_type", "done_at", "reopened_at"];

export const toAttempted = ({ done_at, reopened_at }: Item): Attempted =>
  done_at
    ? { doneAt: Number(done_at.N) }
    : { doneAt: undefined, reopenedAt: reopened_at && Number(reopened_at.N) };

/**
 * Finds each event's claim or receipt in the subscriber's inbox. An event has two possible keys,
 * and the second is read only if an event of another type with the same id has the first.
 *
 * @returns no entry for an event without an item
 */
export async function readAttempted(
  events: readonly EventName[],
  { inbox, receiptName }: CheckedSubscriber,
  context: OperationsContext,
  { isConsistent = true } = {},
): Promise<ReadonlyMap<EventName, Attempted>> {
  const attempted = new Map<EventName, Attempted>();
  let remaining = events;
  for (const index of [0, 1]) {
    const byKey = new Map(
      remaining.map((event) => [event, buildSubscriberKeys(receiptName, event)[index] ?? ""]),
    );
    const options = { columns: ATTEMPTED_COLUMNS, isConsistent };
    const items = await findItems(toInboxClient(context, inbox), [...byKey.values()], options);
    const displaced: EventName[] = [];
    for (const [event, key] of byKey) {
      const item = items.get(key);
      if (item && !isOfType(item, event.eventType)) displaced.push(event);
      else if (item) attempted.set(event, toAttempted(item));
    }
    remaining = displaced;
  }
  return attempted;
}

/** One event can have a row for each subscriber, and another after each failed resend. */
const ROWS_PER_EVENT = 500;

/** The subscriber's undelivered notifications of one event, open or closed. */
export async function queryUndeliveredRows(
  event: EventName,
  { name }: Pick<CheckedSubscriber, "name">,
  context: OperationsContext,
) {
  const rows = await queryByEvent(event.eventId, ROWS_PER_EVENT, context);
  return rows.filter((row) => isUndeliveredRow(row, name, event));
}

/**
 * Whether the subscription's filter stops the check. An app can give a subscription any filter, and
 * the notifications that such a filter drops are not missed.
 *
 * @returns "own_filter" for a filter of the app, and "filter_denied" if Todoke may not read the
 * filter. Undefined if the subscription has only the filter of its `types`, or none.
 */
export async function readFilterHold({ name }: CheckedSubscriber, context: OperationsContext) {
  const subscription = (await listSubscriptions(context)).find(
    (candidate) => candidate.name === name,
  );
  if (subscription === undefined) throw new Error(`The subscription of ${name} is gone`);
  const { subscriptionArn: SubscriptionArn, typesTag } = subscription;
  try {
    const command = new GetSubscriptionAttributesCommand({ SubscriptionArn });
    const { Attributes = {} } = await context.sns.send(command);
    // A filter that was removed reads as `{}`.
    const isEmpty = /^[{}\s]*$/.test(Attributes.FilterPolicy ?? "");
    return isEmpty || (typesTag && isFilterForTypesTag(Attributes, typesTag))
      ? undefined
      : "own_filter";
  } catch (error) {
    if (isFilterDenial(error)) return "filter_denied";
    throw error;
  }
}
