import { inBatches } from "@todoke/core/base/batches";
import { sumCounts } from "@todoke/core/base/sum";
import { isoTime } from "@todoke/core/base/time";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { resultColumns } from "@todoke/core/dead-letters/items";
import { isListed, queryRows } from "@todoke/core/dead-letters/queries";
import { type DeadLetterRow, type JobResult, toListing } from "@todoke/core/dead-letters/row";
import {
  addCountedResults,
  findJobResultIds,
  type JobResultRow,
  jobResultId,
} from "@todoke/core/ops/job-results";
import type * as c from "../contract.ts";
import { readJobOutcomes } from "./rows.ts";
import {
  buildFilterAsSeen,
  type DeadLetterRequest,
  SCOPES,
  wasTakenBy,
} from "./select-dead-letters.ts";
import { findSelectionTime } from "./selection.ts";
import { STEP_MILLISECONDS, type Worker } from "./worker.ts";

// A selected dead letter can leave the selection before the job reaches it, usually because another
// job has changed it. The dead letter then has no result. The job's last step finds such rows and
// stores what became of them. Here they are called "missed", which has nothing to do with missed
// notifications.

interface Missed {
  readonly message_id: string;
  /** Undefined if the id is unknown. */
  readonly row: DeadLetterRow | undefined;
}

/** The lists in which missed dead letters can be now, the most likely first. */
const STATUSES = ["resolved", "discarded", "open"] as const;
/**
 * Limits the search, because closed dead letters are kept for 400 days. From each list, the job's
 * total and this many more rows are read.
 */
const EXTRA_ROWS = 2_000;
const RESULTS_PER_TRANSACTION = 50;

/**
 * Gives a result to each selected dead letter that the job did not find. It is safe to repeat.
 *
 * @returns false if the time ran out
 */
export async function saveMissedResults(
  request: DeadLetterRequest,
  worker: Worker,
): Promise<boolean> {
  const { action, letters } = request;
  if ((await countMissing(worker)) <= 0) return true;
  if (!("message_ids" in letters)) return searchLists(request, letters, worker);
  const { status, kind } = SCOPES[action];
  const rows = await findDeadLetters(letters.message_ids, worker.context);
  const missed = letters.message_ids.flatMap((message_id): Missed[] => {
    const row = rows.get(message_id);
    if (row === undefined || row.kind !== (kind ?? row.kind)) {
      return [{ message_id, row: undefined }];
    }
    return row.status === status || wasTakenBy(worker.job.id, row) ? [] : [{ message_id, row }];
  });
  return saveNewResults(missed, request, worker);
}

/** How many of the selected dead letters have no result yet. */
const countMissing = async ({ job, context }: Worker): Promise<number> =>
  (job.total ?? 0) - sumCounts(await readJobOutcomes(job, context));

/**
 * For a job with a filter: reads the list of each status for rows that matched the filter when the
 * operator saw it, and no longer do.
 *
 * @returns false if the time ran out
 */
async function searchLists(
  request: DeadLetterRequest,
  conditions: c.DeadLetterFilter,
  worker: Worker,
): Promise<boolean> {
  const { job, context } = worker;
  const at = findSelectionTime(request, job.created_at);
  const { filter, wasSeen } = buildFilterAsSeen(request.action, conditions, at);
  const { kind, from, to } = filter;
  // Where an earlier step has stopped: the index in `STATUSES`, and the rows read from that list.
  let { list, read, cursor } = job.missed ?? { list: 0, read: 0 };
  for (let status = STATUSES[list]; status !== undefined; status = STATUSES[list]) {
    if (worker.timeLeft() < STEP_MILLISECONDS) return false;
    // The query leaves out the cause, because a dead letter that failed again can have another
    // cause.
    const page = await queryRows({ kind, status, from, to }, { limit: 200, cursor }, context);
    const missed = page.rows
      .filter(
        (row) => wasSeen(row) && !isListed(toListing(row), filter) && !wasTakenBy(job.id, row),
      )
      .map((row) => ({ message_id: row.message_id, row }));
    if (!(await saveNewResults(missed, request, worker))) return false;
    if (missed.length > 0 && (await countMissing(worker)) <= 0) break;
    read += page.rows.length;
    cursor = read < (job.total ?? 0) + EXTRA_ROWS ? page.next_cursor : undefined;
    if (cursor === undefined) [list, read] = [list + 1, 0];
    await worker.save({ missed: { list, read, cursor }, progress_at: isoTime(context.clock()) });
  }
  return true;
}

function classifyMissed(
  row: DeadLetterRow | undefined,
  { action }: DeadLetterRequest,
): Pick<JobResult, "outcome" | "detail" | "other_job_id"> {
  if (row === undefined) return { outcome: "not_found" };
  const other_job_id = row.history.at(-1)?.job_id;
  const details = {
    resolved: other_job_id === undefined ? "resolved" : "resolved_by_job",
    discarded: "discarded",
    open: action === "dead_letters.restore" ? "restored" : "failed_again",
  };
  return { outcome: "conflict", detail: details[row.status], other_job_id };
}

/** Writes the results that the job does not have yet. @returns false if the time ran out */
async function saveNewResults(
  missed: readonly Missed[],
  request: DeadLetterRequest,
  { job, context, timeLeft }: Worker,
): Promise<boolean> {
  const { id, action, actor } = job;
  const at = isoTime(context.clock());
  const results = missed.map(({ message_id, row }): JobResultRow => {
    const result = { id, action, actor, at, ...classifyMissed(row, request) };
    return {
      // `~` sorts after the times with which the other results begin.
      id: jobResultId(id, "~", row?.position ?? message_id),
      // A guessed id is payload, and erasing the dead letter would not find this result.
      ...resultColumns({ message_id, row: row?.event_id_guessed ? undefined : row, job: result }),
    };
  });
  const distinct = new Map(results.map((result) => [result.id, result]));
  const stored = await findJobResultIds(id, [...distinct.keys()], context);
  const newResults = [...distinct.values()].filter((result) => !stored.has(result.id));
  for (const batch of inBatches(newResults, { maxEntries: RESULTS_PER_TRANSACTION })) {
    if (timeLeft() < STEP_MILLISECONDS) return false;
    await addCountedResults(batch, timeLeft, context);
  }
  return true;
}
