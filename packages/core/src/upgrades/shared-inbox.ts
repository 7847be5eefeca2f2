// In a local state folder of an earlier version, all components share one inbox. This copies its
// receipts to the inboxes of the other components.

import { BatchWriteItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { inBatches } from "../base/batches.ts";
import { scanItems } from "../dynamodb/pages.ts";
import { isReceiptKey } from "../inbox/receipt.ts";

/** @returns how many receipts each of the other inboxes has got */
export async function copyReceipts(
  dynamodb: DynamoDBClient,
  from: string,
  inboxes: readonly string[],
): Promise<number> {
  let count = 0;
  for await (const items of scanItems(dynamodb, from)) {
    const puts = items
      .filter(({ event_id }) => isReceiptKey(event_id?.S ?? ""))
      .map((Item) => ({
        PutRequest: { Item },
      }));
    count += puts.length;
    for (const batch of inBatches(puts, { maxEntries: 25 })) {
      for (const inbox of inboxes) {
        let RequestItems: BatchWriteItemCommand["input"]["RequestItems"] = { [inbox]: batch };
        while (RequestItems?.[inbox]?.length) {
          const write: BatchWriteItemCommand = new BatchWriteItemCommand({ RequestItems });
          RequestItems = (await dynamodb.send(write)).UnprocessedItems;
        }
      }
    }
  }
  return count;
}
