import { BatchWriteItemCommand, type WriteRequest } from "@aws-sdk/client-dynamodb";
import { inBatches } from "../base/batches.ts";
import { limits } from "../base/limits.ts";
import { abortBefore, backoffMilliseconds, type TimeLeft } from "../base/time.ts";
import type { TableClient } from "./handle.ts";

const BACKOFF = { baseMilliseconds: 100, capMilliseconds: 1_000 };

/**
 * Puts or deletes any number of items, without conditions. It retries those that DynamoDB leaves
 * unprocessed, while there is time.
 *
 * @throws Error if an item is left, or the error of DynamoDB
 */
export async function batchWrite(
  { dynamodb, tableName, sleep, random }: TableClient,
  requests: readonly WriteRequest[],
  timeLeft: TimeLeft,
): Promise<void> {
  for (const batch of inBatches(requests, { maxEntries: limits.batchWriteItems })) {
    let unprocessed = [...batch];
    for (let attempt = 0; unprocessed.length > 0; attempt++) {
      if (attempt > 0) {
        if (timeLeft() <= 2 * limits.stopStartingMilliseconds)
          throw new Error(`DynamoDB left ${unprocessed.length} items unwritten`);
        await sleep(backoffMilliseconds(BACKOFF, attempt, random));
      }
      const write = new BatchWriteItemCommand({ RequestItems: { [tableName]: unprocessed } });
      const response = await dynamodb.send(write, { abortSignal: abortBefore(timeLeft, 1_000) });
      unprocessed = response.UnprocessedItems?.[tableName] ?? [];
    }
  }
}
