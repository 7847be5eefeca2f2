// Formats 1 to 3 count an event's waits in a row of their own, with one kind for each reason. Later
// formats count them in the retry row.
import { isoTime } from "../base/time.ts";
import type { Item } from "../dynamodb/attribute-value.ts";
import type { WaitColumns } from "../ops/columns.ts";
import { kinds } from "../ops/kinds.ts";
import { pickOpsRow, toOpsKey } from "../ops/store.ts";

interface WaitId {
  /** The id of the event's retry row. */
  readonly id: string;
  readonly reason: WaitColumns["wait_reason"];
}

const toRow = ({ id, reason }: WaitId) =>
  (reason === "row_missing" ? kinds.missingRow : kinds.notYet).row(id);

/** Read this key together with that of the retry row. */
export const toCountedWaitKey = (wait: WaitId): Item => toOpsKey(toRow(wait));

/**
 * @param now epoch milliseconds
 * @returns the count as the columns of a retry row; none if `items` lacks the wait's row
 */
export function pickCountedWait(
  wait: WaitId,
  items: readonly Item[],
  now: number,
): Partial<Pick<WaitColumns, "waits" | "waiting_since" | "waited_at">> {
  const counted = pickOpsRow(toRow(wait), items);
  if (counted === undefined) return {};
  const since = isoTime(counted.since ?? now);
  return { waits: counted.receives, waiting_since: since, waited_at: since };
}
