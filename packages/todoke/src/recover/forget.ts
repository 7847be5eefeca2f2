import {
  type Delete,
  type DynamoDBClient,
  TransactionCanceledException,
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
  const deletes = event.subscriber === undefined ? inConsumer(event) : inSubscriber(event);
  try {
    const TransactItems = deletes.map((one) => ({ Delete: one }));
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

const inConsumer = ({ table, event_id, recorded_at }: LostEvent): Delete[] => [
  {
    TableName: table,
    Key: { event_id: { S: receiptKey(event_id) } },
    ConditionExpression: "attribute_not_exists(event_id) OR recorded_at = :time",
    ExpressionAttributeValues: { ":time": { S: recorded_at } },
  },
  {
    TableName: table,
    Key: { event_id: { S: event_id } },
    ConditionExpression:
      "attribute_not_exists(event_id) OR (#status = :sent AND recorded_at = :time)",
    ExpressionAttributeNames: { "#status": "status" },
    ExpressionAttributeValues: { ":sent": { S: "sent" }, ":time": { S: recorded_at } },
  },
];

const inSubscriber = (event: LostEvent): Delete[] => [
  {
    TableName: event.table,
    Key: { event_id: { S: keyOf(event) } },
    ConditionExpression: "attribute_not_exists(event_id) OR done_at = :time",
    ExpressionAttributeValues: { ":time": { N: String(Date.parse(event.recorded_at)) } },
  },
];
