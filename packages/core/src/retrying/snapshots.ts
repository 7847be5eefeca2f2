// Stores the snapshot: a long list of one reader's retry rows, as the sweeper last read it. It is
// split over several rows of Ops, its parts.

import type { CallOptions } from "../dynamodb/requests.ts";
import type { RetrySnapshotColumns } from "../ops/columns.ts";
import { kinds, type OpsRow, type QueueReader } from "../ops/kinds.ts";
import { getOpsRow, putOpsItem, toOpsItem } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { listRetryKinds } from "./rows.ts";

export type SnapshotPart = OpsRow<RetrySnapshotColumns>;

/**
 * A snapshot has four parts, because an item holds 400 KB. A quarter of the longest list takes
 * about half of that.
 */
export const listSnapshotParts = (reader: QueueReader): SnapshotPart[] =>
  listRetryKinds(reader).map(kinds.retrySnapshot);

export async function saveSnapshotPart(
  part: SnapshotPart,
  columns: RetrySnapshotColumns,
  table: OpsTable,
  options?: CallOptions,
): Promise<void> {
  await putOpsItem(toOpsItem(part, columns, columns.read_at), table, options);
}

/** An eventually consistent read. */
export const readSnapshotPart = (
  part: SnapshotPart,
  table: OpsTable,
): Promise<RetrySnapshotColumns | undefined> => getOpsRow(part, table, { isConsistent: false });
