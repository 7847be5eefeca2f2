// Reads and updates the rows of the dead-letter table. items.ts has the table's layout.

import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { inBatches } from "../base/batches.ts";
import { limits } from "../base/limits.ts";
import { abortBefore, backoffMilliseconds, isoTime, type TimeLeft } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import { batchGet } from "../dynamodb/get-items.ts";
import { pickTable, type TableHandle } from "../dynamodb/handle.ts";
import { transact } from "../dynamodb/transaction.ts";
import type { QueueMessage } from "../messages/attributes.ts";
import {
  bodiesOf,
  bodyKeys,
  bodyWrites,
  counterKey,
  counterWrites,
  groupMoves,
  jobWrites,
  parseCounter,
  parseRow,
  type RowChange,
  rowKey,
  rowWrite,
  SHARD_COUNT,
  unpackMessage,
} from "./items.ts";
import { bodyTtl, currentBody, type DeadLetterRow, type StoredBody, withFormer } from "./row.ts";

export type DeadLetterTable = TableHandle<"TodokeDeadLetters" | "Ops">;

const BACKOFF = { baseMilliseconds: 20, capMilliseconds: 500 };
const MAX_ATTEMPTS = 12;
const NO_DEADLINE: TimeLeft = () => Number.POSITIVE_INFINITY;

const toKeyText = ({ pk, sk }: Item): string => `${pk?.S} ${sk?.S}`;

const readItems = (keys: readonly Item[], table: DeadLetterTable, timeLeft: TimeLeft) =>
  batchGet(pickTable(table, "TodokeDeadLetters"), keys, {
    abort: () => abortBefore(timeLeft, 1_000),
  });

/** @returns the rows that exist, by id, in the order given */
export async function readDeadLetters(
  messageIds: readonly string[],
  table: DeadLetterTable,
  timeLeft: TimeLeft = NO_DEADLINE,
): Promise<Map<string, DeadLetterRow>> {
  const items = await readItems(messageIds.map(rowKey), table, timeLeft);
  const byId = new Map(items.map((item) => [item.message_id?.S, item]));
  return new Map(
    messageIds.flatMap((id) => {
      const item = byId.get(id);
      return item ? [[id, parseRow(item)]] : [];
    }),
  );
}

/** @returns the stored messages by the id of their row. Expired ones are left out. */
export async function readMessages(
  rows: readonly DeadLetterRow[],
  table: DeadLetterTable,
  bodyOf: (row: DeadLetterRow) => StoredBody = currentBody,
): Promise<Map<string, QueueMessage>> {
  // DynamoDB deletes an expired item up to a few days late.
  const unexpired = rows.filter((row) => (bodyTtl(row) ?? Infinity) * 1_000 > table.clock());
  const listChunkKeys = (row: DeadLetterRow) => bodyKeys(row.message_id, bodyOf(row));
  const items = await readItems(unexpired.flatMap(listChunkKeys), table, NO_DEADLINE);
  const byKey = new Map(items.map((item) => [toKeyText(item), item.chunk?.B]));
  return new Map(
    unexpired.flatMap((row) => {
      const chunks = listChunkKeys(row).map((key) => byKey.get(toKeyText(key)));
      return chunks.every((chunk) => chunk !== undefined)
        ? [[row.message_id, unpackMessage(chunks)]]
        : [];
    }),
  );
}

const chooseRandomShard = ({ random }: DeadLetterTable): number =>
  Math.floor(random() * SHARD_COUNT);

/**
 * All writes of these changes, for one transaction: the rows, their bodies, the counters of open
 * dead letters by group, and the results of jobs. It fails if a row has changed meanwhile.
 */
export async function writesOf(
  changes: readonly RowChange[],
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<TransactWriteItem[]> {
  const { tables } = table;
  const counterMoves = changes.flatMap(groupMoves);
  const keys = counterMoves.map(({ row }) => counterKey(row));
  const counters = (await readItems(keys, table, timeLeft)).map(parseCounter);
  const now = isoTime(table.clock());
  return [
    ...changes.flatMap((change) => [
      rowWrite({ ...change, after: withFormer(change.before, change.after, now) }, tables),
      ...bodyWrites(change, tables),
    ]),
    ...counterWrites(counterMoves, counters, tables),
    ...jobWrites(changes, chooseRandomShard(table), tables),
  ];
}

/**
 * Decides how one row changes. It is called again after a conflict, so it must recognise a change
 * that it has already made.
 *
 * @param shard for a new row. Rows of one transaction share it, so that they update one counter.
 * @returns undefined to leave the row as it is
 */
export type Decide = (
  row: DeadLetterRow | undefined,
  messageId: string,
  shard: number,
) => Omit<RowChange, "before"> | undefined;

/** Ten rows with their bodies, counters and results stay below a transaction's 100 items and 4 MB. */
const ROWS_PER_TRANSACTION = 10;
const TRANSACTION = {
  maxEntries: ROWS_PER_TRANSACTION,
  maxBytes: 2 * 1_024 * 1_024,
  bytesOf: ({ after }: RowChange) => bodiesOf(after).reduce((sum, { bytes }) => sum + bytes, 0),
};

/**
 * Reads rows, changes them as `decide` says, and retries after a conflict with another writer.
 *
 * @returns the rows after the change, by id
 * @throws if DynamoDB is unavailable or the time runs out. Some rows may have been changed.
 */
export async function updateDeadLetters(
  messageIds: readonly string[],
  decide: Decide,
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<Map<string, DeadLetterRow>> {
  /** @returns false if a transaction was cancelled, so that the rows must be read again */
  async function commit(changes: readonly RowChange[]): Promise<boolean> {
    for (const batch of inBatches(changes, TRANSACTION)) {
      const writes = await writesOf(batch, timeLeft, table);
      const result = await transact(table.dynamodb, writes, timeLeft);
      if (result.kind === "cancelled") return false;
      if (result.kind !== "committed") throw new Error(result.error);
    }
    return true;
  }

  async function update(ids: readonly string[]): Promise<[string, DeadLetterRow][]> {
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      if (timeLeft() < limits.stopStartingMilliseconds) throw new Error("No time was left");
      const rows = await readDeadLetters(ids, table, timeLeft);
      const shard = chooseRandomShard(table);
      const changes = ids.flatMap((id) => {
        const change = decide(rows.get(id), id, shard);
        return change ? [{ before: rows.get(id), ...change }] : [];
      });
      if (await commit(changes)) {
        for (const { after } of changes) rows.set(after.message_id, after);
        return [...rows];
      }
      await table.sleep(backoffMilliseconds(BACKOFF, attempt, table.random));
    }
    throw new Error(`DynamoDB cancelled the write of a dead letter ${MAX_ATTEMPTS} times`);
  }

  const batches = inBatches([...new Set(messageIds)], { maxEntries: ROWS_PER_TRANSACTION });
  // More parallel transactions would mostly conflict with each other on the counters.
  return new Map((await pMap(batches, update, { concurrency: 2 })).flat());
}
