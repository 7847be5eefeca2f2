// A republish sends stored notifications to the topic, and so to all subscribers.
import { isoTime } from "@todoke/core/base/time";
import type { InboxRow } from "@todoke/core/inbox/row";
import { saveJobResult } from "@todoke/core/ops/job-results";
import { createAuditEntry } from "../activity/activity.ts";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import type { Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { republish } from "../events/actions.ts";
import { MAY_RUN, type PageForecast, readSubscriberReactions, toEventName } from "./forecast.ts";
import { findFormerSubscribers } from "./former-subscribers.ts";
import { findReplayObstacle } from "./replay-verdicts.ts";
import { mergeOutcomes, type ResultRow, readJobResults } from "./rows.ts";
import type { EventPage } from "./select-events.ts";
import { findConfirmedCount, type PageEnd } from "./selection.ts";
import type { Worker } from "./worker.ts";

/** After so many consecutive refusals by SNS, the rest is left to the next worker. */
const MAX_REFUSALS = 5;

export async function forecastRepublish(
  rows: readonly InboxRow[],
  force: boolean,
  subscriptions: readonly Subscription[],
  context: OperationsContext,
): Promise<PageForecast> {
  const forecastJob = (row: InboxRow): c.JobForecast => {
    const obstacle = findReplayObstacle(row);
    if (obstacle === "pending") return "sent";
    return obstacle ?? (force ? "sent" : "already_sent");
  };
  const published = rows.filter((row) => forecastJob(row) === "sent").map(toEventName);
  const forecasters = await Promise.all(
    subscriptions.map(async (subscription) => {
      const { name: subscriber, subscriptionArn, types, isFilterDenied } = subscription;
      const takes = (type: string) => types?.includes(type) ?? true;
      const taken = published.filter(({ eventType }) => takes(eventType));
      const reactionTo = await readSubscriberReactions(subscription, taken, context);
      const forecastDelivery = (row: InboxRow): c.SubscriberForecast => {
        // Until a subscription is confirmed, SNS gives it no ARN.
        if (!subscriptionArn.startsWith("arn:")) return "unconfirmed";
        if (!takes(row.event_type ?? "")) return "filtered";
        const reaction = reactionTo(toEventName(row));
        if (reaction === "handled" || reaction === "no_handler") return reaction;
        // Todoke may not read this subscription's filter, so SNS might drop the notification.
        return isFilterDenied ? "unchecked" : reaction;
      };
      return (row: InboxRow) => ({ subscriber, forecast: forecastDelivery(row) });
    }),
  );
  const forecasts = rows.map((row) => ({
    event_type: row.event_type ?? "",
    job: forecastJob(row),
    deliveries: forecastJob(row) === "sent" ? forecasters.map((forecast) => forecast(row)) : [],
  }));
  const ownNames = subscriptions.flatMap(({ own, name }) => (own ? name : []));
  const atRisk = rows.filter((_, index) =>
    forecasts[index]?.deliveries.some(
      ({ subscriber, forecast }) => ownNames.includes(subscriber) && MAY_RUN.includes(forecast),
    ),
  );
  const former = await findFormerSubscribers(atRisk, undefined, subscriptions, context);
  return { forecasts, former };
}

/** @returns a function that publishes the events of a page which have no result yet */
export async function startRepublish(
  request: Extract<c.JobBody, { action: "event.republish" }>,
  worker: Worker,
): Promise<(page: EventPage) => Promise<PageEnd>> {
  const { context } = worker;
  const outcomeById = await readStoredOutcomes(worker);
  let progress_at: string | undefined;
  let savedAt = context.clock();
  const save = () => {
    savedAt = context.clock();
    const outcomes = mergeOutcomes(
      Array.from(outcomeById.values(), (outcome) => ({ outcome, count: 1 })),
    );
    return worker.save({ outcomes, ...(progress_at && { progress_at }) });
  };
  let refusalsInARow = 0;
  async function publishPage(ids: readonly string[]): Promise<PageEnd> {
    for (const eventId of ids.filter((id) => !outcomeById.has(id))) {
      if (outcomeById.size >= findConfirmedCount(request)) return "done";
      if (refusalsInARow === MAX_REFUSALS || !(await worker.pace(1))) return "running";
      if (context.clock() - savedAt >= 1_000) await save();
      const outcome = await republishOne(eventId, request.force, worker);
      refusalsInARow = outcome === "still_pending" ? refusalsInARow + 1 : 0;
      outcomeById.set(eventId, outcome);
      progress_at = isoTime(context.clock());
    }
    return "next page";
  }
  return ({ ids }) => publishPage(ids).finally(save);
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
