import { isoTime } from "@todoke/core/base/time";
import type { Retries } from "./rows.ts";

/** When the oldest of the long lists was read. Undefined if all are short, and so are current. */
export const countedAt = (lists: readonly Retries[]): string | undefined =>
  lists
    .filter(({ source }) => source !== "table")
    .map(({ readAt }) => isoTime(readAt))
    .toSorted()[0];
