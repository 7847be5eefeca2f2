// Reads jobs and their results for the API.
import { sumCounts } from "@todoke/core/base/sum";
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import { isGuess } from "@todoke/core/dead-letters/row";
import { withoutAdvice } from "@todoke/core/dead-letters/text";
import { countJobs, findJobs, listNewestJobs } from "@todoke/core/ops/jobs";
import pMap from "p-map";
import type { OperationsContext } from "../base/context.ts";
import type { PageRequest } from "../base/cursor.ts";
import { ApiProblem } from "../base/problem.ts";
import { type Caller, hasRole } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import {
  getJobKind,
  hasQueued,
  type JobRow,
  mergeOutcomes,
  readJobOutcomes,
  readJobResults,
  type StoredResult,
  toJobRow,
} from "./rows.ts";

function toJob(row: JobRow, outcomes: c.Job["outcomes"]): c.Job {
  const { id, action, replay, actor, reason, created_at, ended_at, rate_per_second } = row;
  // The last result of a redrive can arrive while no worker is running.
  const state = row.state === "watching" && !hasQueued(outcomes) ? "done" : row.state;
  const total = row.total === undefined ? undefined : Math.max(row.total, sumCounts(outcomes));
  // A finished job can have fewer results than its total. The rest count as `not_found`: a selected
  // dead letter that the job could not find again, an event that expired before a replay reached
  // it, or one that has left the filter of a republish, for example because the sweeper sent it.
  const count = state === "done" && total !== undefined ? total - sumCounts(outcomes) : 0;
  const detail = action === "event.republish" ? "left_filter" : undefined;
  return {
    id,
    kind: getJobKind(row),
    action,
    replay,
    selection: row.selection,
    expired_before: row.expired_before,
    actor,
    reason,
    state,
    created_at,
    ended_at,
    rate_per_second,
    total,
    outcomes: mergeOutcomes([...outcomes, { outcome: "not_found", detail, count }]),
    error: state === "done" ? undefined : row.error || undefined,
  };
}

const loadJobViews = (rows: readonly JobRow[], context: OperationsContext) =>
  pMap(rows, async (row) => toJob(row, await readJobOutcomes(row, context)), {
    concurrency: 16,
  });

export async function readJobs(
  ids: readonly string[],
  context: OperationsContext,
): Promise<ReadonlyMap<string, c.Job>> {
  const rows = await findJobs(ids, context);
  const jobs = await loadJobViews(rows.map(toJobRow), context);
  return new Map(jobs.map((job) => [job.id, job]));
}

/** @throws ApiProblem `not_found` */
export async function loadJob(id: string, context: OperationsContext): Promise<c.Job> {
  const job = (await readJobs([id], context)).get(id);
  if (job === undefined) throw new ApiProblem("not_found");
  return job;
}

export async function listJobs(page: PageRequest, context: OperationsContext): Promise<c.JobPage> {
  const { rows, next_cursor } = await listNewestJobs(page, context);
  const count = () => (next_cursor === undefined ? rows.length : countJobs(context));
  const total = page.cursor ? undefined : await count();
  return { items: await loadJobViews(rows.map(toJobRow), context), total, next_cursor };
}

export async function listResultsOfJob(
  id: string,
  page: PageRequest,
  caller: Caller,
  context: OperationsContext,
): Promise<c.JobResultPage> {
  // The job first: if it is done, the results that are read afterwards are final.
  const [row] = (await findJobs([id], context)).map(toJobRow);
  if (row === undefined) throw new ApiProblem("not_found");
  const outcomes = await readJobOutcomes(row, context);
  const job = toJob(row, outcomes);
  const { rows, next_cursor } = await readJobResults(id, page, context);
  // Saves the reads of errors and ids that a viewer would not get.
  const results = hasRole(caller, "operator") ? await loadResultDetails(id, rows, context) : rows;
  return {
    job,
    items: results.map(toResult),
    total: sumCounts(outcomes),
    next_cursor,
  };
}

/**
 * Completes the results from the rows of their dead letters. A result does not store the error with
 * its ids and numbers, and a `conflict` may lack its event id.
 */
async function loadResultDetails(
  jobId: string,
  results: readonly StoredResult[],
  context: OperationsContext,
): Promise<StoredResult[]> {
  // The default `[]` drops a result without a message id.
  const ids = results.flatMap(({ error, outcome, event_id, message_id = [] }) =>
    error || (outcome === "conflict" && event_id === undefined) ? message_id : [],
  );
  const rows = await findDeadLetters(ids, context);
  return results.map((result) => {
    const row = rows.get(result.message_id ?? "");
    const { reason = "", detail } =
      row?.history.findLast(({ action, job_id }) => action === "failed" && job_id === jobId) ?? {};
    const error = detail ? withoutAdvice(reason, detail) : result.error;
    if (result.event_id !== undefined || row === undefined) return { ...result, error };
    const { event_id, event_id_guessed, event_id_by_definition } = row;
    return { ...result, error, event_id, event_id_guessed, event_id_by_definition };
  });
}

function toResult(row: StoredResult): c.JobResult & c.IdOrigin {
  const {
    event_id = row.unsent_event_id,
    message_id,
    outcome,
    detail,
    other_job_id,
    error,
    at,
  } = row;
  // `event_id_guessed` has two meanings. In the row, it says that the id is from the message's
  // body, and so is payload. In the API, it says that the id is really a guess: it is from the
  // body, and the definition's `eventId()` did not take it.
  const event_id_guessed = isGuess(row) || undefined;
  return {
    event_id,
    event_id_guessed,
    id_from_body: row.event_id_guessed,
    message_id,
    outcome,
    detail,
    other_job_id,
    at,
    error,
  };
}
