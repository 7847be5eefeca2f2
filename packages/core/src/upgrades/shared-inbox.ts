// In a local state folder up to format 5, all components share one inbox. This copies its receipts
// to the inboxes of the other components.

import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { sleep } from "../base/time.ts";
import { batchWrite } from "../dynamodb/batch-write.ts";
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
    for (const tableName of inboxes)
      await batchWrite({ dynamodb, tableName, sleep, random: Math.random }, puts, () => 60_000);
  }
  return count;
}
