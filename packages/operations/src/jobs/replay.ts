import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { sumCounts } from "@todoke/core/base/sum";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { type OutgoingMessage, sendToQueue } from "@todoke/core/messages/queue";
import { markResent } from "@todoke/core/messages/resent";
import {
  addCountedResults,
  findJobResultIds,
  type JobResultRow,
  jobResultId,
} from "@todoke/core/ops/job-results";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { ENVELOPE_COLUMNS, toEnvelope } from "../events/envelope.ts";
import { readRows } from "../events/events.ts";
import { createHandlerCheck, type HandlerDetail } from "./replay-handlers.ts";
import {
  chooseEarlierTime,
  countReplay,
  createReplayJudge,
  findReplayObstacle,
  type JudgeReceipts,
  openSelectionByIds,
  readReplayPage,
  type SelectedEvent,
  type Skip,
} from "./replay-selection.ts";
import { findReplayTarget, type Target } from "./replay-target.ts";
import { readRerunnable, reopenReceipts } from "./rerun.ts";
import { getJobKind, type JobRow, readJobOutcomes } from "./rows.ts";
import { STEP_MILLISECONDS, type Worker } from "./worker.ts";

// A replay sends stored notifications straight to one subscriber's queue. It does not use the
// topic, and it changes no inbox row. The sweeper closes an undelivered notification of a replayed
// event when the subscriber has handled it. To run handled events again, a replay first reopens
// their receipts with rerun.ts.

export type ReplayRequest = Extract<c.JobBody, { subscriber: string }>;

export const isReplay = (request: c.JobBody): request is ReplayRequest =>
  request.action === "subscriber.replay" || request.action === "subscriber.rerun";

interface Result {
  readonly event: SelectedEvent;
  readonly outcome: "sent" | "ignored" | "not_sent" | "not_found";
  readonly detail?: Skip | HandlerDetail | "refused" | undefined;
}

const RESULTS_PER_TRANSACTION = 50;

/**
 * How many events a new replay selects, if one step can count them.
 *
 * @throws ApiProblem if it cannot send to the subscriber
 */
