// To make a subscriber handle notifications again, a job reopens their receipts. These rows list
// those notifications until the sweeper has checked them.

import { isoTime } from "../base/time.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import type { ReopenedColumns } from "./columns.ts";
import { kinds } from "./kinds.ts";
import { deleteOpsRow, putOpsItem, queryOpsRows, toOpsItem } from "./store.ts";
import type { OpsTable, Paging, Stored } from "./table.ts";

export type ReopenedBatch = Stored<ReopenedColumns>;

export async function saveReopened(batch: ReopenedColumns, table: OpsTable): Promise<void> {
  const hash = sha256Hex(JSON.stringify(batch.events)).slice(0, 16);
  const row = kinds.reopened.row(batch.subscriber, isoTime(batch.at), hash);
  await putOpsItem(toOpsItem(row, batch, batch.at), table);
}

/** By subscriber, and then oldest first. */
export const listReopened = async (paging: Paging, table: OpsTable): Promise<ReopenedBatch[]> =>
  (await queryOpsRows(kinds.reopened, table, paging)).rows;

/** The cursor that skips a subscriber's other batches. `~` sorts after every time. */
export const cursorAfterSubscriber = (subscriber: string): string =>
  kinds.reopened.row(subscriber, "~", "").id;

export async function deleteReopened({ id }: ReopenedBatch, table: OpsTable): Promise<void> {
  await deleteOpsRow({ ...kinds.reopened, id }, table);
}
