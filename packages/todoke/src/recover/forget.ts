import {
  type DynamoDBClient,
  TransactionCanceledException,
  type TransactWriteItem,
  TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import { receiptKey } from "@todoke/core/inbox/receipt";
import { keyOf, type LostEvent } from "./list.ts";

/**
 * Deletes what makes a lost event a duplicate in DynamoDB. It can be repeated.
 *
 * Receipt and inbox row go in one transaction. Otherwise the sweeper could write the receipt again
 * from the row, or a kill could leave the event looking expired.
 *
 * @returns `changed` if the event was recorded again after it was listed, and `pending` if its
 * notification is not sent yet. Nothing is deleted in either case
 */
export async function forget(
  event: LostEvent,
  dynamodb: DynamoDBClient,
): Promise<"forgotten" | "changed" | "pending"> {
  const TransactItems = event.subscriber === undefined ? inConsumer(event) : inSubscriber(event);
  try {
    await dynamodb.send(new TransactWriteItemsCommand({ TransactItems }));
    return "forgotten";
  } catch (error) {
    if (!(error instanceof TransactionCanceledException)) throw error;
    const [receipt, row] = error.CancellationReasons ?? [];
    if (receipt?.Code === "ConditionalCheckFailed") return "changed";
    if (row?.Code === "ConditionalCheckFailed") return "pending";
    throw error;
  }
}

const inConsumer = ({ table, event_id, recorded_at }: LostEvent): TransactWriteItem[] => [
  {
    Delete: {
      TableName: table,
      Key: { event_id: { S: receiptKey(event_id) } },
      ConditionExpression: "attribute_not_exists(event_id) OR recorded_at = :time",
      ExpressionAttributeValues: { ":time": { S: recorded_at } },
    },
  },
  {
    Delete: {
      TableName: table,
      Key: { event_id: { S: event_id } },
      ConditionExpression:
        "attribute_not_exists(event_id) OR (#status = :sent AND recorded_at = :time)",
      ExpressionAttributeNames: { "#status": "status" },
      ExpressionAttributeValues: { ":sent": { S: "sent" }, ":time": { S: recorded_at } },
    },
  },
];

/**
 * The receipt becomes a released claim, and keeps its type. If it were deleted, another component's
 * event with this id would take its key, and be handled again.
 */
const inSubscriber = (event: LostEvent): TransactWriteItem[] => [
  {
    Update: {
      TableName: event.table,
      Key: { event_id: { S: keyOf(event) } },
      UpdateExpression: "SET claimed_until = :none REMOVE done_at",
      ConditionExpression: "done_at = :time OR claimed_until = :none",
      ExpressionAttributeValues: {
        ":time": { N: String(Date.parse(event.recorded_at)) },
        ":none": { N: "0" },
      },
    },
  },
];
