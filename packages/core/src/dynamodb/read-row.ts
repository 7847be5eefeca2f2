import { errorName } from "../base/errors.ts";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import type { Item } from "./attribute-value.ts";
import { batchGet } from "./get-items.ts";
import type { TableClient } from "./handle.ts";
import { computeRowId } from "./row-id.ts";

/**
 * Reads one row of any table, strongly consistent.
 *
 * @param table the deployed name
 * @throws the error of DynamoDB
 */
export type ReadRow = (table: string, key: Item) => Promise<Item | undefined>;

export type RowReading = Omit<TableClient, "tableName">;

/** Reads that start together share one BatchGetItem for each table. Nothing is cached. */
export function createBatchedRowReader(client: RowReading, timeLeft: TimeLeft): ReadRow {
  const read = (tableName: string, keys: readonly Item[]) =>
    batchGet({ ...client, tableName }, keys, { abort: () => abortBefore(timeLeft, 1_000) });
  const openCalls = new Map<string, { readonly keys: Item[]; readonly items: Promise<Item[]> }>();

  /**
   * Starts to collect the keys of one table. The call is sent when no more reads can start without
   * I/O.
   */
  function openCall(table: string) {
    const keys: Item[] = [];
    const items = waitForMicrotasks().then(() => {
      openCalls.delete(table);
      return read(table, keys);
    });
    openCalls.set(table, { keys, items });
    return { keys, items };
  }

  return async (table, key) => {
    const { keys, items } = openCalls.get(table) ?? openCall(table);
    keys.push(key);
    const rows = await items.catch((error: unknown) => {
      // One invalid key fails the whole call. Single calls show whose key it is.
      if (keys.length > 1 && errorName(error) === "ValidationException") return read(table, [key]);
      throw error;
    });
    const wanted = computeRowId(table, key);
    return rows.find((item) => computeRowId(table, item, Object.keys(key)) === wanted);
  };
}

/** Resolves when all code that waits only for other promises has run. */
const waitForMicrotasks = (): Promise<void> =>
  new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
