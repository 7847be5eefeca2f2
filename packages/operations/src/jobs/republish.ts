import { isoTime } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
import { saveJobResult } from "@todoke/core/ops/job-results";
import { createAuditEntry } from "../activity/activity.ts";
import { ApiProblem } from "../base/problem.ts";
import type * as c from "../contract.ts";
import { republish } from "../events/actions.ts";
import { listRows } from "../events/events.ts";
import { wasCounted } from "./replay-selection.ts";
import { mergeOutcomes, type ResultRow, readJobResults } from "./rows.ts";
import type { Worker } from "./worker.ts";

type RepublishRequest = Extract<c.JobBody, { action: "event.republish" }>;

/** After so many consecutive refusals by SNS, the rest is left to the next worker. */
const MAX_REFUSALS = 5;

/**
 * Runs the job `event.republish`: publishes on the topic each selected event that has no result
 * yet.
 *
 * @returns `running` if a later worker must continue the job
 */
export async function republishEvents(
  request: RepublishRequest,
  worker: Worker,
): Promise<"running" | "done"> {
  const { events, force, confirmed } = request;
  const maxEvents = "event_ids" in events ? undefined : confirmed?.count;
  const { job, context } = worker;
  const outcomeById = await readStoredOutcomes(worker);
  let progress_at = job.progress_at;
  let savedAt = context.clock();
  const save = () => {
    savedAt = context.clock();
    const outcomes = mergeOutcomes(
      Array.from(outcomeById.values(), (outcome) => ({ outcome, count: 1 })),
    );
    return worker.save({ outcomes, progress_at });
  };
  let refusalsInARow = 0;
  try {
    for await (const eventId of readSelectedIds(request, worker)) {
      if (outcomeById.has(eventId)) continue;
      if (outcomeById.size === maxEvents) break;
      if (refusalsInARow === MAX_REFUSALS || !(await worker.pace(1))) return "running";
      if (context.clock() - savedAt >= 1_000) await save();
      const outcome = await republishOne(eventId, force, worker);
      refusalsInARow = outcome === "still_pending" ? refusalsInARow + 1 : 0;
      outcomeById.set(eventId, outcome);
      progress_at = isoTime(context.clock());
    }
    return "done";
  } finally {
    await save();
  }
}

async function readStoredOutcomes({ job, context }: Worker): Promise<Map<string, c.JobOutcome>> {
  const outcomeById = new Map<string, c.JobOutcome>();
  let cursor: string | undefined;
  do {
    const page = await readJobResults(job.id, { cursor }, context);
    for (const { event_id = "", outcome } of page.rows) outcomeById.set(event_id, outcome);
    cursor = page.next_cursor;
  } while (cursor !== undefined);
  return outcomeById;
}

async function* readSelectedIds({ events, confirmed }: RepublishRequest, worker: Worker) {
  if ("event_ids" in events) return yield* events.event_ids;
  const { job, context } = worker;
  // The filter applies as of the operator's count or the job's creation, whichever is earlier. That
  // time also decides which events are overdue.
  const at = confirmed && confirmed.at < job.created_at ? confirmed.at : job.created_at;
  const filter = { ...events, to: events.to && events.to < at ? events.to : at };
  const asOf = Date.parse(at);
  const wasInOperatorsCount = (row: InboxRow) => !confirmed || wasCounted(row, events, at);
  for (let { cursor } = job; ; ) {
    const { rows, next_cursor } = await listRows(filter, { limit: 100, cursor }, asOf, context);
    yield* rows.filter(wasInOperatorsCount).map(({ event_id }) => event_id);
    if (next_cursor === undefined) return;
    cursor = next_cursor;
    await worker.save({ cursor });
  }
}

async function republishOne(
  event_id: string,
  force: boolean,
  { job, context, timeLeft }: Worker,
): Promise<c.JobOutcome> {
  const by = { name: job.actor, reason: job.reason, force };
  // `republish` writes this result in the transaction in which it claims the row. It says
  // `still_pending` until the real outcome replaces it below. After a crash in between, the sweeper
  // publishes the event.
  const { id, at, action, actor } = createAuditEntry(job.action, by, context);
  const result: ResultRow = {
    id,
    at,
    action,
    actor,
    job_id: job.id,
    event_id,
    outcome: "still_pending",
  };
  const outcome = await republish(event_id, by, timeLeft, context, result).then(
    (republished) => republished.outcome,
    (error: unknown) => {
      if (!(error instanceof ApiProblem) || error.code === "unavailable") throw error;
      return error.code as c.JobOutcome; // Each other code of `republish` is an outcome.
    },
  );
  await saveJobResult({ ...result, outcome }, context);
  return outcome;
}
