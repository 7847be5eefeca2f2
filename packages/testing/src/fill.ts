import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { BatchWriteItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import { SHARD_COUNT } from "@todoke/core/dead-letters/items";
import { type Failure, storeFailures } from "@todoke/core/dead-letters/store";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { shardOf } from "@todoke/core/inbox/row";
import { order } from "./domain.ts";

// Writes many rows directly, which is much faster than sending their messages.

/** The inbox row of a sent order. */
export function sentRow(event_id: string, customer_id = "C-42", at = Date.now()) {
  const time = new Date(at).toISOString();
  const event_type = "order.placed";
  const body = {
    event_id,
    event_type,
    order_id: event_id,
    customer_id,
    total: 4_150,
    currency: "JPY",
  };
  return {
    event_id,
    event_type,
    shard: shardOf(event_id),
    recorded_at: time,
    attempts: 1,
    status: "sent",
    sent_at: time,
    sent_by: "consumer",
    message_id: randomUUID(),
    notification: { subject: "Order placed", body: JSON.stringify(body) },
    source: { envelope: "plain", message_id: randomUUID(), receive_count: 1 },
    wrote: [{ table: "Orders", key: { order_id: event_id } }],
    ttl: Math.floor(at / 1_000) + 30 * 86_400,
  };
}

/** The inbox row of an event that was recorded without a notification. */
export function rowWithoutNotification(event_id: string) {
  const { notification, sent_at, sent_by, message_id, ...row } = sentRow(event_id);
  return { ...row, event_type: "stock.counted", attempts: 0, no_notification: true };
}

export async function putRows(
  dynamodb: DynamoDBClient,
  table: string,
  rows: Record<string, unknown>[],
) {
  for (const batch of inBatches(rows, { maxEntries: 25 })) {
    const requests = batch.map((row) => ({ PutRequest: { Item: toItem(row, table) } }));
    await dynamodb.send(new BatchWriteItemCommand({ RequestItems: { [table]: requests } }));
  }
}

/** An order that failed its schema. */
export function failure(eventId: string, customerId = "C-42"): Failure {
  const id = randomUUID();
  const body = JSON.stringify(order(eventId, { customerId, currency: "yen" }));
  return {
    id,
    sourceMessageId: id,
    eventId,
    eventType: "order.placed",
    receiveCount: 1,
    kind: "dead_letter",
    message: { body, messageAttributes: {} },
    reason: "schema_failed",
    detail: "currency: is not a currency",
    at: Date.now(),
  };
}

/** A notification that the subscriber Mailer did not get. */
export const undelivered = (eventId: string, customerId?: string): Failure => ({
  ...failure(eventId, customerId),
  kind: "undelivered",
  subscriber: "Mailer",
  reason: "subscriber_failed",
  detail: "Error: The mailbox is full",
});

export async function putFailures(dynamodb: DynamoDBClient, failures: Failure[]) {
  const tables = { TodokeDeadLetters: "TodokeDeadLetters", Ops: "Ops" };
  for (const [index, batch] of inBatches(failures, { maxEntries: 25 }).entries()) {
    // The batches use the shards in turn, so every run has the same counters and partitions.
    const random = () => (index % SHARD_COUNT) / SHARD_COUNT;
    await storeFailures(batch, () => 60_000, { dynamodb, tables, clock: Date.now, sleep, random });
  }
}
