// The stored rows of jobs and of their results, with the API's types.
import { sumCounts } from "@todoke/core/base/sum";
import { type JobResultRow, listJobResults, listOutcomeCounts } from "@todoke/core/ops/job-results";
import type { Job } from "@todoke/core/ops/jobs";
import { withIdOrigin } from "@todoke/core/upgrades/queued-dead-letters";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";

/** The stored columns, with the API's unions in place of texts. */
export interface JobRow extends Omit<c.Job, "kind">, Omit<Job, keyof c.Job> {}

export interface ResultRow extends JobResultRow {
  readonly outcome: c.JobOutcome;
}

/** A result as it is read. */
export interface StoredResult extends ResultRow {
  readonly event_id_guessed: boolean;
}

/** The `action` of the request that has started the job. */
export function getJobKind({ action, replay, is_rerun }: JobRow): c.Job["kind"] {
  if (replay === undefined) return action;
  return is_rerun ? "subscriber.rerun" : "subscriber.replay";
}

// Only `buildJobWrites` and the worker write jobs, and only with the API's values.
export const toJobRow = (job: Job): JobRow => job as JobRow;

/** A job's results in order. Without a limit: as many as one query returns. */
export async function readJobResults(
  id: string,
  { limit, cursor }: { readonly limit?: number; readonly cursor?: string | undefined },
  context: OperationsContext,
): Promise<{ rows: StoredResult[]; next_cursor: string | undefined }> {
  // One row more than the limit shows whether there is a next page.
  const paging = { limit: limit && limit + 1, cursor };
  const page = await listJobResults(id, paging, context);
  // Only jobs write results, and only with the API's outcomes.
  const rows = page.rows.slice(0, limit).map(withIdOrigin) as StoredResult[];
  const hasMore = page.next_cursor !== undefined || rows.length < page.rows.length;
  return { rows, next_cursor: hasMore ? rows.at(-1)?.id : undefined };
}

type Outcomes = c.Job["outcomes"];

/** Adds up equal outcomes, the largest count first. */
export function mergeOutcomes(outcomes: Outcomes): Outcomes {
  return [...Map.groupBy(outcomes, ({ outcome, detail }) => `${outcome} ${detail}`).values()]
    .flatMap((group) =>
      group
        .slice(0, 1)
        .map(({ outcome, detail }) => ({ outcome, detail, count: sumCounts(group) })),
    )
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);
}

/** A job's current outcomes. Those of a redrive change even after its end: the consumer writes them. */
export async function readJobOutcomes(job: JobRow, context: OperationsContext): Promise<Outcomes> {
  if (job.action === "event.republish") return job.outcomes;
  // Results have only the API's outcomes.
  const counted = (await listOutcomeCounts(job.id, context)) as Outcomes;
  // A stored job can also have counts on the job's row.
  return mergeOutcomes([...job.outcomes, ...counted]);
}

/** Whether a redriven dead letter is still in the queue, so that its result is not known yet. */
export const hasQueued = (outcomes: Outcomes): boolean =>
  outcomes.some(({ outcome }) => outcome === "moved");
