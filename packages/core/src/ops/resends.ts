// Send again takes an event out of two lists whose figures the overview does not count at each
// poll: what expires soon, and what the sweeper has recovered. These rows correct the figures.

import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { queryAll } from "../dynamodb/pages.ts";
import type { CallOptions } from "../dynamodb/requests.ts";
import { flags, kinds } from "./kinds.ts";
import {
  buildOpsRangeQuery,
  computeOpsTtl,
  getOpsRow,
  parseOpsItem,
  putFlag,
  toOpsKey,
} from "./store.ts";
import type { OpsTable, TimeRange } from "./table.ts";

/** Notes that an event which was about to expire has lost its TTL. @param at ISO 8601 */
export const saveExpiryChange = (at: string, table: OpsTable, options: CallOptions) =>
  putFlag(flags.expiryChange, { at }, table, options);

/** @returns ISO 8601 */
export const readExpiryChange = async (table: OpsTable): Promise<string | undefined> =>
  (await getOpsRow(flags.expiryChange, table))?.at;

const toMinute = (time: string) => time.slice(0, "2026-05-20T17:23".length);

/** @param sentAt when the sweeper had sent the event, in ISO 8601 */
export async function addResentRecovery(
  sentAt: string,
  { dynamodb, tables }: OpsTable,
  options: CallOptions,
): Promise<void> {
  const row = kinds.resentRecoveries.row(toMinute(sentAt));
  const update = new UpdateItemCommand({
    TableName: tables.Ops,
    Key: toOpsKey(row),
    UpdateExpression: "SET #ttl = :ttl ADD resent :one",
    ExpressionAttributeNames: { "#ttl": "ttl" },
    ExpressionAttributeValues: {
      ":ttl": { N: String(computeOpsTtl(row, Date.parse(sentAt))) },
      ":one": { N: "1" },
    },
  });
  await dynamodb.send(update, options);
}

/** How many of the events that the sweeper sent in these minutes were sent again later. */
export async function countResentRecoveries(
  { from, to }: TimeRange,
  table: OpsTable,
): Promise<number> {
  const query = buildOpsRangeQuery(kinds.resentRecoveries, toMinute(from), toMinute(to), table);
  const { items } = await queryAll(query, table.dynamodb);
  return items.reduce((sum, item) => sum + parseOpsItem(kinds.resentRecoveries, item).resent, 0);
}
