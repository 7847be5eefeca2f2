import { inBatches } from "../base/batches.ts";
import { errorText } from "../base/errors.ts";
import { limits } from "../base/limits.ts";
import type { TimeLeft } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { getItems } from "../dynamodb/get-items.ts";
import type { TableClient } from "../dynamodb/handle.ts";
import { transact } from "../dynamodb/transaction.ts";

// An app can give the consumer a role of its own. A role that was written for version 0.1 has no
// access to the table of dead letters, and no BatchGetItem on the inbox.

/** Whether a permission is missing. Unlike an outage, that does not end by itself. */
export const isDenied = (error: unknown): boolean =>
  errorText(error).includes("AccessDeniedException");

/** As `getItems`, also for a role that may only put items into the inbox. */
export async function getInboxItems(
  inbox: TableClient,
  ids: readonly string[],
  timeLeft: TimeLeft,
): Promise<ReadonlyMap<string, Item>> {
  try {
    return await getItems(inbox, ids, timeLeft);
  } catch (error) {
    if (!isDenied(error)) throw error;
    return getByCondition(inbox, [...new Set(ids)], timeLeft);
  }
}

/** Finds items as recording finds a duplicate: a failed condition returns the stored item. */
async function getByCondition(
  { dynamodb, tableName }: TableClient,
  ids: readonly string[],
  timeLeft: TimeLeft,
): Promise<ReadonlyMap<string, Item>> {
  const items = new Map<string, Item>();
  for (const batch of inBatches(ids, { maxEntries: limits.transactionItems })) {
    const puts = batch.map((id) => ({
      Put: {
        TableName: tableName,
        Item: { event_id: { S: id } },
        // Never true, so nothing is written.
        ConditionExpression: "attribute_exists(event_id) AND attribute_not_exists(event_id)",
        ReturnValuesOnConditionCheckFailure: "ALL_OLD" as const,
      },
    }));
    const result = await transact(dynamodb, puts, timeLeft);
    for (const reason of result.kind === "cancelled" ? result.reasons : [result]) {
      if (reason.kind !== "condition-failed") {
        throw new Error("error" in reason ? reason.error : "DynamoDB did not check every item");
      }
      if (reason.item) items.set(reason.item.event_id?.S ?? "", reason.item);
    }
  }
  return items;
}
