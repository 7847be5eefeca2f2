import { HOUR_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import { claimToRepublish, restartStopped } from "@todoke/core/inbox/changes";
import { type InboxRow, readRow } from "@todoke/core/inbox/row";
import { notePublishingFailed } from "@todoke/core/ops/audit";
import type { JobResultRow } from "@todoke/core/ops/job-results";
import { addResentRecovery, saveExpiryChange } from "@todoke/core/ops/resends";
import { createAbortOptions } from "@todoke/core/publishing/marks";
import { type Actor, createAuditEntry } from "../activity/activity.ts";
import { commitAction } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import type * as c from "../contract.ts";
import { readStoredRow } from "./events.ts";
import { expiresWithin } from "./expiry-window.ts";
import { noteIfExpired } from "./late-rows.ts";

/**
 * Publishes one event now, for an operator.
 *
 * It first claims the row with a lease, as the sweeper does, in one transaction with the audit row.
 * So the sweeper takes over after a crash. If two operators have read the same state of the row, the
 * second gets a conflict. This is the only way from sent back to pending, and it needs `force`.
 *
 * @param result set if a job publishes the event: the job's result row for it. It is stored in
 * place of an audit entry.
 * @throws ApiProblem if nothing was changed
 */
export async function republish(
  eventId: string,
  actor: Actor & { readonly force: boolean },
  timeLeft: TimeLeft,
  context: OperationsContext,
  result?: JobResultRow,
): Promise<c.Republished> {
  const item = await readStoredRow(eventId, context);
  if (item === undefined) throw new ApiProblem("not_found");
  const row = readRow(item);
  const { event_type: eventType, notification, keep } = row;
  if (row.erased_at !== undefined) {
    const detail = "The event's content was erased. Nothing was changed.";
    throw new ApiProblem("nothing_to_publish", { detail });
  }
  if (row.no_notification) {
    const detail = "The event was recorded without a notification. Nothing was changed.";
    throw new ApiProblem("nothing_to_publish", { detail });
  }
  if (row.status === "sent" && !actor.force) throw new ApiProblem("already_sent");
  if (eventType === undefined || notification === undefined) {
    throw new ApiProblem("nothing_to_publish");
  }
  // Reset the attempts of a stopped or sent event, or the sweeper could stop it again at once.
  const isPendingAndNotStopped = row.status === "pending" && row.parked_at === undefined;
  const attempts = isPendingAndNotStopped ? row.attempts + 1 : 1;
  const dueAt = isoTime(context.clock() + limits.sweepLeaseSeconds * 1_000);
  const before = pickPublishState(row);
  const entry = result
    ? { ...result, before }
    : createAuditEntry("event.republish", actor, context, { event_id: eventId, before });
  const effect = claimToRepublish(context.tables, row, { due_at: dueAt, attempts });
  const effects = [effect, ...noteIfExpired(row, context)];
  await commitAction({ entry, effects, key: actor.key }, timeLeft, context);

  const pending = {
    eventId,
    eventType,
    notification,
    keep,
    attempts,
    groupId: row.source.group_id,
    earlierMessageId: row.message_id,
    // Republishing a sent event must not count towards the latency.
    recordedAt: row.status === "sent" ? undefined : row.recorded_at,
    receivedAt: row.status === "sent" ? undefined : row.source.received_at,
    sentBy: "operator",
  } as const;
  const outcome = (await context.publisher.publish([[pending]], timeLeft)).get(pending);
  context.counters.add({ sent_operator: outcome?.kind === "sent" ? 1 : 0 });
  await Promise.all([context.counters.save(timeLeft), correctFigures(row, timeLeft, context)]);
  if (outcome?.kind === "sent") return { outcome: "sent" };
  const error =
    outcome && "error" in outcome ? outcome.error : "The request ran out of time before publishing";
  // Even if the error cannot be stored, the sweeper retries when the lease ends.
  await context.backlog.fail([{ row, nextDueAt: dueAt }], () => error, timeLeft);
  // A job's result says this itself.
  if (result === undefined) {
    await notePublishingFailed(entry, context, createAbortOptions(timeLeft)).catch((failure) =>
      context.logFallback?.("failed publishing not noted in Activity", failure),
    );
  }
  return { outcome: "still_pending", error };
}

/**
 * Tells the overview that the event has left the lists of two of its figures. It never throws: without
 * these writes, a figure is only too high for a while.
 *
 * @param row as it was before the action
 */
async function correctFigures(
  row: InboxRow,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const now = context.clock();
  const { sent_by, sent_at = "" } = row;
  const isRecovered = sent_by === "sweeper" && sent_at >= isoTime(now - HOUR_MILLISECONDS);
  const options = createAbortOptions(timeLeft);
  await Promise.all([
    expiresWithin(row, "day", now) && saveExpiryChange(isoTime(now), context, options),
    isRecovered && addResentRecovery(sent_at, context, options),
  ]).catch((error) => context.logFallback?.("figures not corrected", error));
}

function pickPublishState(row: InboxRow): Partial<InboxRow> {
  const { status, attempts, last_error, sent_at, sent_by, message_id, parked_at } = row;
  return { status, attempts, last_error, sent_at, sent_by, message_id, parked_at };
}

/**
 * Makes a stopped event due now and resets its attempts, so that the sweeper retries it.
 *
 * @throws ApiProblem if nothing was changed
 */
export async function unpark(
  eventId: string,
  actor: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const item = await readStoredRow(eventId, context);
  if (item === undefined) throw new ApiProblem("not_found");
  const row = readRow(item);
  const { parked_at } = row;
  if (row.status === "sent" || parked_at === undefined) throw new ApiProblem("not_parked");
  const entry = createAuditEntry("event.unpark", actor, context, {
    event_id: eventId,
    before: pickPublishState(row),
  });
  const effect = restartStopped(context.tables, { ...row, parked_at }, entry.at);
  await commitAction({ entry, effects: [effect], key: actor.key }, timeLeft, context);
}
