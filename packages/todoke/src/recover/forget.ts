import {
  type DynamoDBClient,
  TransactionCanceledException,
  type TransactWriteItem,
  TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import { forgetEvent } from "@todoke/core/inbox/changes";
import { forgetHandled, forgetSqlCommit } from "@todoke/core/inbox/subscriber-items";
import { type LostEvent, toInboxKey } from "./list.ts";

/**
 * For `todoke recover forget`: deletes the receipt and inbox row of an event that Postgres has
 * lost, so that the event is no duplicate when it is sent again. If a subscriber has lost it, only
 * that subscriber's receipt changes: it becomes a released claim. An unfinished notification has
 * no receipt, and only stops saying that its rows are committed. It can be repeated.
 *
 * Receipt and inbox row go in one transaction. Otherwise the sweeper could write the receipt again
 * from the row, or a kill could leave the event looking expired.
 *
 * @returns `changed` if the event was recorded again after it was listed, and `pending` if its
 * notification is not sent yet. Nothing is deleted in either case
 */
export async function forgetLostEvent(
  event: LostEvent,
  dynamodb: DynamoDBClient,
): Promise<"forgotten" | "changed" | "pending"> {
  try {
    await dynamodb.send(new TransactWriteItemsCommand({ TransactItems: buildWrites(event) }));
    return "forgotten";
  } catch (error) {
    if (!(error instanceof TransactionCanceledException)) throw error;
    const [receipt, row] = error.CancellationReasons ?? [];
    if (receipt?.Code === "ConditionalCheckFailed") return "changed";
    if (row?.Code === "ConditionalCheckFailed") return "pending";
    throw error;
  }
}

function buildWrites(event: LostEvent): TransactWriteItem[] {
  const { table, event_id, recorded_at, subscriber, unfinished } = event;
  if (subscriber === undefined)
    return forgetEvent({ ProcessedEvents: table }, event_id, recorded_at);
  const key = toInboxKey(event);
  return [
    unfinished ? forgetSqlCommit(table, key) : forgetHandled(table, key, Date.parse(recorded_at)),
  ];
}
