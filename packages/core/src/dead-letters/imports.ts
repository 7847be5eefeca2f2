// The sweeper imports messages from the SQS dead-letter queues into the dead-letter table. These
// flags in the Ops table store where that task has left off.

import type { LastImport } from "../ops/columns.ts";
import { flags } from "../ops/kinds.ts";
import {
  findOpsItems,
  getOpsRow,
  parseOpsItem,
  putFlag,
  toOpsKey,
  updateOpsRow,
} from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import type { DeadLetterKind } from "./row.ts";

/** @returns an empty object before the first import */
export async function readLastImport(kind: DeadLetterKind, table: OpsTable): Promise<LastImport> {
  const flag = flags.lastImport(kind);
  const [item = {}] = await findOpsItems([toOpsKey(flag)], table);
  return parseOpsItem(flag, item);
}

export const saveLastImport = (
  kind: DeadLetterKind,
  lastImport: LastImport,
  table: OpsTable,
): Promise<void> => putFlag(flags.lastImport(kind), lastImport, table);

/** A job has deleted copies from the queue. This also makes the next import due. */
export const noteRemovedCopies = (
  kind: DeadLetterKind,
  counts: Required<Pick<LastImport, "left" | "left_at" | "removed">>,
  table: OpsTable,
): Promise<void> =>
  updateOpsRow(flags.lastImport(kind), { ...counts, next_at: 0 }, counts.left_at, table);

/**
 * The sweeper also compares undelivered notifications with their subscribers' receipts. This is the
 * position of the last one that it has compared.
 */
export const readHandledCursor = async (table: OpsTable): Promise<string | undefined> =>
  (await getOpsRow(flags.handledCheck, table))?.cursor;

export const saveHandledCursor = (cursor: string | undefined, table: OpsTable): Promise<void> =>
  putFlag(flags.handledCheck, { cursor }, table);
