import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { backoffMilliseconds, type TimeLeft } from "@todoke/core/base/time";
import { transact } from "@todoke/core/dynamodb/transaction";
import { type AuditEntry, addAuditEntry, useIdempotencyKey } from "@todoke/core/ops/audit";
import { addJobResult, type JobResultRow } from "@todoke/core/ops/job-results";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";

const CONTENTION = { baseMilliseconds: 40, capMilliseconds: 400 };
const MAX_ATTEMPTS = 5;

/** A manual action: its audit row and its effect. */
export interface Act {
  /** If a job acts on one event, its result for that event is the audit row. */
  readonly entry: AuditEntry | JobResultRow;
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
export async function commitAction(
  action: Act,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const { entry, effects = [], key } = action;
  const { tables } = context;
  const items = [
    "outcome" in entry ? addJobResult(tables, entry) : addAuditEntry(tables, entry),
    ...(key === undefined ? [] : [useIdempotencyKey(tables, entry.actor, key, context.clock())]),
    ...effects,
  ];
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (attempt > 0) await context.sleep(backoffMilliseconds(CONTENTION, attempt, context.random));
    if (timeLeft() < limits.stopStartingMilliseconds) break;
    const result = await transact(context.dynamodb, items, timeLeft);
    if (result.kind === "committed") return;
    if (result.kind !== "cancelled") continue;
    const isConditionFailedAt = result.reasons.map(({ kind }) => kind === "condition-failed");
    // Item 0 is the audit row, whose id is unique. If its condition fails, an earlier attempt
    // succeeded and its response was lost.
    if (isConditionFailedAt[0]) return;
    // During a conflict, a failed condition may be caused by our own earlier attempt.
    if (result.reasons.some(({ kind }) => kind === "contended")) continue;
    // If there is an idempotency key, it is item 1.
    throw new ApiProblem(key !== undefined && isConditionFailedAt[1] ? "repeated" : "conflict");
  }
  throw new ApiProblem("unavailable");
}
