import { BatchGetItemCommand, type DynamoDBClient } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { limits } from "../base/limits.ts";
import {
  abortBefore,
  backoffMilliseconds,
  type Random,
  type Sleep,
  type TimeLeft,
} from "../base/time.ts";
import type { Item } from "./attribute-value.ts";

/** An inbox table, and what is needed to call it with retries. */
export interface InboxTable {
  readonly dynamodb: DynamoDBClient;
  /** The deployed name. */
  readonly tableName: string;
  readonly sleep: Sleep;
  readonly random: Random;
}

const BACKOFF = { baseMilliseconds: 50, capMilliseconds: 500 };
const TRIES_WITHOUT_PROGRESS = 3;

/**
 * Reads items of an inbox table, strongly consistent.
 *
 * @returns the items that exist, by key
 * @throws Error if DynamoDB fails or leaves keys unread: they must not be taken for missing items
 */
export async function getItems(
  { dynamodb, tableName, sleep, random }: InboxTable,
  keys: readonly string[],
  timeLeft: TimeLeft,
): Promise<ReadonlyMap<string, Item>> {
  const items = new Map<string, Item>();
  // One response holds at most 16 MB, and less if the table is throttled.
  const getBatch = async (batch: readonly string[]) => {
    let unread: Item[] = batch.map((key) => ({ event_id: { S: key } }));
    for (let stalled = 0; unread.length > 0; ) {
      const RequestItems = { [tableName]: { Keys: unread, ConsistentRead: true } };
      const { Responses, UnprocessedKeys } = await dynamodb.send(
        new BatchGetItemCommand({ RequestItems }),
        { abortSignal: abortBefore(timeLeft, 500) },
      );
      for (const item of Responses?.[tableName] ?? []) items.set(item.event_id?.S ?? "", item);
      const left = UnprocessedKeys?.[tableName]?.Keys ?? [];
      if (left.length === unread.length) {
        stalled += 1;
        if (stalled === TRIES_WITHOUT_PROGRESS)
          throw new Error(`DynamoDB left ${left.length} rows unread`);
        await sleep(backoffMilliseconds(BACKOFF, stalled, random));
      }
      unread = left;
    }
  };
  // BatchGetItem refuses a key that is given twice.
  const batches = inBatches([...new Set(keys)], { maxEntries: limits.batchGetKeys });
  await pMap(batches, getBatch, { concurrency: limits.concurrency });
  return items;
}
