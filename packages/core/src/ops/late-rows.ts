// Notes of the inbox rows that outlive their retention, because they were sent late, were sent
// again, or are still unsent. No index has the TTL, so the list by expiry finds them here.
//
// A note is only a hint: its rows expire in its hour or later. Readers check each row.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { inBatches } from "../base/batches.ts";
import { HOUR_MILLISECONDS } from "../base/durations.ts";
import { isoTime } from "../base/time.ts";
import { queryAll } from "../dynamodb/pages.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import type { IndexEntry } from "../inbox/indexes.ts";
import { sha256Hex } from "../messages/fingerprint.ts";
import type { LateRowsColumns, LateRowsProgress } from "./columns.ts";
import { flags, kinds } from "./kinds.ts";
import {
  buildOpsRangeQuery,
  deleteOpsRow,
  getOpsRow,
  parseOpsItem,
  putFlag,
  putOpsItem,
  queryOpsRows,
  toOpsItem,
} from "./store.ts";
import type { OpsTable, Stored } from "./table.ts";

export type LateNote = Stored<LateRowsColumns>;

export interface LateRow extends IndexEntry {
  /** The earliest time at which it can expire, in epoch milliseconds. */
  readonly expiresFrom: number;
}

/** An id can be 1 KB long, and an item 400 KB. */
const ROWS_PER_NOTE = 100;

const toHour = (at: number) => Math.floor(at / HOUR_MILLISECONDS) * HOUR_MILLISECONDS;

/** The same rows give the same keys, so a step that is repeated adds no notes. */
function buildNotes(rows: readonly LateRow[]) {
  const byHour = Map.groupBy(rows, ({ expiresFrom }) => toHour(expiresFrom));
  return [...byHour].flatMap(([hour, ofHour]) =>
    inBatches(ofHour, { maxEntries: ROWS_PER_NOTE }).map((batch) => {
      const events = batch.map(({ id, time }) => ({ id, time }));
      const hash = sha256Hex(JSON.stringify(events)).slice(0, 16);
      return toOpsItem(kinds.lateRows.row(isoTime(hour), hash), { hour, events }, hour);
    }),
  );
}

export async function saveLateRows(rows: readonly LateRow[], table: OpsTable): Promise<void> {
  for (const note of buildNotes(rows)) await putOpsItem(note, table);
}

/** The write for the transaction of a manual action. */
export const addLateRow = (tables: TableNames<"Ops">, row: LateRow): TransactWriteItem[] =>
  buildNotes([row]).map((Item) => ({ Put: { TableName: tables.Ops, Item } }));

/**
 * The rows that may expire before this time, in epoch milliseconds. A row can appear twice.
 *
 * The sweeper moves a row by writing a later note and then deleting the earlier one. This read is
 * consistent and goes in the same direction, so it sees at least one of the two.
 */
export async function listLateRows(before: number, table: OpsTable): Promise<IndexEntry[]> {
  const query = buildOpsRangeQuery(kinds.lateRows, "0", isoTime(before), table);
  const { items } = await queryAll({ ...query, ConsistentRead: true }, table.dynamodb);
  return items.flatMap((item) => parseOpsItem(kinds.lateRows, item).events);
}

/** The earliest note, if its hour is over. */
export async function findDueNote(now: number, table: OpsTable): Promise<LateNote | undefined> {
  const { rows } = await queryOpsRows(kinds.lateRows, table, { limit: 1 });
  return rows.find(({ hour }) => hour < toHour(now));
}

export async function deleteLateNote({ id }: LateNote, table: OpsTable): Promise<void> {
  await deleteOpsRow({ ...kinds.lateRows, id }, table);
}

/** @returns undefined if the sweeper has not examined this inbox yet, as after a restore */
export async function readLateProgress(
  inbox: string,
  table: OpsTable,
): Promise<LateRowsProgress | undefined> {
  const progress = await getOpsRow(flags.lateProgress, table);
  return progress?.inbox === inbox ? progress : undefined;
}

export const saveLateProgress = (progress: LateRowsProgress, table: OpsTable): Promise<void> =>
  putFlag(flags.lateProgress, progress, table);
