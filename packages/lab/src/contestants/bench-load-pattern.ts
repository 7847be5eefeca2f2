import { setTimeout as sleep } from "node:timers/promises";
import {
  GetItemCommand,
  TransactionCanceledException,
  TransactWriteItemsCommand,
} from "@aws-sdk/client-dynamodb";
import type { QueueRecord } from "@todoke/core/messages/message";
import { buildCounterUpdate, createSequentialHandler, dynamodb, publish } from "./contestant.ts";
import { buildPendingPut, markSent } from "./published.ts";

// The pattern by hand for a handler that reads first, which `bench/warm.ts` compares with Todoke's
// `load`. It reads, writes with a condition and retries. Then it publishes, and marks the event as
// sent. It makes no call that it could leave out: only its transaction finds duplicates.

const ATTEMPTS = 10;

export const handler = createSequentialHandler(async (record) => {
  if ((await recordOnce(record)) === "sent") return;
  await publish(record);
  await markSent(record);
});

/** @returns the event's status: `pending` if its notification still has to be published */
async function recordOnce(record: QueueRecord, attempt = 1): Promise<string | undefined> {
  const { TableName, Key } = buildCounterUpdate(record);
  const { Item } = await dynamodb.send(
    new GetItemCommand({ TableName, Key, ConsistentRead: true }),
  );
  const currentTotal = Item?.total;
  const Update = {
    TableName,
    Key,
    UpdateExpression: "SET #total = :next",
    ConditionExpression: currentTotal ? "#total = :read" : "attribute_not_exists(#total)",
    ExpressionAttributeNames: { "#total": "total" },
    ExpressionAttributeValues: {
      ":next": { N: String(Number(currentTotal?.N ?? 0) + 1) },
      ...(currentTotal && { ":read": currentTotal }),
    },
  };
  const Put = {
    ...buildPendingPut(record),
    ReturnValuesOnConditionCheckFailure: "ALL_OLD" as const,
  };
  try {
    await dynamodb.send(new TransactWriteItemsCommand({ TransactItems: [{ Put }, { Update }] }));
    return "pending";
  } catch (error) {
    if (!(error instanceof TransactionCanceledException) || attempt === ATTEMPTS) throw error;
    const recorded = error.CancellationReasons?.[0]?.Item;
    if (recorded) return recorded.status?.S;
    await sleep(Math.random() * 10 * attempt);
    return recordOnce(record, attempt + 1);
  }
}
