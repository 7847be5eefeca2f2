import { inBatches } from "@todoke/core/base/batches";
import { limits } from "@todoke/core/base/limits";
import { sumCounts } from "@todoke/core/base/sum";
import { isoTime } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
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
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { ENVELOPE_COLUMNS, toEnvelope } from "../events/envelope.ts";
import { readRows } from "../events/events.ts";
import type { Forecast, PageForecast } from "./forecast.ts";
import { findFormerSubscribers } from "./former-subscribers.ts";
import { createHandlerCheck, type HandlerDetail } from "./replay-handlers.ts";
import type { Target } from "./replay-target.ts";
import {
  findReplayObstacle,
  judgeReplay,
  judgeRerun,
  type Skip,
  type Verdict,
} from "./replay-verdicts.ts";
import { reopenReceipts } from "./rerun.ts";
import { getJobKind, type JobRow, readJobOutcomes } from "./rows.ts";
import { findConfirmedCount, type Page, type PageEnd, workInBatches } from "./selection.ts";
import { STEP_MILLISECONDS, type Worker } from "./worker.ts";

// A replay sends stored notifications straight to one subscriber's queue. It does not use the
// topic, and it changes no inbox row. The sweeper closes an undelivered notification of a replayed
// event when the subscriber has handled it. To run handled events again, a replay first reopens
// their receipts with rerun.ts.

export type ReplayRequest = Extract<c.JobBody, { subscriber: string }>;

export const isReplay = (request: c.JobBody): request is ReplayRequest =>
  request.action === "subscriber.replay" || request.action === "subscriber.rerun";

interface Result {
  readonly event: Verdict;
  readonly outcome: "sent" | "ignored" | "not_sent" | "not_found";
  readonly detail?: Skip | HandlerDetail | "refused" | undefined;
}

const RESULTS_PER_TRANSACTION = 50;

/**
 * These forecasts need no warning about former subscribers. Each other one gets it, even if the job
 * skips the event, because the admin will then repair it in another way.
 */
const NEED_NO_WARNING = ["handled", "filtered", "handler_gone"];

export async function forecastReplay(
  rows: readonly InboxRow[],
  action: ReplayRequest["action"],
  at: string,
  target: Target,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<PageForecast> {
  const verdicts = await (action === "subscriber.rerun"
    ? judgeRerun(rows, { handledBy: Date.parse(at) }, target, context)
    : judgeReplay(rows, Infinity, target, context));
  const forecasts = verdicts.map(({ eventType: event_type, skip, ifSent }): Forecast => {
    if (skip === "erased" || skip === "no_notification" || skip === "pending")
      return { event_type, job: skip, deliveries: [] };
    const deliveries = [{ subscriber: target.name, forecast: skip ?? ifSent }];
    return { event_type, job: skip ? "left_out" : "sent", deliveries };
  });
  const atRisk = rows.filter((_, index) =>
    forecasts[index]?.deliveries.some(({ forecast }) => !NEED_NO_WARNING.includes(forecast)),
  );
  const former = await findFormerSubscribers(atRisk, target.name, subscriptions, context);
  return { forecasts, former };
}

/**
 * The job sends before it stores the results, so after a crash in between, the subscriber gets up
 * to ten copies. It skips each copy that it has already handled.
 *
 * @param at the time of the selection. A rerun reopens only the receipts that existed then.
 * @returns a function that works on the events of a page which have no result yet
 */
export async function startReplay(
  request: ReplayRequest,
  at: string,
  target: Target,
  worker: Worker,
): Promise<(page: Page<InboxRow>) => Promise<PageEnd>> {
  const { job, context, timeLeft } = worker;
  const isRerun = request.action === "subscriber.rerun";
  const handledBy = Date.parse(at);
  const eventTypes = isRerun ? request.confirmed?.event_types : undefined;
  const judge = (rows: readonly InboxRow[]) =>
    isRerun
      ? judgeRerun(rows, { jobId: job.id, handledBy, eventTypes }, target, context)
      : // Not the current time: after a crash, an event that this job has sent would look skipped.
        judgeReplay(rows, Date.parse(job.created_at), target, context);
  const findTypesWithoutHandler = createHandlerCheck(target, worker);

  async function send(batch: readonly Verdict[]): Promise<void> {
    const messages = await loadMessages(batch, worker);
    const ready = isRerun ? await reopenBatch(messages, handledBy, target, worker) : messages;
    const { results, error } = await sendBatch(ready, target.queueUrl, worker);
    // The subscriber skips a replayed notification if it has no handler for the type, so the result
    // must say that. A reopened notification is never skipped: it becomes undelivered.
    const sent = isRerun ? [] : results.filter(({ outcome }) => outcome === "sent");
    const detailByType = await findTypesWithoutHandler(sent.map(({ event }) => event.eventType));
    const withDetail = (result: Result): Result =>
      result.outcome === "sent"
        ? { ...result, detail: detailByType.get(result.event.eventType) }
        : result;
    await storeResults(results.map(withDetail), worker);
    if (error !== undefined) throw new Error(error);
  }

  let room = findConfirmedCount(request) - sumCounts(await readJobOutcomes(job, context));
  return async ({ rows }) => {
    const unprocessed = (await findUnprocessed(await judge(rows), worker)).slice(
      0,
      Math.max(0, room),
    );
    room -= unprocessed.length;
    const skipped = unprocessed.flatMap((event): Result | [] =>
      event.skip ? { event, outcome: "ignored", detail: event.skip } : [],
    );
    for (const results of inBatches(skipped, { maxEntries: RESULTS_PER_TRANSACTION })) {
      if (timeLeft() < STEP_MILLISECONDS) return "running";
      await storeResults(results, worker);
    }
    const toSend = unprocessed.filter(({ skip }) => skip === undefined);
    if (!(await workInBatches(toSend, send, worker))) return "running";
    return room > 0 ? "next page" : "done";
  };
}

const toResultId = ({ position }: Verdict, { id, created_at }: JobRow): string =>
  jobResultId(id, created_at, position);

async function findUnprocessed(events: readonly Verdict[], { job, context }: Worker) {
  const ids = events.map((event) => toResultId(event, job));
  const stored = await findJobResultIds(job.id, ids, context);
  return events.filter((event) => !stored.has(toResultId(event, job)));
}

/** SQS will never take this message, usually because of the queue's `MaximumMessageSize`. */
const isRefusal = (error: string): boolean =>
  /^(InvalidParameterValue|InvalidMessageContents)\b/.test(error);

type Outgoing = OutgoingMessage & { readonly event: Verdict };

/** Each event of a batch has a result already, or a message. */
interface Batch {
  readonly results: readonly Result[];
  readonly outgoing: readonly Outgoing[];
}

async function loadMessages(events: readonly Verdict[], worker: Worker): Promise<Batch> {
  const { context } = worker;
  // The notifications are read only now: a slow job must not send what was erased after it had read
  // the page.
  const ids = events.map(({ eventId }) => eventId);
  const rows = await readRows(ids, context, ENVELOPE_COLUMNS);
  const results: Result[] = [];
  const outgoing: Outgoing[] = [];
  for (const event of events) {
    const row = rows.get(event.eventId);
    const detail = row && findReplayObstacle(row);
    if (row === undefined) results.push({ event, outcome: "not_found" });
    else if (detail || row.notification === undefined)
      results.push({ event, outcome: "ignored", detail: detail ?? "no_notification" });
    else {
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
