import { PutItemCommand } from "@aws-sdk/client-dynamodb";
import pMap from "p-map";
import { daysToSeconds, limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import { batchGet } from "../dynamodb/get-items.ts";
import type { DeadLetterRow } from "./row.ts";
import { type DeadLetterTable, readDeadLetters } from "./table.ts";

// SQS gives a copy an id of its own. An item in Ops leads from that id to the row.

// The id is in the partition key, so that many dead letters do not share one partition.
const keyOf = (copyId: string) => toItem({ kind: `copy ${copyId}`, id: "-" }, "Ops");

/** Pairs of a copy's `MessageId` and the id of its row. */
type CopyIds = Iterable<readonly [copyId: string, rowId: string]>;

/** @throws the error of DynamoDB, also when the time is up */
export async function saveCopyIds(
  ids: CopyIds,
  timeLeft: TimeLeft,
  { dynamodb, tables, clock }: DeadLetterTable,
): Promise<void> {
  const ttl = Math.floor(clock() / 1_000) + daysToSeconds(limits.auditTtlDays);
  await pMap(
    ids,
    ([copy_id, row_id]) => {
      const Item = { ...keyOf(copy_id), ...toItem({ copy_id, row_id, ttl }, "Ops") };
      const abortSignal = abortBefore(timeLeft, 1_000);
      return dynamodb.send(new PutItemCommand({ TableName: tables.Ops, Item }), { abortSignal });
    },
    { concurrency: limits.concurrency },
  );
}

/** @returns the id of the row, for each of these ids that belongs to a copy */
export async function readCopyIds(
  ids: readonly string[],
  table: DeadLetterTable,
): Promise<Map<string, string>> {
  const items = await batchGet({ ...table, tableName: table.tables.Ops }, ids.map(keyOf));
  return new Map(items.map(({ copy_id, row_id }) => [copy_id?.S ?? "", row_id?.S ?? ""]));
}

/**
 * Finds dead letters by their own ids, or by those of their copies.
 *
 * @returns the rows by the id that found them, in the order given, and each row once
 */
export async function findDeadLetters(
  ids: readonly string[],
  table: DeadLetterTable,
): Promise<Map<string, DeadLetterRow>> {
  const rows = await readDeadLetters(ids, table);
  const rowIds = await readCopyIds(
    ids.filter((id) => !rows.has(id)),
    table,
  );
  const copied = await readDeadLetters([...rowIds.values()], table);
  const found = ids.flatMap((id) => {
    const row = rows.get(id) ?? copied.get(rowIds.get(id) ?? "");
    return row ? [[id, row] as const] : [];
  });
  const byRow = Map.groupBy(found, ([, row]) => row.message_id);
  return new Map([...byRow.values()].flatMap((names) => names.slice(0, 1)));
}
