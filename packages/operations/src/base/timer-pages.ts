// Reads the waiting timers page by page, in the order of their times. The index `pending` has them
// in four partitions, and holds only their keys. A key has the due event's id, but not its type.
import { limits } from "@todoke/core/base/limits";
import { type IndexEntry, queryIndex, toStartKey } from "@todoke/core/inbox/indexes";
import { findTimers } from "@todoke/core/inbox/reads";
import {
  isTimerKey,
  parseDueEventId,
  TIMER_PARTITIONS,
  toTimerKeyPrefix,
  type WaitingTimer,
} from "@todoke/core/inbox/timer";
import * as z from "zod";
import type { OperationsContext } from "./context.ts";
import { decodeCursor, encodeCursor, type PageRequest } from "./cursor.ts";

/** A timer must meet each condition that is given. */
export interface TimerFilter {
  /**
   * The id begins with the first text, or its key contains one of the others. DynamoDB compares
   * these, so the other keys are not transferred.
   */
  readonly idTerms?: readonly [string, ...string[]] | undefined;
  readonly hasId?: ((dueEventId: string) => boolean) | undefined;
  readonly type?: string | undefined;
}

export interface TimerPage {
  /** By time. Within a page, those of one time are sorted by id. */
  readonly timers: readonly WaitingTimer[];
  /** Undefined after the last page. With a filter, an earlier page can be empty. */
  readonly cursor: string | undefined;
}

export const isStorableTimerKey = (key: string): boolean =>
  isTimerKey(key) && Buffer.byteLength(key) <= limits.partitionKeyBytes;

/**
 * The partitions that have more timers, each with the last one that was read. One position for all
 * would not do, because DynamoDB does not sort the timers that have the same time.
 */
const Positions = z
  .array(
    z.object({
      partition: z.enum(TIMER_PARTITIONS),
      last: z
        .object({ id: z.string().refine(isStorableTimerKey), time: z.iso.datetime() })
        .optional(),
    }),
  )
  .max(TIMER_PARTITIONS.length);
type Position = z.infer<typeof Positions>[number];

/** A filter by type reads each timer, so one request reads at most this many of each partition. */
const KEYS_FOR_TYPE = 500;
/** It reads them in steps of this size, and stops when its page is full. */
const TIMERS_PER_STEP = 400;

/**
 * One request reads at most 1 MB of each partition, which is about 8,000 keys.
 *
 * @throws ApiProblem for a wrong cursor, or the error of DynamoDB
 */
export async function readTimerPage(
  filter: TimerFilter,
  { limit, cursor }: PageRequest,
  context: OperationsContext,
): Promise<TimerPage> {
  const positions =
    decodeCursor(cursor, Positions) ?? TIMER_PARTITIONS.map((partition) => ({ partition }));
  const partitions = await Promise.all(
    positions.map((position) => readKeys(position, filter, limit, context)),
  );
  // An unfinished partition can have more timers after the place where its query has stopped. So
  // the later timers of the other partitions are left for the next page.
  const [earliestStop = "~"] = partitions.flatMap(({ stop }) => stop?.time ?? []).toSorted();
  const candidates = partitions
    .flatMap(({ entries }) => entries.filter(({ time }) => time <= earliestStop))
    .toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time));
  const { timers, count } = await readMatches(candidates, filter.type, limit, context);

  const passed = new Set(candidates.slice(0, count));
  const rest = partitions.flatMap(({ position, entries, stop }): Position | [] => {
    const { partition, last } = position;
    if (entries.some((entry) => !passed.has(entry)))
      return { partition, last: entries.findLast((entry) => passed.has(entry)) ?? last };
    return stop ? { partition, last: stop } : [];
  });
  return {
    timers: timers.toSorted((a, b) => (a.dueAt + a.key < b.dueAt + b.key ? -1 : 1)),
    cursor: rest.length > 0 ? encodeCursor(rest) : undefined,
  };
}

/** @returns `stop` is where the query has stopped, if the partition can have more timers */
async function readKeys(
  position: Position,
  { idTerms, hasId, type }: TimerFilter,
  pageLimit: number,
  context: OperationsContext,
) {
  const range = { index: "pending", partition: position.partition, due: {} } as const;
  const keysWithoutIdFilter = type === undefined ? pageLimit : KEYS_FOR_TYPE;
  const { entries, last: stop } = await queryIndex(context, range, {
    startKey: position.last && toStartKey(range, position.last),
    limit: idTerms || hasId ? undefined : keysWithoutIdFilter,
    ...(idTerms && { idTerms: idTerms.with(0, toTimerKeyPrefix(idTerms[0])) }),
  });
  const matches = entries.filter(({ id }) => hasId?.(parseDueEventId(id)) ?? true);
  return { position, entries: matches, stop };
}

/** @returns `count` is how many of the candidates the page has passed, from the first on */
async function readMatches(
  candidates: readonly IndexEntry[],
  type: string | undefined,
  limit: number,
  context: OperationsContext,
): Promise<{ readonly timers: readonly WaitingTimer[]; readonly count: number }> {
  const maxKeys = type === undefined ? limit : KEYS_FOR_TYPE * TIMER_PARTITIONS.length;
  const keys = candidates.slice(0, maxKeys).map(({ id }) => id);
  const step = type === undefined ? limit : TIMERS_PER_STEP;
  const timers: WaitingTimer[] = [];
  for (let start = 0; start < keys.length; start += step) {
    // The index can be out of date. A timer that is sent or erased is not returned here.
    const read = await findTimers(context, keys.slice(start, start + step), {
      isConsistent: false,
    });
    timers.push(...read.filter(({ eventType }) => type === undefined || eventType === type));
    const lastOfPage = timers[limit - 1];
    if (lastOfPage)
      return { timers: timers.slice(0, limit), count: keys.indexOf(lastOfPage.key) + 1 };
  }
  return { timers, count: keys.length };
}
