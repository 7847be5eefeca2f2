import {
  GetItemCommand,
  TransactionCanceledException,
  TransactWriteItemsCommand,
  UpdateItemCommand,
} from "@aws-sdk/client-dynamodb";
import type { QueueRecord } from "@todoke/core/messages/message";
import { dynamodb, effectOf, idOf, oneByOne, publish } from "./contestant.ts";

// The pattern by hand, as in its article: one transaction for the event's status and the business
// row, then the publish, then the mark; and three branches for an event that is already recorded.
// https://dev.classmethod.jp, 2026-05-20: "SQS → Lambda → DB / SNS … を成立させる冪等パターン"

const TableName = "ProcessedEvents";
const keyOf = (record: QueueRecord) => ({ event_id: { S: idOf(record) } });

export const handler = oneByOne(async (record) => {
  if ((await recordOnce(record)) === "sent") return;
  await publish(record);
  await markSent(record);
});

export const pendingRow = (record: QueueRecord) => ({
  TableName,
  Item: { ...keyOf(record), status: { S: "pending" } },
  ConditionExpression: "attribute_not_exists(event_id)",
});

export async function markSent(record: QueueRecord): Promise<void> {
  await dynamodb.send(
    new UpdateItemCommand({
      TableName,
      Key: keyOf(record),
      UpdateExpression: "SET #s = :sent",
      ExpressionAttributeNames: { "#s": "status" },
      ExpressionAttributeValues: { ":sent": { S: "sent" } },
    }),
  );
}

/** @returns the event's status: `pending` if its notification still has to be published */
async function recordOnce(record: QueueRecord): Promise<string | undefined> {
  const TransactItems = [{ Put: pendingRow(record) }, { Update: effectOf(record) }];
  try {
    await dynamodb.send(new TransactWriteItemsCommand({ TransactItems }));
    return "pending";
  } catch (error) {
    if (!(error instanceof TransactionCanceledException)) throw error;
    const { Item } = await dynamodb.send(new GetItemCommand({ TableName, Key: keyOf(record) }));
    // As the article's Item["status"], which fails when there is no row.
    if (Item === undefined) throw error;
    return Item.status?.S;
  }
}
