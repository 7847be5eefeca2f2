// A selection is what a job works on: events or dead letters, by their ids or by a filter. The job
// and its preview read it in pages.
import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type * as c from "../contract.ts";
import { STEP_MILLISECONDS, type Worker } from "./worker.ts";

export interface Page<Row> {
  readonly rows: readonly Row[];
  /** How many of the given ids have no such row. */
  readonly missing: number;
  /** The cursor of the next page. Undefined after the last one. */
  readonly next: string | undefined;
}

export type Selection<P extends Page<unknown>> = (cursor: string | undefined) => Promise<P>;

export const PAGE_SIZE = 250;

export const chooseEarlierTime = (time: string, other: string | undefined): string =>
  other !== undefined && other < time ? other : time;

/** A filter selects what matched when the operator saw its count, or else when the job was created. */
export const findSelectionTime = (
  { confirmed }: { readonly confirmed?: { readonly at: string } | undefined },
  createdAt: string,
): string => chooseEarlierTime(createdAt, confirmed?.at);

/**
 * A job with a filter takes at most as many rows as the operator has confirmed. A row that was being
 * written during the count has an earlier time, but was not counted.
 */
export function findConfirmedCount(request: c.JobBody): number {
  const chosen = "events" in request ? request.events : request.letters;
  const hasIds = "event_ids" in chosen || "message_ids" in chosen;
  return hasIds ? Infinity : (request.confirmed?.count ?? Infinity);
}

/** `running`: a later worker must continue the job. `done`: the job has all that was confirmed. */
export type PageEnd = "running" | "done" | "next page";

/** Works on the pages from the job's cursor on. After a crash, the current page is read again. */
export async function workThrough<P extends Page<unknown>>(
  readPage: Selection<P>,
  workOnPage: (page: P) => Promise<PageEnd>,
  worker: Worker,
): Promise<"running" | "done"> {
  for (let { cursor } = worker.job; worker.timeLeft() >= STEP_MILLISECONDS; ) {
    const page = await readPage(cursor);
    const end = await workOnPage(page);
    if (end !== "next page") return end;
    if (page.next === undefined) return "done";
    cursor = page.next;
    await worker.save({ cursor, progress_at: isoTime(worker.context.clock()), error: "" });
  }
  return "running";
}

/** Keeps to the job's rate. @returns false if the time ran out */
export async function workInBatches<Row>(
  rows: readonly Row[],
  workOnBatch: (batch: readonly Row[]) => Promise<void>,
  worker: Worker,
): Promise<boolean> {
  const maxEntries = Math.min(limits.queueBatchEntries, Math.ceil(worker.job.rate_per_second));
  for (const batch of inBatches(rows, { maxEntries })) {
    if (!(await worker.pace(batch.length))) return false;
    await workOnBatch(batch);
  }
  return true;
}
