import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import { isRetryKind } from "@todoke/core/ops/kinds";
import type { OperationsContext } from "./context.ts";
import { readItems } from "./items.ts";

const MAX_ROWS = 50;
/** The two sorts are mixed in the index. Many copies of an event must not hide its audit rows. */
const MAX_KEYS = 1_000;

/**
 * Reads up to 50 rows of Ops that have this event id, in any order. Of audit rows, those are the
 * latest. The index is eventually consistent, so a new row can be missing.
 */
export async function readOpsItemsOfEvent(
  eventId: string,
  sort: "audit" | "retry",
  context: OperationsContext,
): Promise<Item[]> {
  const { Items = [] } = await context.dynamodb.send(
    new QueryCommand({
      TableName: context.tables.Ops,
      IndexName: "by_event",
      KeyConditionExpression: "event_id = :event",
      ExpressionAttributeValues: { ":event": { S: eventId } },
      ScanIndexForward: false,
      Limit: MAX_KEYS,
    }),
  );
  // In Ops, only these two sorts have an `event_id`.
  const keys = Items.filter(({ kind }) => sort === (isRetryKind(kind?.S) ? "retry" : "audit"))
    .slice(0, MAX_ROWS)
    .flatMap(({ kind, id }): Item[] => (kind && id ? [{ kind, id }] : []));
  return readItems(context, context.tables.Ops, keys);
}
