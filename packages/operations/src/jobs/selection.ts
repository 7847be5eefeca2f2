import { sumCounts } from "@todoke/core/base/sum";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import {
  byPosition,
  type DeadLetterFilter,
  isListed,
  queryRows,
} from "@todoke/core/dead-letters/queries";
import { type DeadLetterRow, type JobResult, listingAt } from "@todoke/core/dead-letters/row";
import type * as c from "../contract.ts";
import { type JobRow, readJobOutcomes } from "./rows.ts";
import type { Worker } from "./worker.ts";

// Which dead letters a job works on.

export type DeadLetterRequest = Extract<c.JobBody, { letters: unknown }>;
export type DeadLetterAction = DeadLetterRequest["action"];
export type Rows = readonly (DeadLetterRow & Pick<JobResult, "copy_id">)[];

/** The kind and the status that each action applies to. */
export const SCOPES: Record<
  DeadLetterAction,
  Pick<DeadLetterFilter, "status"> & Partial<Pick<DeadLetterFilter, "kind">>
> = {
  "dead_letters.redrive": { status: "open", kind: "dead_letter" },
  "undelivered.resend": { status: "open", kind: "undelivered" },
  "dead_letters.discard": { status: "open" },
  "dead_letters.restore": { status: "discarded" },
};

export const buildActionFilter = (
  action: DeadLetterAction,
  filter: c.DeadLetterFilter,
): DeadLetterFilter => ({
  ...filter,
  kind: filter.kind ?? "dead_letter",
  ...SCOPES[action],
});

export const wasTakenBy = (jobId: string, row: DeadLetterRow): boolean =>
  row.job?.id === jobId || row.history.some(({ job_id }) => job_id === jobId);

/**
 * A filter selects what matched when the operator saw its count, or else when the job was created.
 *
 * @returns the filter for the query, and `wasSeen`, which says whether a row already matched at
 * that time
 */
export function buildFilterAsSeen(
  { action, confirmed }: Pick<DeadLetterRequest, "action" | "confirmed">,
  conditions: c.DeadLetterFilter,
  { created_at }: Pick<JobRow, "created_at">,
) {
  const at = confirmed && confirmed.at < created_at ? confirmed.at : created_at;
  const to = conditions.to && conditions.to < at ? conditions.to : at;
  const filter = buildActionFilter(action, { ...conditions, to });
  return { filter, wasSeen: (row: DeadLetterRow) => isListed(listingAt(row, at), filter) };
}

/** The selected dead letters after the job's cursor, oldest first, in pages. */
export async function* readSelectedDeadLetters(
  request: DeadLetterRequest,
  { job, context }: Worker,
): AsyncGenerator<Rows> {
  const { action, letters, confirmed } = request;
  let { cursor } = job;
  if ("message_ids" in letters) {
    const { status, kind } = SCOPES[action];
    yield [...(await findDeadLetters(letters.message_ids, context))]
      .map(([id, row]) => ({ ...row, copy_id: id === row.message_id ? undefined : id }))
      .filter((row) => row.status === status && row.kind === (kind ?? row.kind))
      .filter(({ position }) => position > (cursor ?? ""))
      .toSorted(byPosition);
    return;
  }
  const { filter, wasSeen } = buildFilterAsSeen(request, letters, job);
  // The job takes at most as many rows as the operator confirmed. A row that was being written
  // during the count has an earlier time, but was not counted.
  let room =
    confirmed?.count === undefined
      ? Number.POSITIVE_INFINITY
      : confirmed.count - sumCounts(await readJobOutcomes(job, context));
  do {
    const page = await queryRows(filter, { limit: 200, cursor, oldestFirst: true }, context);
    // After a crash, the job repeats a batch. The rows that it has already taken are among its
    // outcomes, so they use up no more room.
    yield page.rows.filter((row) => wasSeen(row) && (wasTakenBy(job.id, row) || room-- > 0));
    cursor = page.next_cursor;
  } while (cursor !== undefined && room > 0);
}
