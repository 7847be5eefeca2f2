import pMap from "p-map";
import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { kinds } from "../ops/kinds.ts";
import { findOpsItems, putOpsItem, toOpsItem, toOpsKey } from "../ops/store.ts";
import type { DeadLetterRow } from "./row.ts";
import { type DeadLetterTable, readDeadLetters } from "./table.ts";

// A dead letter is a row in DynamoDB, and also has a copy in the SQS dead-letter queue. SQS gives
// that copy its own message id. An item in the Ops table maps that id to the row.

type CopyIds = Iterable<readonly [copyId: string, rowId: string]>;

/** @throws the error of DynamoDB, also when the time is up */
export async function saveCopyIds(
  ids: CopyIds,
  timeLeft: TimeLeft,
  table: DeadLetterTable,
): Promise<void> {
  const now = table.clock();
  await pMap(
    ids,
    ([copy_id, row_id]) => {
      const item = toOpsItem(kinds.copy(copy_id), { copy_id, row_id }, now);
      return putOpsItem(item, table, { abortSignal: abortBefore(timeLeft, 1_000) });
    },
    { concurrency: limits.concurrency },
  );
}

/** @returns the id of the row, for each of these ids that belongs to a copy */
export async function readCopyIds(
  ids: readonly string[],
  table: DeadLetterTable,
): Promise<Map<string, string>> {
  const keys = ids.map((id) => toOpsKey(kinds.copy(id)));
  const items = await findOpsItems(keys, table);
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
  const matches = ids.flatMap((id) => {
    const row = rows.get(id) ?? copied.get(rowIds.get(id) ?? "");
    return row ? [[id, row] as const] : [];
  });
  const byRow = Map.groupBy(matches, ([, row]) => row.message_id);
  return new Map([...byRow.values()].flatMap((sameRow) => sameRow.slice(0, 1)));
}
