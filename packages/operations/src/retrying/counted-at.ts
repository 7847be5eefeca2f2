import { isoTime } from "@todoke/core/base/time";
import type { Retries } from "./rows.ts";

/**
 * Tells the page how old its counts of retrying events are. A long list can come from a cache or a
 * snapshot, and this returns when the oldest such list was read. Undefined if all lists are short,
 * and so are current.
 */
export const findOldestReadTime = (lists: readonly Retries[]): string | undefined =>
  lists
    .filter(({ source }) => source !== "table")
    .map(({ readAt }) => isoTime(readAt))
    .toSorted()[0];
