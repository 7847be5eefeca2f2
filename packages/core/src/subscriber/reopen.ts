// To run a handler again, a job reopens the notification's receipt: it turns the receipt into a
// released claim, and then sends the notification again. Every version of a subscriber takes over a
// released claim, and runs the handler with the same idempotency key as before.
//
// An item with `done_at` is a receipt. It is not reopened if its handler has called `once` or
// `remember`, or if that is unknown. used-step.ts reads this from the item.

import { UpdateItemCommand } from "@aws-sdk/client-dynamodb";
import { type Item, toItem } from "../dynamodb/attribute-value.ts";
import { isFailedCondition } from "../dynamodb/conditions.ts";
import type { TableClient } from "../dynamodb/handle.ts";
import type { CallOptions } from "../dynamodb/requests.ts";
import { findStepUsedBefore, findUsedStep, USED_NO_STEP, USED_STEP_COLUMNS } from "./used-step.ts";

export interface Rerun {
  /** Undefined in a preview. */
  readonly jobId?: string | undefined;
  /**
   * Epoch milliseconds. A receipt that is newer is not reopened, because it is not the one that the
   * admin has chosen.
   */
  readonly handledBy: number;
}

/** Why a receipt is not reopened. The API's `RerunSkip` explains the values. */
export type NotReopened =
  "used_once" | "used_remember" | "steps_unknown" | "not_handled" | "handled_later";

export const REOPEN_COLUMNS = ["done_at", "reopened_by", ...USED_STEP_COLUMNS];

const OBSTACLE_BY_USED_STEP = {
  once: "used_once",
  remember: "used_remember",
  unknown: "steps_unknown",
} as const;

const isReopenedBy = (item: Item | undefined, jobId = ""): boolean =>
  item?.reopened_by?.SS?.includes(jobId) === true;

/**
 * @returns why the receipt is not reopened; undefined if the job may reopen it, or has done so
 * already
 */
export function findReopenObstacle(item: Item | undefined, rerun: Rerun): NotReopened | undefined {
  if (isReopenedBy(item, rerun.jobId)) return undefined;
  if (item?.done_at === undefined) return "not_handled";
  const used = findUsedStep(item);
  if (used !== "none") return OBSTACLE_BY_USED_STEP[used];
  return Number(item.done_at.N) > rerun.handledBy ? "handled_later" : undefined;
}

/**
 * If a subscriber's `name` has changed, a notification can also have a claim or a receipt under the
 * earlier name. The handler may have called `once` or `remember` there.
 *
 * @param item that claim or receipt
 * @returns why the current receipt is not reopened; undefined if this item is no obstacle
 */
export function findEarlierNameObstacle(item: Item): NotReopened | undefined {
  const used = findStepUsedBefore(item, Number(item.attempts?.N));
  return used === "none" ? undefined : OBSTACLE_BY_USED_STEP[used];
}

/**
 * Erasing a refusal removes `claim`. If the fallback's rows are committed, `held_until` then still
 * shows the delivery. Such an item must never get `claimed_until` again, because an earlier release
 * would claim it, and write the rows a second time.
 */
const CLAIMED_COLUMNS = ["claim", "done_at", "held_until"];

/**
 * Whether no delivery has claimed the item since it was reopened. A delivery sets `claim`, which
 * stays if the handler fails. If the handler succeeds, `done_at` takes its place.
 */
export const waitsForRerun = (item: Item): boolean =>
  item.reopened_at !== undefined && CLAIMED_COLUMNS.every((column) => item[column] === undefined);

/**
 * One write removes `done_at` and `used_step`, and stores the job's id. The ids are a set: a job
 * that continues after a crash must find its own, also if another job has reopened the receipt
 * meanwhile.
 *
 * @param rerun.at epoch milliseconds, just before the message is sent
 * @returns `waiting` if the message must be sent, and `started` if this job has reopened it before and
 *   a delivery has claimed it since
 * @throws DynamoDB's error
 */
export async function reopenReceipt(
  { dynamodb, tableName }: TableClient,
  key: string,
  rerun: Rerun & { readonly jobId: string; readonly at: number },
  options: CallOptions = {},
): Promise<"waiting" | "started" | NotReopened> {
  const { jobId, handledBy, at } = rerun;
  const isReopenedByJob = "contains(reopened_by, :job)";
  const mayReopen = `${USED_NO_STEP} AND done_at <= :by AND NOT ${isReopenedByJob}`;
  // The job may have crashed after this write, and before it sent the message. Its second try must
  // pass too.
  const isUnclaimed = CLAIMED_COLUMNS.map((column) => `attribute_not_exists(${column})`);
  const isReopenedAndUnclaimed = [isReopenedByJob, ...isUnclaimed].join(" AND ");
  const values = { ":job": jobId, ":jobs": new Set([jobId]), ":at": at, ":by": handledBy };
  const update = new UpdateItemCommand({
    TableName: tableName,
    Key: { event_id: { S: key } },
    UpdateExpression:
      "SET claimed_until = :released, reopened_at = :at ADD reopened_by :jobs REMOVE done_at, used_step",
    ConditionExpression: `(${mayReopen}) OR (${isReopenedAndUnclaimed})`,
    ExpressionAttributeValues: toItem({ ...values, ":released": 0, ":none": "none" }, tableName),
    ReturnValuesOnConditionCheckFailure: "ALL_OLD",
  });
  try {
    await dynamodb.send(update, options);
    return "waiting";
  } catch (error) {
    if (!isFailedCondition(error)) throw error;
    const result = isReopenedBy(error.Item, jobId)
      ? "started"
      : findReopenObstacle(error.Item, rerun);
    if (result === undefined) throw error;
    return result;
  }
}