export async function queryReplayTotal(
  { subscriber, events, confirmed }: ReplayRequest,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<number | undefined> {
  if (confirmed || events.event_ids) {
    await findReplayTarget(subscriber, context);
    return events.event_ids ? new Set(events.event_ids).size : confirmed?.count;
  }
  const { items, next_cursor } = await countReplay({ subscriber, ...events }, timeLeft, context);
  const chosen = items.filter(({ event_type }) => events.event_types?.includes(event_type) ?? true);
  return next_cursor === undefined ? sumCounts(chosen) : undefined;
}

/**
 * Works through the selected events that have no result yet, oldest first. It sends before it stores
 * the results: after a crash in between, the subscriber gets up to ten copies. The subscriber skips
 * each copy that it has already handled.
 *
 * For each page of events, it first stores the results of those that are skipped. Then, for each
 * batch of the others, it loads the notifications, reopens the receipts in a rerun, sends, and
 * stores the results.
 *
 * @returns `running` if a later worker must continue the job
 */
export async function replayEvents(
  request: ReplayRequest,
  worker: Worker,
): Promise<"running" | "done"> {
  const { subscriber, events, confirmed } = request;
  const { job, context, timeLeft } = worker;
  const target = await findReplayTarget(subscriber, context);
  const isRerun = request.action === "subscriber.rerun";
  const findTypesWithoutHandler = createHandlerCheck(target, worker);
  const countedAt = chooseEarlierTime(job.created_at, confirmed?.at);
  // A rerun reopens only the receipts that existed at that time.
  const handledBy = Date.parse(countedAt);
  const eventTypes = isRerun ? request.confirmed?.event_types : undefined;
  const judge: JudgeReceipts = isRerun
    ? (rows) => readRerunnable(rows, { jobId: job.id, handledBy, eventTypes }, target, context)
    : // Not the current time: after a crash, an event that this job has sent would look skipped.
      createReplayJudge(Date.parse(job.created_at), target);
  const selection = { ...events, to: chooseEarlierTime(countedAt, events.to), countedAt, judge };
  const readPageAt = events.event_ids
    ? await openSelectionByIds(events.event_ids, judge, target, context)
    : (from: string | undefined) => readReplayPage({ ...selection, from }, target, context);
  const maxEntries = Math.min(limits.queueBatchEntries, Math.ceil(job.rate_per_second));
  const maxEvents = (events.event_ids ? undefined : confirmed?.count) ?? Number.POSITIVE_INFINITY;
  let eventsLeft = maxEvents - sumCounts(await readJobOutcomes(job, context));
  for (let from = job.cursor ?? events.from; eventsLeft > 0; ) {
    if (timeLeft() < STEP_MILLISECONDS) return "running";
    const page = await readPageAt(from);
    const unprocessed = (await findUnprocessed(page.events, worker)).slice(0, eventsLeft);
    eventsLeft -= unprocessed.length;
    const skipped = unprocessed.flatMap((event): Result | [] =>
      event.skip ? { event, outcome: "ignored", detail: event.skip } : [],
    );
    for (const results of inBatches(skipped, { maxEntries: RESULTS_PER_TRANSACTION })) {
      if (timeLeft() < STEP_MILLISECONDS) return "running";
      await storeResults(results, worker);
    }
    const toSend = unprocessed.filter(({ skip }) => skip === undefined);
    for (const batch of inBatches(toSend, { maxEntries })) {
      if (!(await worker.pace(batch.length))) return "running";
      const messages = await loadMessages(batch, worker);
      const ready = isRerun ? await reopenBatch(messages, handledBy, target, worker) : messages;
      const { results, error } = await sendBatch(ready, target.queueUrl, worker);
      // The subscriber skips a replayed notification if it has no handler for the type, so the
      // result must say that. A rerun needs no such check: a reopened notification is never
      // skipped. Without a handler, it becomes undelivered.
      const sent = isRerun ? [] : results.filter(({ outcome }) => outcome === "sent");
      const missingHandlerByType = await findTypesWithoutHandler(
        sent.map(({ event }) => event.eventType),
      );
      const withDetail = (result: Result): Result =>
        result.outcome === "sent"
          ? { ...result, detail: missingHandlerByType.get(result.event.eventType) }
          : result;
      await storeResults(results.map(withDetail), worker);
      if (error !== undefined) throw new Error(error);
    }
    if (page.next === undefined) break;
    from = page.next;
    await worker.save({ cursor: from, progress_at: isoTime(context.clock()), error: "" });
  }
  return "done";
}

const toResultId = ({ position }: SelectedEvent, { id, created_at }: JobRow): string =>
  jobResultId(id, created_at, position);

async function findUnprocessed(events: readonly SelectedEvent[], { job, context }: Worker) {
  const ids = events.map((event) => toResultId(event, job));
  const stored = await findJobResultIds(job.id, ids, context);
  return events.filter((event) => !stored.has(toResultId(event, job)));
}

/** SQS will never take this message, usually because of the queue's `MaximumMessageSize`. */
const isRefusal = (error: string): boolean =>
  /^(InvalidParameterValue|InvalidMessageContents)\b/.test(error);

type Outgoing = OutgoingMessage & { readonly event: SelectedEvent };

/** Each event of a batch has a result already, or a message. */
interface Batch {
  readonly results: readonly Result[];
  readonly outgoing: readonly Outgoing[];
}

async function loadMessages(events: readonly SelectedEvent[], worker: Worker): Promise<Batch> {
  const { context } = worker;
  // The notifications are read only now: a slow job must not send what was erased after it had read
  // the page.
  const ids = events.map(({ eventId }) => eventId);
  const rows = await readRows(ids, context, ENVELOPE_COLUMNS);
  const results: Result[] = [];
  const outgoing: Outgoing[] = [];
  for (const event of events) {
    const row = rows.get(event.eventId);
    if (row === undefined) results.push({ event, outcome: "not_found" });
    else if (findReplayObstacle(row) || row.notification === undefined) {
      results.push({
        event,
        outcome: "ignored",
        detail: findReplayObstacle(row) ?? "no_notification",
      });
    } else {
      // The id includes the job's id. So SQS drops a repetition after a crash, but not the message
      // of another replay.
      const deduplicationId = sha256Hex(`${worker.job.id} ${event.eventId}`);
      outgoing.push({
        event,
        ...toEnvelope(event, row, row.notification, context),
        deduplicationId,
      });
    }
  }
  return { results, outgoing };
}

/** Reopens the receipts of a batch, and keeps only the messages that must still be sent. */
async function reopenBatch(
  batch: Batch,
  handledBy: number,
  target: Target,
  worker: Worker,
): Promise<Batch> {
  const receipts = batch.outgoing.map(({ event }) => ({ ...event, key: event.key ?? "" }));
  const states = await reopenReceipts(receipts, handledBy, target, worker);
  const results = [...batch.results];
  const outgoing: Outgoing[] = [];
  for (const [index, message] of batch.outgoing.entries()) {
    const { event } = message;
    const state = states[index];
    if (state === "waiting") outgoing.push({ ...message, ...markResent(message) });
    else if (state === "started") results.push({ event, outcome: "sent" });
    else results.push({ event, outcome: "ignored", detail: state });
  }
  return { results, outgoing };
}

/** @returns `error` if an event has got no result. The next worker tries it again. */
async function sendBatch(ready: Batch, queueUrl: string, { context, timeLeft }: Worker) {
  const results = [...ready.results];
  // SQS can refuse one entry of a batch and accept the next, which would reorder a FIFO group. For
  // the same reason, a FIFO job does not go on after a refusal.
  const maxEntries = context.fifo ? 1 : limits.queueBatchEntries;
  let error: string | undefined;
  for (const batch of inBatches(ready.outgoing, { maxEntries })) {
    const outcomes = await sendToQueue(context.sqs, queueUrl, batch, timeLeft);
    for (const [index, { event }] of batch.entries()) {
      const outcome = outcomes[index] ?? { kind: "unsent", error: "SQS gave no result" };
      if (outcome.kind === "sent") results.push({ event, outcome: "sent" });
      else if (!context.fifo && isRefusal(outcome.error)) {
        results.push({ event, outcome: "not_sent", detail: "refused" });
      } else error = `${outcome.error} (event ${event.eventId})`;
    }
    if (error !== undefined) break;
  }
  return { results, error };
}

/** Stores results together with their counts. @throws LeaseLost if the job was stopped */
async function storeResults(results: readonly Result[], worker: Worker): Promise<void> {
  if (results.length === 0) return;
  const { job, context, timeLeft } = worker;
  const at = isoTime(context.clock());
  const rows = results.map(
    ({ event, outcome, detail }): JobResultRow => ({
      id: toResultId(event, job),
      job_id: job.id,
      action: getJobKind(job),
      actor: job.actor,
      at,
      subscriber: job.replay?.subscriber,
      outcome,
      detail,
      // A row with `event_id` is a step on that event's timeline.
      ...(outcome === "sent" ? { event_id: event.eventId } : { unsent_event_id: event.eventId }),
    }),
  );
  await addCountedResults(rows, timeLeft, context);
  await worker.save({ progress_at: at, error: "" });
}
