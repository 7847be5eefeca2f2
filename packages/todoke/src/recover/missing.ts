import {
  DescribeTableCommand,
  type DynamoDBClient,
  ResourceNotFoundException,
} from "@aws-sdk/client-dynamodb";
import { sleep } from "@todoke/core/base/time";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { scanItems } from "@todoke/core/dynamodb/pages";
import { createReadOptions, findItems } from "@todoke/core/inbox/reads";
import { isReceiptKey, readReceipt, receiptKey } from "@todoke/core/inbox/receipt";
import { parseSubscriberEventId } from "@todoke/core/subscriber/key";
import { findStoredRows } from "@todoke/core/subscriber/stored-rows";
import { UsageError } from "@todoke/local/base/usage-error";

/**
 * An item of an inbox that proves that its event was handled, so that a redelivery is a duplicate.
 * Or it proves that a subscriber has written the event's rows, so that a redelivery skips those.
 */
interface Proof {
  /** Where the restored table can have a proof of the same event. */
  readonly keys: readonly string[];
  readonly eventId: string;
  /** In epoch milliseconds. An unfinished notification has no time, and comes last. */
  readonly time: number;
  /** Set if the subscriber's handler has not finished, and its rows are or may be committed. */
  readonly unfinished?: "committed" | "maybe_committed";
  /** `todoke mark-applied` has stored this receipt, for an event that another program has applied. */
  readonly marked?: true | undefined;
}

export interface Missing {
  /**
   * The ids of the events that only the old table has a receipt, an inbox row or committed rows for,
   * oldest first.
   */
  readonly ids: readonly string[];
  /**
   * How many ids that `todoke mark-applied` has marked are missing too. A resend would apply their
   * events, so they are not in `ids`.
   */
  readonly markedCount: number;
}

/**
 * For `todoke recover missing`: compares the receipts of an inbox with those of its restored copy.
 * A range of time would not do: an old event can be redriven, or reach a subscriber, at any later
 * time.
 *
 * An event that was pending at the restored time has its receipt, so it is not listed. The sweeper
 * publishes it once more, with the same content.
 *
 * @param old the inbox of a consumer or of a subscriber
 * @throws UsageError if the tables cannot be such a pair
 */
export async function findMissing(
  dynamodb: DynamoDBClient,
  old: string,
  restored: string,
): Promise<Missing> {
  // In the wrong order nothing would be missing.
  if (
    old === restored ||
    (await fetchCreationTime(dynamodb, old)) > (await fetchCreationTime(dynamodb, restored))
  ) {
    throw new UsageError(`${restored} is not newer than ${old}. Name the old table first`);
  }
  const copy = { dynamodb, tableName: restored, sleep, random: Math.random };
  const missing: Proof[] = [];
  for await (const items of scanItems(dynamodb, old)) {
    const proofs = items.flatMap((item) => asProof(item) ?? []);
    const keys = proofs.flatMap((proof) => proof.keys);
    const restoredItems = await findItems(
      copy,
      keys,
      createReadOptions(() => 60_000),
    );
    const isRestored = (proof: Proof) =>
      proof.keys.some((key) => provesAsMuch(asProof(restoredItems.get(key) ?? {}), proof));
    missing.push(...proofs.filter((proof) => !isRestored(proof)));
  }
  const recorded = missing.filter(({ marked }) => !marked).sort((a, b) => a.time - b.time);
  const ids = [...new Set(recorded.map(({ eventId }) => eventId))];
  return { ids, markedCount: missing.length - recorded.length };
}

/**
 * Committed rows do not replace a receipt: the rest of the handler has run only for the old table,
 * and SQS has deleted the message. And a transaction that had only started may have been committed
 * after the restored time.
 */
function provesAsMuch(restored: Proof | undefined, old: Proof): boolean {
  if (restored === undefined) return false;
  if (restored.unfinished === undefined) return true;
  return restored.unfinished === "committed"
    ? old.unfinished !== undefined
    : old.unfinished === "maybe_committed";
}

/** @returns undefined for a subscriber's claim that has written no rows */
function asProof(item: Item): Proof | undefined {
  const key = item.event_id?.S ?? "";
  const time = Date.parse(item.recorded_at?.S ?? "") || 0;
  if (isReceiptKey(key)) {
    const { event_id: eventId, marked } = readReceipt(item);
    return { keys: [key, eventId], eventId, time, marked };
  }
  // An inbox row has no receipt if its transaction had no room for one.
  if (item.status !== undefined) return { keys: [receiptKey(key), key], eventId: key, time };
  const ofSubscriber = { keys: [key], eventId: parseSubscriberEventId(item) };
  if (item.done_at) return { ...ofSubscriber, time: Number(item.done_at.N) };
  // Its message can be gone, for example if it was discarded. No retry would then write the rows
  // that the restore has removed.
  const unfinished = findStoredRows(item);
  return unfinished && { ...ofSubscriber, time: Number.MAX_SAFE_INTEGER, unfinished };
}

async function fetchCreationTime(dynamodb: DynamoDBClient, TableName: string): Promise<number> {
  const { Table } = await dynamodb.send(new DescribeTableCommand({ TableName })).catch((error) => {
    if (!(error instanceof ResourceNotFoundException)) throw error;
    throw new UsageError(`There is no table ${TableName}. Check the name and AWS_REGION`);
  });
  if (Table?.KeySchema?.map(({ AttributeName }) => AttributeName).join() !== "event_id") {
    throw new UsageError(`${TableName} is not an inbox: its key is not event_id`);
  }
  return Number(Table.CreationDateTime);
}
