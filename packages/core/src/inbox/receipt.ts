import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { type Item, toItem } from "../dynamodb/attribute-value.ts";
import { isWritten } from "../dynamodb/conditions.ts";
import { getItems } from "../dynamodb/get-items.ts";
import type { TableClient } from "../dynamodb/handle.ts";
import type { StoredReceipt } from "./entity.ts";
import { type InboxRow, readRow } from "./row.ts";

/** The columns that a receipt copies from its inbox row. None holds payload. */
const RECEIPT_COLUMNS = ["event_type", "fingerprint", "digest", "recorded_at"] as const;

/**
 * The permanent proof that an event was recorded or superseded. It has no TTL and is in no index.
 *
 * Receipts are stored in the inbox table, so a restored or shared inbox always has its own receipts.
 */
export interface Receipt extends Pick<InboxRow, "event_id" | (typeof RECEIPT_COLUMNS)[number]> {
  /** The event wrote no row and has no notification. */
  readonly superseded?: true;
  /** The event was recorded without a notification. */
  readonly no_notification?: boolean | undefined;
  /** Another program has applied the event. This is not stored: see {@link markedReceipt}. */
  readonly marked?: true;
}

/** An event id cannot contain a tab, so no inbox row has such a key. */
const PREFIX = "receipt\t";

/** The value of `event_id` under which an event's receipt is stored. */
export const receiptKey = (eventId: string): string => PREFIX + eventId;

export const isReceiptKey = (key: string): boolean => key.startsWith(PREFIX);

export const receiptOf = (row: Partial<Receipt> & Pick<Receipt, "event_id">): StoredReceipt => ({
  event_id: receiptKey(row.event_id),
  ...Object.fromEntries(RECEIPT_COLUMNS.map((column) => [column, row[column]])),
  ...(row.no_notification && { no_notification: true }),
});

/**
 * The receipt of an event that another program has applied. With no type and no fingerprint, any
 * content is a duplicate. Only such a receipt has `no_notification` and no type.
 *
 * @param at when it is marked, in ISO 8601
 */
export const markedReceipt = (eventId: string, at: string): StoredReceipt =>
  receiptOf({ event_id: eventId, recorded_at: at, no_notification: true });

export function readReceipt(item: Item): Receipt {
  const { event_id: key, event_type, fingerprint, digest, recorded_at } = readRow(item);
  const receipt = {
    event_id: key.slice(PREFIX.length),
    event_type,
    fingerprint,
    digest,
    recorded_at,
    ...(item.no_notification?.BOOL && { no_notification: true }),
  };
  if (receipt.no_notification && event_type === undefined) return { ...receipt, marked: true };
  return item.superseded?.BOOL ? { ...receipt, superseded: true } : receipt;
}

/**
 * Remembers that an event is superseded. Without this, a later copy could be applied: its condition
 * could pass once the business row is deleted.
 *
 * @param row the inbox row that the event would have had
 * @returns false if its id already has a receipt
 * @throws Error if DynamoDB does not answer
 */
export async function putSupersededReceipt(
  { dynamodb, tableName }: TableClient,
  row: Item,
  timeLeft: TimeLeft,
): Promise<boolean> {
  const put = new PutItemCommand({
    TableName: tableName,
    Item: toItem({ ...receiptOf(readRow(row)), superseded: true }, tableName),
    ConditionExpression: "attribute_not_exists(event_id)",
  });
  return isWritten(dynamodb.send(put, { abortSignal: abortBefore(timeLeft, 1_000) }));
}

/**
 * For the consumer, which does not load the entities. Other code uses `findReceipts`.
 *
 * @returns the receipts that exist, by event id
 * @throws Error if DynamoDB does not answer
 */
export async function getReceipts(
  inbox: TableClient,
  eventIds: readonly string[],
  timeLeft: TimeLeft,
): Promise<ReadonlyMap<string, Receipt>> {
  const items = await getItems(inbox, eventIds.map(receiptKey), timeLeft);
  return new Map(
    [...items.values()].map(readReceipt).map((receipt) => [receipt.event_id, receipt]),
  );
}
