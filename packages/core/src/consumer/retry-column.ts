import { limits } from "../base/limits.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import { findOpsItems, toOpsKey } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";
import { toRetryRow } from "../retrying/rows.ts";
import type { Entry } from "./entry.ts";
import { retryIdOf } from "./waits.ts";

/** Reads what an earlier delivery has stored. An entry whose retry row lacks the column is left out. */
export async function readRetryColumn(
  column: "event_id" | "not_before",
  entries: readonly Entry[],
  { ops, timeLeft }: { readonly ops: OpsTable; readonly timeLeft: TimeLeft },
): Promise<{ entry: Entry; value: string }[]> {
  const rows = entries.map((entry) => ({ entry, row: toRetryRow("consumer", retryIdOf(entry)) }));
  const keys = rows.map(({ row }) => toOpsKey(row));
  const abort = () => abortBefore(timeLeft, limits.publishReserveMilliseconds);
  const items = await findOpsItems(keys, ops, { abort, columns: ["id", column] });
  const values = new Map(items.map((item) => [item.id?.S, item[column]?.S]));
  return rows.flatMap(({ entry, row }) => {
    const value = values.get(row.id);
    return value === undefined ? [] : { entry, value };
  });
}
