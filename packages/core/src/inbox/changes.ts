// What operators and commands change in the inbox. These functions only build items: the caller
// commits them, usually in one transaction with an audit row. Times are ISO 8601.

import type { TransactWriteItem, WriteRequest } from "@aws-sdk/client-dynamodb";
import type { Item } from "../dynamodb/attribute-value.ts";
import { toInput, toPut } from "../dynamodb/requests.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import { Inbox, Receipts } from "./entity.ts";
import { markedReceipt, receiptKey, receiptOf } from "./receipt.ts";
import { type InboxRow, readRow, shardOf } from "./row.ts";

/** Makes a row pending until `due_at`, also a sent one. It fails if the row has changed since it was read. */
export function claimToRepublish(
  tables: TableNames<"ProcessedEvents">,
  row: InboxRow,
  { due_at, attempts }: { readonly due_at: string; readonly attempts: number },
): TransactWriteItem {
  const patch = Inbox.patch({ event_id: row.event_id })
    // Compute the shard: a row written by another program has none, and the sweeper would not
    // find it.
    .set({ status: "pending", pending_shard: shardOf(row.event_id), due_at, attempts })
    // `message_id` stays. It gives this republish its own deduplication id, also in the sweeper.
    .remove(["ttl", "sent_at", "sent_by", "parked_at"])
    .where((columns, { eq, notExists }) => {
      // The column that shows a change since the read. For a sent row that is `message_id`, because
      // each publish has its own SNS message id.
      const name = row.status === "sent" ? "message_id" : "due_at";
      const value = row[name];
      const asSeen = value === undefined ? notExists(columns[name]) : eq(columns[name], value);
      return `${eq(columns.status, row.status)} AND ${asSeen} AND ${notExists(columns.erased_at)}`;
    });
  return {
    Update: {
      ...toInput(patch, tables.ProcessedEvents),
      ReturnValuesOnConditionCheckFailure: "ALL_OLD",
    },
  };
}

/** Gives a stopped row back to the sweeper. It fails unless the row still has this `parked_at`. */
export function restartStopped(
  tables: TableNames<"ProcessedEvents">,
  { event_id, parked_at }: { readonly event_id: string; readonly parked_at: string },
  due_at: string,
): TransactWriteItem {
  const patch = Inbox.patch({ event_id })
    .set({ pending_shard: shardOf(event_id), due_at, attempts: 0 })
    .remove(["parked_at"])
    .where(
      (columns, { eq }) =>
        `${eq(columns.status, "pending")} AND ${eq(columns.parked_at, parked_at)}`,
    );
  return {
    Update: {
      ...toInput(patch, tables.ProcessedEvents),
      ReturnValuesOnConditionCheckFailure: "ALL_OLD",
    },
  };
}

/**
 * Removes the content from a row. The row stays, because some rows have no receipt: those that the
 * sweeper has yet to give one, and those whose transaction had no room for one.
 *
 * A pending row becomes an event without a notification, which no version publishes. It gets no
 * TTL, because its receipt would then say that it was sent.
 */
export function eraseContent(
  tables: TableNames<"ProcessedEvents">,
  stored: Item,
  erased_at: string,
): TransactWriteItem {
  const { event_id, status } = readRow(stored);
  const isPending = status === "pending";
  const patch = Inbox.patch({ event_id })
    .set(isPending ? { erased_at, status: "sent", no_notification: true } : { erased_at })
    .remove(["notification", "wrote", "timers", "last_error"])
    .remove(isPending ? ["pending_shard", "due_at", "parked_at", "message_id"] : [])
    .data(({ source }, { remove }) => {
      // DynamoDB refuses a path into a map that the row does not have.
      if (stored.source?.M?.group_id) remove(source.group_id);
      if (stored.source?.M?.caused_by) remove(source.caused_by);
    })
    // A republish can make a sent row pending in between.
    .where(
      (columns, { eq, ne, notExists }) =>
        `${notExists(columns.erased_at)} AND ${(isPending ? ne : eq)(columns.status, "sent")}`,
    );
  return { Update: toInput(patch, tables.ProcessedEvents) };
}

/**
 * Removes a timer's message, and takes it out of the index, so that it is never sent. The API may
 * not delete items of the inbox. It fails if the timer is already sent or erased.
 */
export const eraseTimer = (
  tables: TableNames<"ProcessedEvents">,
  key: string,
  erased_at: string,
): TransactWriteItem => ({
  Update: {
    TableName: tables.ProcessedEvents,
    Key: { event_id: { S: key } },
    UpdateExpression: "SET erased_at = :at REMOVE body, #group, caused_by, pending_shard, due_at",
    ConditionExpression: "attribute_exists(body)",
    ExpressionAttributeNames: { "#group": "group" },
    ExpressionAttributeValues: { ":at": { S: erased_at } },
  },
});

/**
 * Stores the receipt of an event that another program has applied. It fails if Todoke knows the id.
 *
 * Only Todoke's own inbox rows have a `shard`. Such a row without a receipt never expires, or gets
 * a receipt with its fingerprint from the sweeper. Another program's row can expire without one, so
 * it needs ours.
 */
export function markApplied(
  tables: TableNames<"ProcessedEvents">,
  event_id: string,
  at: string,
): TransactWriteItem[] {
  // ElectroDB's types have `check` only inside its own transactions. A delete has the same parameters.
  const hasNoRow = Inbox.delete({ event_id }).where((columns, { notExists }) =>
    notExists(columns.shard),
  );
  return [
    { ConditionCheck: toInput(hasNoRow, tables.ProcessedEvents) },
    { Put: toPut(Receipts.create(markedReceipt(event_id, at)), tables.ProcessedEvents) },
  ];
}

/** Gives a row its receipt, as one entry of a BatchWriteItem. */
export const addReceipt = (tables: TableNames<"ProcessedEvents">, row: InboxRow): WriteRequest => ({
  PutRequest: { Item: toPut(Receipts.put(receiptOf(row)), tables.ProcessedEvents).Item },
});

/**
 * Deletes an event's receipt and row, if they exist. Each delete fails if the event was recorded at
 * another time. The delete of the row also fails if the row is not sent.
 */
export function forgetEvent(
  tables: TableNames<"ProcessedEvents">,
  event_id: string,
  recordedAt: string,
): [receipt: TransactWriteItem, row: TransactWriteItem] {
  const receipt = Receipts.delete({ event_id: receiptKey(event_id) }).where(
    (columns, { eq, notExists }) =>
      `${notExists(columns.event_id)} OR ${eq(columns.recorded_at, recordedAt)}`,
  );
  const row = Inbox.delete({ event_id }).where(
    (columns, { eq, notExists }) =>
      `${notExists(columns.event_id)} OR (${eq(columns.status, "sent")} AND ${eq(columns.recorded_at, recordedAt)})`,
  );
  return [
    { Delete: toInput(receipt, tables.ProcessedEvents) },
    { Delete: toInput(row, tables.ProcessedEvents) },
  ];
}
