import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { backoffMilliseconds, isoTime, type TimeLeft } from "@todoke/core/base/time";
import { toWrite } from "@todoke/core/definition/write";
import { toItem } from "@todoke/core/dynamodb/attribute-value";
import { transact } from "@todoke/core/dynamodb/transaction";
import { Inbox } from "@todoke/core/inbox/entity";
import { type InboxRow, readRow, shardOf } from "@todoke/core/inbox/row";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { createSweepRuns, FLAGS_KEY, type SweepRun } from "@todoke/core/sweeper/runs";
import { sweep } from "@todoke/core/sweeper/sweep";
import { type Actor, type Entry, entryOf } from "../activity/activity.ts";
import type { ApiContext, OperationsContext } from "../base/context.ts";
import { setColumns } from "../base/items.ts";
import { ApiProblem } from "../base/problem.ts";
import type * as c from "../contract.ts";
import { getRow } from "./events.ts";

const CONTENTION = { baseMilliseconds: 40, capMilliseconds: 400 };
const MAX_ATTEMPTS = 5;
const REQUEST_TTL_DAYS = 7;

/** A manual action: its audit row and its effect. */
export interface Act {
  readonly entry: Entry;
  /** Conditional writes. Omitted if the effect is outside DynamoDB. */
  readonly effects?: readonly TransactWriteItem[];
  /** The idempotency key. A second action by the same caller with this key does nothing. */
  readonly key?: string | undefined;
}

/**
 * Writes an action's effect and exactly one audit row in one transaction.
 *
 * @throws ApiProblem `conflict` if a condition of the effect fails, or `repeated` if the key was
 * used before: nothing was written. After `unavailable`, Activity shows whether it was written.
 */
export async function commit(
  act: Act,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const { entry, effects = [], key } = act;
  const put = (row: object): TransactWriteItem => ({
    Put: {
      TableName: context.tables.Ops,
      Item: toItem({ ...row }, "Ops"),
      ConditionExpression: "attribute_not_exists(id)",
    },
  });
  const ttl = Math.floor(context.clock() / 1_000) + daysToSeconds(REQUEST_TTL_DAYS);
  const request = { kind: "request", id: sha256Hex(JSON.stringify([entry.actor, key])), ttl };
  const items = [put(entry), ...(key === undefined ? [] : [put(request)]), ...effects];
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (attempt > 0) await context.sleep(backoffMilliseconds(CONTENTION, attempt, context.random));
    if (timeLeft() < limits.stopStartingMilliseconds) break;
    const result = await transact(context.dynamodb, items, timeLeft);
    if (result.kind === "committed") return;
    if (result.kind !== "cancelled") continue;
    const failed = result.reasons.map(({ kind }) => kind === "condition-failed");
    // The audit row's id is unique, so an earlier attempt succeeded and its answer was lost.
    if (failed[0]) return;
    // During a conflict, a failed condition may be caused by our own earlier attempt.
    if (result.reasons.some(({ kind }) => kind === "contended")) continue;
    throw new ApiProblem(key !== undefined && failed[1] ? "repeated" : "conflict");
  }
  throw new ApiProblem("unavailable");
}

/**
 * Publishes one event now, for an operator.
 *
 * It first claims the row with a lease, as the sweeper does, in one transaction with the audit row.
 * So the sweeper takes over after a crash, and the second of two concurrent operators gets a
 * conflict. This is the only way from sent back to pending, and it needs `force`.
 *
 * A FIFO topic acknowledges and drops a copy of anything published in the last five minutes.
 *
 * @param more columns of the audit row that a job overrides
 * @throws ApiProblem if nothing was changed
 */
