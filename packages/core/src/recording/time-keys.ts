// Events can have the same `recordedAt`. If a row's key is built from that time, one event could
// overwrite the row of another. So the events of a batch that want the same row get different
// times, and a guard stops those of other batches.
import type { Guard } from "../definition/guard.ts";
import type { Write } from "../definition/write.ts";
import { toItem } from "../dynamodb/attribute-value.ts";

/** @returns the guard that the write's row does not exist, if its key holds the time */
export function guardTimeKey(
  { item, table, key, rowId }: Write,
  recordedAt: string,
): Guard | undefined {
  if (key === undefined || !(item.Put || item.Update)) return undefined;
  // ElectroDB lowercases keys.
  const text = Object.values(key).join().toLowerCase();
  const hasTime =
    text.includes(recordedAt.toLowerCase()) || text.includes(String(Date.parse(recordedAt)));
  if (!hasTime) return undefined;
  const declared = new Set<string>();
  return {
    table,
    key: toItem(key, table),
    rowId,
    stored: undefined,
    declared,
    isKeyedByTime: true,
  };
}

/**
 * @param rowIds the event's rows that are keyed by the time of the batch
 * @returns the milliseconds to add to that time. Each call for one event gets the same.
 */
export type ClaimTime = (eventId: string, rowIds: readonly string[]) => number;

/** For one batch. */
export function createTimeClaims(): ClaimTime {
  const offsetByEvent = new Map<string, number>();
  const nextOffsetByRow = new Map<string, number>();
  return (eventId, rowIds) => {
    const earlier = offsetByEvent.get(eventId);
    if (earlier !== undefined) return earlier;
    const offset = Math.max(0, ...rowIds.map((rowId) => nextOffsetByRow.get(rowId) ?? 0));
    offsetByEvent.set(eventId, offset);
    for (const rowId of rowIds) nextOffsetByRow.set(rowId, offset + 1);
    return offset;
  };
}
