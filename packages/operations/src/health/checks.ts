import { GetTopicAttributesCommand } from "@aws-sdk/client-sns";
import { readServerTime } from "@todoke/core/ops/server-time";
import type { SandboxContext, ScheduleContext } from "../base/context.ts";
import { withDeadline } from "../base/deadline.ts";
import type * as c from "../contract.ts";
import { listRows } from "../events/events.ts";
import { readSweeper } from "./overview.ts";

type Result = Omit<c.Check, "id">;
const UNKNOWN: Result = { result: "unknown", facts: {} };

const TIMEOUT_MILLISECONDS = 8_000;

/**
 * Checks what a correct deploy cannot rule out, for the System page and for `todoke check`. A check
 * that fails or hangs does not affect the others.
 *
 * @param dateAheadMilliseconds how far the sandbox has moved `Date` in this process
 */
export async function runChecks(
  context: ScheduleContext,
  dateAheadMilliseconds = 0,
): Promise<c.Check[]> {
  const check = async (id: c.Check["id"], result: Promise<Result>): Promise<c.Check> => ({
    id,
    ...(await withDeadline(TIMEOUT_MILLISECONDS, "AWS", result).catch(() => UNKNOWN)),
  });
  return Promise.all([
    check("subscriptions", checkSubscriptions(context)),
    check("schedule", checkSchedule(context)),
    check("pending_ttl", checkPendingTtl(context)),
    check("clock", checkClock(context, dateAheadMilliseconds)),
  ]);
}

export async function countSubscriptions({
  sns,
  topicArn,
}: Pick<ScheduleContext, "sns" | "topicArn">): Promise<{
  confirmed: number;
  awaiting_confirmation: number;
}> {
  const { Attributes = {} } = await sns.send(new GetTopicAttributesCommand({ TopicArn: topicArn }));
  return {
    confirmed: Number(Attributes.SubscriptionsConfirmed ?? 0),
    awaiting_confirmation: Number(Attributes.SubscriptionsPending ?? 0),
  };
}

/** A new stage has no subscribers, so only an unconfirmed subscription is a warning. */
async function checkSubscriptions(context: ScheduleContext & SandboxContext): Promise<Result> {
  const { confirmed: confirmedOnTopic, awaiting_confirmation } = await countSubscriptions(context);
  // The local system counts notifications with a subscription of its own.
  const confirmed = context.sandbox ? confirmedOnTopic - 1 : confirmedOnTopic;
  const resultIfAllConfirmed = confirmed === 0 ? "note" : "ok";
  return {
    result: awaiting_confirmation > 0 ? "warning" : resultIfAllConfirmed,
    facts: { confirmed, awaiting_confirmation },
  };
}

async function checkSchedule(context: ScheduleContext): Promise<Result> {
  const { state, missed_runs, interval_seconds, failing_tasks } = await readSweeper(context);
  const results = {
    on_schedule: "ok",
    never_ran: "note",
    paused: "note",
    late: "failure",
    failing: "failure",
  } as const;
  const facts = { state, missed_runs, interval_seconds };
  if (failing_tasks === undefined) return { result: results[state], facts };
  return {
    result: results[state] === "failure" ? "failure" : "warning",
    facts: { ...facts, failing_tasks: failing_tasks.map(({ name }) => name).join(", ") },
  };
}

/** A pending row must have no TTL: DynamoDB would delete an event that was never published. */
async function checkPendingTtl(context: ScheduleContext): Promise<Result> {
  const { rows } = await listRows({ state: "pending" }, { limit: 100 }, context.clock(), context);
  const with_ttl = rows.filter(({ ttl }) => ttl !== undefined).length;
  return { result: with_ttl === 0 ? "ok" : "failure", facts: { examined: rows.length, with_ttl } };
}

/** AWS refuses signatures that are five minutes off. */
const WARNING_SECONDS = 30;

/** Compares the machine's clock, which the sandbox does not move, with DynamoDB's `Date` header. */
async function checkClock(
  context: ScheduleContext,
  dateAheadMilliseconds: number,
): Promise<Result> {
  const sentAt = await readServerTime(context);
  if (Number.isNaN(sentAt)) return UNKNOWN;
  // The header has whole seconds, and network time makes our clock look ahead.
  const ahead_seconds = Math.round((Date.now() - dateAheadMilliseconds - sentAt) / 1_000);
  return {
    result: Math.abs(ahead_seconds) < WARNING_SECONDS ? "ok" : "warning",
    facts: { ahead_seconds },
  };
}