export async function republish(
  eventId: string,
  by: Actor & { readonly force: boolean },
  timeLeft: TimeLeft,
  context: OperationsContext,
  more: Partial<Entry> = {},
): Promise<c.Republished> {
  const item = await getRow(eventId, context);
  if (item === undefined) throw new ApiProblem("not_found");
  const row = readRow(item);
  const { event_type: eventType, notification, keep } = row;
  if (row.status === "sent" && !by.force) throw new ApiProblem("already_sent");
  if (eventType === undefined || notification === undefined) {
    throw new ApiProblem("nothing_to_publish");
  }
  // Reset the attempts of a stopped or sent event, or the sweeper could stop it again at once.
  const isWaiting = row.status === "pending" && row.parked_at === undefined;
  const attempts = isWaiting ? row.attempts + 1 : 1;
  const dueAt = isoTime(context.clock() + limits.sweepLeaseSeconds * 1_000);
  const entry = entryOf("event.republish", by, context, {
    event_id: eventId,
    before: publishState(row),
    ...more,
  });
  const effect = toWrite(
    Inbox.patch({ event_id: eventId })
      // Compute the shard: a row written by another program has none, and the sweeper would not
      // find it.
      .set({ status: "pending", pending_shard: shardOf(eventId), due_at: dueAt, attempts })
      .remove(["ttl", "sent_at", "sent_by", "message_id", "parked_at"])
      .where((is, { eq, notExists }) => {
        // The row must be unchanged since it was read. Each publish has its own SNS message id.
        const name = row.status === "sent" ? "message_id" : "due_at";
        const value = row[name];
        const asSeen = value === undefined ? notExists(is[name]) : eq(is[name], value);
        return `${eq(is.status, row.status)} AND ${asSeen}`;
      })
      .params({ table: context.tables.ProcessedEvents }),
  ).item;
  await commit({ entry, effects: [effect], key: by.key }, timeLeft, context);

  const pending = {
    eventId,
    eventType,
    notification,
    keep,
    attempts,
    groupId: row.source.group_id,
    // Republishing a sent event must not count towards the latency.
    recordedAt: row.status === "sent" ? undefined : row.recorded_at,
    receivedAt: row.status === "sent" ? undefined : row.source.received_at,
    sentBy: "operator",
  } as const;
  const outcome = (await context.publisher.publish([[pending]], timeLeft)).get(pending);
  if (outcome?.kind === "sent") {
    context.counters.add({ sent_operator: 1 });
    await context.counters.flushIfDue(timeLeft);
    return { outcome: "sent" };
  }
  const error =
    outcome && "error" in outcome ? outcome.error : "The request ran out of time before publishing";
  // Even if the error cannot be stored, the sweeper retries when the lease ends.
  await context.backlog.fail([{ row, nextDueAt: dueAt }], () => error, timeLeft);
  return { outcome: "still_pending", error };
}

const publishState = ({
  status,
  attempts,
  last_error,
  sent_at,
  sent_by,
  message_id,
  parked_at,
}: InboxRow) => ({
  ...{ status, attempts, last_error, sent_at, sent_by, message_id, parked_at },
});

/**
 * Makes a stopped event due now and resets its attempts, so that the sweeper retries it.
 *
 * @throws ApiProblem if nothing was changed
 */
export async function unpark(
  eventId: string,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const item = await getRow(eventId, context);
  if (item === undefined) throw new ApiProblem("not_found");
  const row = readRow(item);
  const { parked_at } = row;
  if (row.status === "sent" || parked_at === undefined) throw new ApiProblem("not_parked");
  const entry = entryOf("event.unpark", by, context, {
    event_id: eventId,
    before: publishState(row),
  });
  const effect = toWrite(
    Inbox.patch({ event_id: eventId })
      .set({ pending_shard: shardOf(eventId), due_at: entry.at, attempts: 0 })
      .remove(["parked_at"])
      .where((is, { eq }) => `${eq(is.status, "pending")} AND ${eq(is.parked_at, parked_at)}`)
      .params({ table: context.tables.ProcessedEvents }),
  ).item;
  await commit({ entry, effects: [effect], key: by.key }, timeLeft, context);
}

export const NO_END_TIME = "9999-12-31T23:59:59.999Z";

/**
 * Pauses or resumes the sweeper. A run in progress is not interrupted.
 *
 * @param pause undefined to resume; `until` (ISO 8601) ends the pause automatically
 */
export async function setPause(
  pause: { readonly until?: string | undefined } | undefined,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const entry = entryOf(pause ? "sweeper.pause" : "sweeper.resume", by, context);
  const effect: TransactWriteItem = {
    Update: {
      TableName: context.tables.Ops,
      // Sweeper runs write to this row too, so update only these columns.
      Key: toItem(FLAGS_KEY, "Ops"),
      ...setColumns({
        paused: pause !== undefined,
        paused_by: entry.actor,
        paused_at: entry.at,
        paused_reason: entry.reason,
        // Always set, so that the end time of an earlier pause cannot end this one.
        paused_until: pause?.until ?? NO_END_TIME,
      }),
    },
  };
  await commit({ entry, effects: [effect], key: by.key }, timeLeft, context);
}

/**
 * Writes the audit row, then runs the sweeper.
 *
 * @param by undefined for a dry run, which only counts and leaves no audit row
 */
export async function sweepNow(
  by: Actor | undefined,
  timeLeft: TimeLeft,
  context: ApiContext,
): Promise<SweepRun> {
  if (by)
    await commit({ entry: entryOf("sweeper.run", by, context), key: by.key }, timeLeft, context);
  const runs = createSweepRuns(context.dynamodb, context.tables.Ops);
  const sweeper = { ...context, runs, fifo: context.topicArn.endsWith(".fifo") };
  const { run } = await sweep(sweeper, timeLeft, { trigger: "operator", dryRun: by === undefined });
  context.counters.add({ sent_sweeper: run.sent });
  await context.counters.flushIfDue(timeLeft);
  return run;
}
