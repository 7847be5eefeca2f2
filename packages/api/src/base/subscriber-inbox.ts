import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { errorName } from "@todoke/core/base/errors";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { isOfType, subscriberKeys } from "@todoke/core/subscriber/key";
import type { OperationsContext } from "./context.ts";
import { readItems } from "./items.ts";

interface Event {
  readonly event_id: string;
  /** Undefined if this component does not know the event. Each item of its id then counts. */
  readonly event_type?: string | undefined;
}

/** @returns for each event its claims and receipts, in the order given */
export type ReadSubscriberInbox = (events: readonly Event[]) => Promise<Item[][]>;

/** @returns undefined if the inbox cannot be read */
export async function openSubscriberInbox(
  table: string,
  context: OperationsContext,
): Promise<ReadSubscriberInbox | undefined> {
  // Keys are `NAME/EVENT_ID`. NAME is set in the subscriber's code, so a few keys must reveal it.
  const scan = new ScanCommand({ TableName: table, ProjectionExpression: "event_id", Limit: 10 });
  const page = await context.dynamodb.send(scan).catch(skipIfDenied);
  if (page === undefined) return undefined;
  const names = new Set(page.Items?.map(({ event_id }) => event_id?.S?.split("/")[0] ?? ""));
  const keysOf = ({ event_id: eventId, event_type: eventType = "" }: Event) =>
    [...names].flatMap((name) => subscriberKeys(name, { eventId, eventType }));
  return async (events) => {
    const keys = [...new Set(events.flatMap(keysOf))].map((S) => ({ event_id: { S } }));
    const items = await readItems(context, table, keys);
    const byKey = new Map(items.map((item) => [item.event_id?.S, item]));
    return events.map((event) =>
      keysOf(event)
        .map((key) => byKey.get(key))
        .filter((item) => item !== undefined)
        .filter((item) => event.event_type === undefined || isOfType(item, event.event_type)),
    );
  };
}

/** Subscribers of another component look like ours until that component is upgraded from 0.2. */
export function skipIfDenied(error: unknown): undefined {
  if (errorName(error) !== "AccessDeniedException") throw error;
}
