// Which subscribers are deployed, and what they have reported. telemetry/progress.ts writes the reports.

import type { ProgressColumns } from "./columns.ts";
import { kinds } from "./kinds.ts";
import {
  deleteOpsRow,
  getOpsRow,
  putOpsItem,
  queryAllOpsRows,
  toOpsItem,
  toOpsKey,
} from "./store.ts";
import type { GetOptions, OpsTable, Stored } from "./table.ts";

/** The names of the subscribers' inbox tables. On AWS, a deploy writes and deletes these items. */
export const listSubscriberInboxes = async (
  table: OpsTable,
  options?: GetOptions,
): Promise<string[]> =>
  (await queryAllOpsRows(kinds.subscriberInbox, table, options)).map(({ id }) => id);

/** Stores these inboxes, and removes all others. It is for the local system, which has no deploy. */
export async function setSubscriberInboxes(
  inboxes: readonly string[],
  table: OpsTable,
): Promise<void> {
  for (const stored of await listSubscriberInboxes(table)) {
    if (!inboxes.includes(stored)) await deleteOpsRow(kinds.subscriberInbox.row(stored), table);
  }
  for (const inbox of inboxes) await putOpsItem(toOpsKey(kinds.subscriberInbox.row(inbox)), table);
}

export const readSubscriberReport = (
  queueArn: string,
  table: OpsTable,
): Promise<ProgressColumns | undefined> => getOpsRow(kinds.subscriberProgress.row(queueArn), table);

/** Each `id` is the ARN of a queue, or its `resendId`. */
export const listSubscriberReports = (table: OpsTable): Promise<Stored<ProgressColumns>[]> =>
  queryAllOpsRows(kinds.subscriberProgress, table);

/**
 * The id of the row of `subscriberProgress` that has `resent_at`. That column is not in the
 * subscriber's own row, because the existence of that row means that the function reports its
 * progress.
 */
export const resendId = (queueArn: string): string => `${queueArn} resent`;

/**
 * Saves when an operator sent the subscriber its undelivered notifications again.
 *
 * @param now epoch milliseconds
 */
export async function saveResendTime(
  queueArn: string,
  now: number,
  table: OpsTable,
): Promise<void> {
  const row = kinds.subscriberProgress.row(resendId(queueArn));
  await putOpsItem(toOpsItem(row, { resent_at: now }, now), table);
}
