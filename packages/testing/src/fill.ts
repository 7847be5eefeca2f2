import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { BatchWriteItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import { isoTime } from "@todoke/core/base/time";
import { SHARD_COUNT } from "@todoke/core/dead-letters/items";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { shardOf, stoppedPartition } from "@todoke/core/inbox/row";
import type { RetryColumns } from "@todoke/core/ops/columns";
import type { QueueReader } from "@todoke/core/ops/kinds";
import { toOpsTable } from "@todoke/core/ops/table";
import {
  createRetryRows,
  isUntried,
  isWait,
  type RetryUpdate,
  toRetryRow,
} from "@todoke/core/retrying/rows";
import { createCounters } from "@todoke/core/telemetry/counters";
import { buildOrder } from "./domain.ts";

// Fills tables for tests. It writes many rows directly, which is much faster than sending their
// messages.

/** The inbox row of a sent order. */
export function buildSentRow(event_id: string, customer_id = "C-42", at = Date.now()) {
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

export function buildStoppedRow(event_id: string) {
  const { sent_at, sent_by, message_id, ttl, ...row } = buildSentRow(event_id);
  const times = { due_at: sent_at, parked_at: sent_at };
  return { ...row, ...times, status: "pending", pending_shard: stoppedPartition(row.shard) };
}

/** The inbox row of an event that was recorded without a notification. */
export function buildRowWithoutNotification(event_id: string) {
  const { notification, sent_at, sent_by, message_id, ...row } = buildSentRow(event_id);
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
export function buildFailure(eventId: string, customerId = "C-42"): FailedMessage {
  const id = randomUUID();
  const body = JSON.stringify(buildOrder(eventId, { customerId, currency: "yen" }));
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
export const buildUndelivered = (eventId: string, customerId?: string): FailedMessage => ({
  ...buildFailure(eventId, customerId),
  kind: "undelivered",
  subscriber: "Mailer",
  reason: "subscriber_failed",
  detail: "Error: The mailbox is full",
});

export async function putFailures(dynamodb: DynamoDBClient, failures: FailedMessage[]) {
  const tables = { TodokeDeadLetters: "TodokeDeadLetters", Ops: "Ops" };
  for (const [index, batch] of inBatches(failures, { maxEntries: 25 }).entries()) {
    // The batches use the shards in turn, so every run has the same counters and partitions.
    const random = () => (index % SHARD_COUNT) / SHARD_COUNT;
    await storeFailures(batch, () => 60_000, { dynamodb, tables, clock: Date.now, sleep, random });
  }
}

/** What an attempt at an order writes if `load` fails. The row counts for ten minutes. */
export function buildRetry(
  event_id: string,
  changes: Partial<RetryColumns> = {},
  { reader = "consumer", at = Date.now() }: { reader?: QueueReader; at?: number } = {},
): RetryUpdate {
  const columns: RetryUpdate["columns"] = {
    message_id: randomUUID(),
    event_id,
    event_type: "order.placed",
    reason: "load_failed",
    error: "load() failed: TypeError: The price API answered 503 (at src/events.ts:12)",
    attempts: 1,
    sent_at: isoTime(at),
    last_at: isoTime(at),
    next_at: isoTime(at + 200_000),
    deadline: isoTime(at + 86_400_000),
    expires_at: isoTime(at + 600_000),
    ...changes,
  };
  return { row: toRetryRow(reader, columns.message_id), columns };
}

/** Writes retry rows as the consumer and the subscribers do. */
export async function putRetries(dynamodb: DynamoDBClient, retries: readonly RetryUpdate[]) {
  // One instance writes only so many rows in a minute.
  for (const batch of inBatches(retries, { maxEntries: 1_000 })) {
    await createRetryRows(toOpsTable(dynamodb, "Ops")).save(batch, () => 60_000);
  }
}

/** Writes retry rows as they are after a first attempt, in batches. */
export const putManyRetries = (dynamodb: DynamoDBClient, retries: readonly RetryUpdate[]) =>
  putRows(
    dynamodb,
    "Ops",
    retries.map(({ row: { kind, id }, columns }) => ({
      ...columns,
      kind,
      id,
      first_at: columns.last_at,
      ...(!isWait(columns.reason) &&
        !isUntried(columns.reason) && { failing_since: columns.last_at }),
    })),
  );

/** Counts sent events of each type as the consumer does, with latencies that differ by 10 ms. */
export async function putCounters(
  dynamodb: DynamoDBClient,
  at: number,
  eventTypes: readonly string[],
  eventsOfEach = 1,
) {
  const counters = createCounters({ ...toOpsTable(dynamodb, "Ops"), clock: () => at });
  for (const eventType of eventTypes) {
    for (let index = 0; index < eventsOfEach; index++) {
      counters.addRecorded({ eventType, recordedAt: at, hasNotification: true });
      counters.add({ sent_consumer: 1 });
      counters.addLatency({ eventType, recordedAt: isoTime(at - 10 * index) });
    }
  }
  const error = await counters.save(() => 60_000);
  if (error !== undefined) throw new Error(error);
}
