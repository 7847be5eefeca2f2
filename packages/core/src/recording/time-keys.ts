// Events can have the same `recordedAt`. If a row's key is built from that time, one event could
// overwrite the row of another. So the events of a batch that want the same row get different
// times, and a guard stops those of other batches.
import type { Guard } from "../definition/guard.ts";
import type { Write } from "../definition/write.ts";
import { toItem } from "../dynamodb/attribute-value.ts";

/** The shortest form of the time. */
const EPOCH_MILLISECONDS_DIGITS = 13;

const keepDigits = (text: string) => text.replace(/\D/g, "");

/** @returns the guard that the write's row does not exist, if its key holds the time */
export function guardTimeKey(
  { item, table, key, rowId }: Write,
  recordedAt: string,
): Guard | undefined {
  if (key === undefined || !(item.Put || item.Update)) return undefined;
  // An app can leave out the separators, and ElectroDB lowercases keys.
  const digits = keepDigits(Object.values(key).join());
  if (digits.length < EPOCH_MILLISECONDS_DIGITS) return undefined;
  const hasTime =
    digits.includes(keepDigits(recordedAt)) || digits.includes(String(Date.parse(recordedAt)));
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
 * The time of one event. It never goes back within a batch, because an app can compare `recordedAt`
 * with a row's time, and would take a later event for an older one.
 */
export interface EventTime {
  /** Epoch milliseconds: the time with which the definition must run. */
  get(): number;
  /**
   * Call it when the definition has run. The first call fixes the time, and can make it later.
   *
   * @param rowIds the event's rows that are keyed by the time of that run
   */
  claim(rowIds: readonly string[]): void;
}

/**
 * Call it for each event, in the order of the batch.
 *
 * @param group the event's message group, on a FIFO queue
 */
export type CreateEventTime = (now: number, group: string | undefined) => EventTime;

/** For one batch. */
export function createEventTimes(): CreateEventTime {
  const takenRows = new Set<string>();
  const events: { readonly group: string | undefined; offset?: number }[] = [];
  let highest = 0;
  return (now, group) => {
    const event: (typeof events)[number] = { group };
    const next = events.push(event);
    // An event with load() runs late, when the events behind it can have their times already. If it
    // cannot get a free time before theirs, its guard fails, and it is redelivered.
    const limit = (wanted: number) => {
      if (wanted === 0 || group === undefined) return wanted;
      const behind = events.slice(next).filter((other) => other.group === group);
      return behind.reduce((lowest, { offset = lowest }) => Math.min(lowest, offset), wanted);
    };
    return {
      get: () => now + (event.offset ?? limit(highest)),
      claim(rowIds) {
        const isTaken = rowIds.some((rowId) => takenRows.has(rowId));
        for (const rowId of rowIds) takenRows.add(rowId);
        event.offset ??= limit(isTaken ? highest + 1 : highest);
        highest = Math.max(highest, event.offset);
      },
    };
  };
}
