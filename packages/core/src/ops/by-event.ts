// Finds the rows of Ops that are about one event, with the index `by_event`. The index spans
// several kinds of row, so its query is built by hand. The rows are of two sorts: audit rows, which
// include the results of jobs, and retry rows.

import { QueryCommand } from "@aws-sdk/client-dynamodb";
import type { Item } from "../dynamodb/attribute-value.ts";
import type { AuditEntry } from "./audit.ts";
import type { JobResultColumns } from "./columns.ts";
import { isRetryKind } from "./kinds.ts";
import { findOpsItems, toRow } from "./store.ts";
import type { OpsTable } from "./table.ts";

const MAX_ROWS = 50;
/**
 * The two sorts are mixed in the index. So more keys than `MAX_ROWS` are read: the retry rows of
 * many copies of an event must not hide its audit rows.
 */
const MAX_KEYS = 1_000;

/** An audit entry, or the result of a job. */
export type ActionOnEvent = AuditEntry &
  Partial<Pick<JobResultColumns, "subscriber" | "message_id" | "outcome">>;

export const findActionsOnEvent = async (
  eventId: string,
  table: OpsTable,
): Promise<ActionOnEvent[]> => (await findItems(eventId, "audit", table)).map(toRow<ActionOnEvent>);

/** The retry rows of one event, of the consumer and of all subscribers, as they are stored. */
export const findRetryItemsOfEvent = (eventId: string, table: OpsTable): Promise<Item[]> =>
  findItems(eventId, "retry", table);

/**
 * Reads up to 50 rows of Ops that have this event id, in any order. Of audit rows, those are the
 * latest. The index is eventually consistent, so a new row can be missing.
 */
async function findItems(
  eventId: string,
  sort: "audit" | "retry",
  table: OpsTable,
): Promise<Item[]> {
  const { Items = [] } = await table.dynamodb.send(
    new QueryCommand({
      TableName: table.tables.Ops,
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
  return findOpsItems(keys, table);
}
