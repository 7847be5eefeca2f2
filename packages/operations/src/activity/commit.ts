import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { limits } from "@todoke/core/base/limits";
import { backoffMilliseconds, type TimeLeft } from "@todoke/core/base/time";
import { type Item, toItem } from "@todoke/core/dynamodb/attribute-value";
import { transact } from "@todoke/core/dynamodb/transaction";
import { sha256Hex } from "@todoke/core/messages/fingerprint";
import { kinds } from "@todoke/core/ops/kinds";
import { opsItem } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import type { AuditRow } from "./activity.ts";

const CONTENTION = { baseMilliseconds: 40, capMilliseconds: 400 };
const MAX_ATTEMPTS = 5;

/** A manual action: its audit row and its effect. */
export interface Act {
  readonly entry: AuditRow;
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
  const put = (Item: Item): TransactWriteItem => ({
    Put: { TableName: context.tables.Ops, Item, ConditionExpression: "attribute_not_exists(id)" },
  });
  const request = kinds.request.row(sha256Hex(JSON.stringify([entry.actor, key])));
  const items = [
    put(toItem(entry, "Ops")),
    ...(key === undefined ? [] : [put(opsItem(request, {}, context.clock()))]),
    ...effects,
  ];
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
