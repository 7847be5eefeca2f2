// The check for missed notifications is 20 minutes behind, so it finds one loss in many steps. An
// operator can close the first rows before the check finds the others. The alert of their group
// must then go on. This file tells whether a loss can still grow.

import { queryRows } from "@todoke/core/dead-letters/queries";
import type { DeadLetterRow } from "@todoke/core/dead-letters/row";
import { missedCheckId, readMissedChecks } from "@todoke/core/ops/missed-checks";
import type { OperationsContext } from "../base/context.ts";
import type { MessagingFacts } from "../retrying/queue-facts.ts";
import { readReopened } from "./reopened.ts";
import { hasCheckPassed } from "./rule.ts";
import { toCheckedSubscriber } from "./subscriber.ts";

/**
 * @param from when the group's first row was found, if that is known
 * @returns the group's newest resolved row and its newest discarded row, as far as they exist
 */
export async function readLastClosedRows(
  group: string,
  from: string | undefined,
  context: OperationsContext,
): Promise<DeadLetterRow[]> {
  const pages = (["resolved", "discarded"] as const).map((status) =>
    queryRows({ kind: "undelivered", status, group, from }, { limit: 1 }, context),
  );
  return (await Promise.all(pages)).flatMap(({ rows }) => rows);
}

/**
 * Whether the check can still find more of the loss that these rows belong to. A team fixes the
 * cause after the alert, so the loss can have lasted until the rows were closed.
 *
 * @param rows of one subscriber
 */
export async function canFindMoreMissed(
  rows: readonly DeadLetterRow[],
  { topic, queues }: MessagingFacts,
  context: OperationsContext,
): Promise<boolean> {
  // SNS did not answer, so more cannot be ruled out.
  if (topic === undefined) return true;
  const subscription = topic.subscriptions.find(({ name }) => name === rows[0]?.subscriber);
  if (subscription === undefined) return false;
  const closedAt = Math.max(...rows.map((row) => Date.parse(row.closed_at ?? row.failed_at)));
  const [checks, reopened] = await Promise.all([readMissedChecks(context), readReopened(context)]);
  // The check also watches reopened notifications. Those from before the closing may still turn out
  // to be lost.
  if (reopened.get(subscription.name)?.some(({ at }) => at <= closedAt)) return true;
  // For a subscriber that is not checked, the check finds no more, and waiting for it would keep
  // the alert open forever.
  const subscriber = toCheckedSubscriber(subscription, queues);
  if (typeof subscriber === "string") return false;
  const check = checks.get(missedCheckId(subscriber.name, subscriber.inbox));
  return check !== undefined && check.hold !== "own_filter" && !hasCheckPassed(check, closedAt);
}
