import { ScanCommand } from "@aws-sdk/client-dynamodb";
import { isoTime } from "@todoke/core/base/time";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import { receiptKey } from "@todoke/core/inbox/receipt";
import type { ApiContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import { listSubscriptions } from "../base/subscriptions.ts";
import type { Caller } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { deadLettersOfEvent } from "../dead-letters/search.ts";

/**
 * What happened to an event's notification at each subscriber. SNS does not report single
 * deliveries, so the evidence is the subscriber's inbox and the undelivered notifications.
 */
export async function readDeliveries(
  eventId: string,
  caller: Caller,
  context: ApiContext,
): Promise<c.Delivery[]> {
  const keys = [eventId, receiptKey(eventId)].map((S) => ({ event_id: { S } }));
  const items = await readItems(context, context.tables.ProcessedEvents, keys, ["no_notification"]);
  // No subscriber gets it, and `not_seen` would look like a loss.
  if (items.some(({ no_notification }) => no_notification?.BOOL)) return [];
  const [subscriptions, deadLetters] = await Promise.all([
    listSubscriptions(context),
    deadLettersOfEvent(eventId, caller, context),
  ]);
  const deliveries = subscriptions.map(async ({ name: subscriber, inbox }): Promise<c.Delivery> => {
    const found: Evidence =
      inbox === undefined ? { state: "untracked" } : await readInbox(inbox, eventId, context);
    const undelivered = deadLetters.find(
      (one) => one.subscriber === subscriber && one.status !== "resolved",
    );
    if (undelivered === undefined || found.state === "handled") return { subscriber, ...found };
    const { failed_at: at, message_id, detail } = undelivered;
    return { subscriber, state: "undelivered", at, message_id, detail };
  });
  return Promise.all(deliveries);
}

type Evidence = Pick<c.Delivery, "state" | "at">;

async function readInbox(table: string, eventId: string, context: ApiContext): Promise<Evidence> {
  // Keys are `NAME/EVENT_ID`. NAME is set in the subscriber's code, so a few keys must reveal it.
  const { Items = [] } = await context.dynamodb.send(
    new ScanCommand({ TableName: table, ProjectionExpression: "event_id", Limit: 10 }),
  );
  const names = new Set(Items.map(({ event_id }) => event_id?.S?.split("/")[0]));
  const keys = Array.from(names, (name) => ({ event_id: { S: `${name}/${eventId}` } }));
  const rows = (await readItems(context, table, keys)).map((item) => toPlain(item));
  const doneAt = rows.map(({ done_at }) => done_at).find((time) => typeof time === "number");
  if (doneAt !== undefined) return { state: "handled", at: isoTime(doneAt) };
  if (rows.length === 0) return { state: "not_seen" };
  const isClaimed = rows.some(({ claimed_until }) => Number(claimed_until) > context.clock());
  return { state: isClaimed ? "handling" : "failed" };
}
