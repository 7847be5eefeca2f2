import { type DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { inBatches } from "@todoke/core/base/batches";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { isFailedCondition } from "@todoke/core/dynamodb/conditions";
import type { Tables } from "@todoke/core/dynamodb/tables";
import { UsageError } from "../base/usage-error.ts";
import { isRefusal } from "./tables.ts";

/** A business row that exists before the first message. */
export interface GivenRow {
  readonly table: string;
  readonly item: Item;
  /** Where the user wrote it, as `FILE:LINE`. */
  place(): string;
}

const PROGRESS_ROWS = 5_000;

/**
 * Stores the rows whose keys are new. Replacing a row would undo the effects of recorded events,
 * and those events are never applied again.
 *
 * @throws UsageError if DynamoDB refuses a row
 */
export async function storeRows(
  client: DynamoDBClient,
  tables: Tables,
  rows: readonly GivenRow[],
  onNote: (note: string) => void,
): Promise<void> {
  let stored = 0;
  let existing = 0;
  const store = async ({ table, item, place }: GivenRow) => {
    const put = new PutItemCommand({
      TableName: table,
      Item: item,
      ConditionExpression: "attribute_not_exists(#key)",
      ExpressionAttributeNames: { "#key": tables[table]?.primaryIndex.hashKey ?? "" },
    });
    try {
      await client.send(put);
      stored += 1;
    } catch (error) {
      if (isFailedCondition(error)) existing += 1;
      else if (!isRefusal(error)) throw error;
      else throw new UsageError(`${place()}: DynamoDB refuses this row: ${error.message}`);
    }
  };
  for (const batch of inBatches(rows, { maxEntries: 10 })) {
    await Promise.all(batch.map(store));
    if ((stored + existing) % PROGRESS_ROWS === 0)
      onNote(`--rows: ${stored + existing} of ${rows.length}`);
  }
  if (rows.length === 0) return;
  const existingNote =
    existing > 0 ? `, ${existing} left as an earlier run stored them; --fresh starts empty` : "";
  onNote(`--rows: ${stored} stored${existingNote}.`);
}
