// What the sweeper, the API and the commands do in a subscriber's inbox. The subscriber's own
// writes are in subscriber/claim.ts, and subscriber/reopen.ts undoes its receipt for another run.
// Each call throws the error of DynamoDB.
//
// The updates are written by hand. ElectroDB would add two columns to a receipt, which is permanent.

import {
  ScanCommand,
  type ScanCommandInput,
  type TransactWriteItem,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import type { Item } from "../dynamodb/attribute-value.ts";
import { isWritten } from "../dynamodb/conditions.ts";
import type { TableClient } from "../dynamodb/handle.ts";
import { type CallOptions, type Operation, toInput } from "../dynamodb/requests.ts";
import { SubscriberItems } from "./entity.ts";

const KEYS_ONLY = { ProjectionExpression: "event_id" };

async function scanPage(
  { dynamodb, tableName }: TableClient,
  scan: Operation,
  page: Partial<ScanCommandInput>,
  options: CallOptions = {},
) {
  const command = new ScanCommand({ ...toInput(scan, tableName), ...page });
  const { Items: items = [], LastEvaluatedKey: lastKey } = await dynamodb.send(command, options);
  return { items, keys: items.map(({ event_id }) => event_id?.S ?? ""), lastKey };
}

/** The keys of any few items. */
export const scanSampleKeys = async (inbox: TableClient, Limit: number): Promise<string[]> =>
  (await scanPage(inbox, SubscriberItems.scan, { ...KEYS_ONLY, Limit })).keys;

/** Reads one megabyte, strongly consistent. @returns the items that have a result of `remember` or refusals */
export function scanContent(inbox: TableClient, afterKey: string | undefined) {
  const scan = SubscriberItems.scan.where(
    (columns, { exists }) => `${exists(columns.remembered)} OR ${exists(columns.refusals)}`,
  );
  const ExclusiveStartKey = afterKey === undefined ? undefined : { event_id: { S: afterKey } };
  return scanPage(inbox, scan, { ConsistentRead: true, ExclusiveStartKey });
}

/** Replaces a result of `remember`. It fails if the item has none, or already has this one. */
export function replaceRemembered(
  table: string,
  key: string,
  remembered: string,
): TransactWriteItem {
  return {
    Update: {
      TableName: table,
      Key: { event_id: { S: key } },
      UpdateExpression: "SET remembered = :remembered",
      ConditionExpression: "attribute_exists(remembered) AND remembered <> :remembered",
      ExpressionAttributeValues: { ":remembered": { S: remembered } },
    },
  };
}

/**
 * Replaces the stored refusals. It fails if they are no longer `seen`.
 *
 * An attempt that is running has read the old list, and could write it back or empty it. Each of
 * its writes checks that the column `claim` still has its id. So this removes that column, and
 * those writes fail. The lease stays, so no other attempt starts beside it. So do the marks of
 * committed rows.
 */
export function replaceRefusals(
  table: string,
  key: string,
  seen: string,
  refusals: string,
): TransactWriteItem {
  return {
    Update: {
      TableName: table,
      Key: { event_id: { S: key } },
      UpdateExpression: "SET refusals = :refusals REMOVE claim",
      ConditionExpression: "refusals = :seen",
      ExpressionAttributeValues: { ":refusals": { S: refusals }, ":seen": { S: seen } },
    },
  };
}

/**
 * Turns a receipt into a released claim, so that the notification can be handled again.
 *
 * It does not delete the item, because the item's event type must stay. Two components can send
 * events with the same id, and the second type then gets another key (subscriber/key.ts). After a
 * deletion, a copy of that second event would claim the free key, miss its own receipt, and be
 * handled again.
 *
 * @param doneAt epoch milliseconds. It fails if the notification was handled at another time.
 */
export function forgetHandled(table: string, key: string, doneAt: number): TransactWriteItem {
  return {
    Update: {
      TableName: table,
      Key: { event_id: { S: key } },
      UpdateExpression: "SET claimed_until = :released REMOVE done_at, reopened_at",
      ConditionExpression: "done_at = :done_at OR claimed_until = :released",
      ExpressionAttributeValues: { ":done_at": { N: String(doneAt) }, ":released": { N: "0" } },
    },
  };
}

/**
 * For an unfinished notification whose commit Postgres has lost: removes the mark that the commit is
 * known. The rest of the claim stays, because an attempt may be running. The next attempt asks
 * Postgres, finds no receipt, and writes the rows again.
 *
 * It fails if the notification is finished, or no longer has a transaction in Postgres.
 */
export function forgetSqlCommit(table: string, key: string): TransactWriteItem {
  return {
    Update: {
      TableName: table,
      Key: { event_id: { S: key } },
      UpdateExpression: "REMOVE sql_committed",
      ConditionExpression: "attribute_exists(sql_call)",
    },
  };
}

/** Reads 1,000 items. @returns the keys of the receipts that have a TTL */
export function scanExpiring(inbox: TableClient, startKey: Item | undefined, options: CallOptions) {
  const scan = SubscriberItems.scan.where(
    (columns, { exists }) => `${exists(columns.done_at)} AND ${exists(columns.ttl)}`,
  );
  return scanPage(
    inbox,
    scan,
    { ...KEYS_ONLY, ExclusiveStartKey: startKey, Limit: 1_000 },
    options,
  );
}

/** Removes the TTL of a receipt. @returns false if the item is not a receipt with a TTL */
export async function makePermanent(
  { dynamodb, tableName }: TableClient,
  key: string,
  options: CallOptions,
): Promise<boolean> {
  const update = new UpdateItemCommand({
    TableName: tableName,
    Key: { event_id: { S: key } },
    UpdateExpression: "REMOVE #ttl",
    ConditionExpression: "attribute_exists(done_at) AND attribute_exists(#ttl)",
    ExpressionAttributeNames: { "#ttl": "ttl" },
  });
  return isWritten(dynamodb.send(update, options));
}
