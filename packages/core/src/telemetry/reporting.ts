// How a function writes a report to Ops: not too often, not too long, and never failing its batch.

import { UpdateItemCommand, type UpdateItemInput } from "@aws-sdk/client-dynamodb";
import type { Clock, TimeLeft } from "../base/time.ts";
import { toItem } from "../dynamodb/attribute-value.ts";
import type { OpsRow } from "../ops/kinds.ts";
import { toOpsKey } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";

export const TIMEOUT_MILLISECONDS = 1_000;

/**
 * Limits one kind of report in one process.
 *
 * @param neededMilliseconds with less time left, a report is skipped, so that the function can
 * still respond to SQS
 * @param repeatMilliseconds a report is skipped this long after the last one began, unless it is urgent
 * @returns the function that runs or skips a report. It never throws.
 */
export function createThrottle(clock: Clock, neededMilliseconds: number, repeatMilliseconds = 0) {
  let lastAt = 0;
  return async (
    timeLeft: TimeLeft,
    report: (now: number) => Promise<unknown>,
    isUrgent = false,
  ): Promise<void> => {
    const now = clock();
    // `Math.abs` is needed because a reset of the local system moves the clock back.
    const isRepeated = Math.abs(now - lastAt) < repeatMilliseconds;
    if ((isRepeated && !isUrgent) || timeLeft() < neededMilliseconds) return;
    lastAt = now;
    try {
      await report(now);
    } catch {
      // A later batch reports again.
    }
  };
}

interface Update extends Omit<UpdateItemInput, "TableName" | "Key" | "ExpressionAttributeValues"> {
  /** Plain values. Undefined ones are left out. */
  readonly values: Readonly<Record<string, unknown>> | undefined;
}

/**
 * One UpdateItem. It throws the error of DynamoDB.
 *
 * @param abortSignal lets several updates share one timeout
 */
export const updateReport = (
  { dynamodb, tables }: OpsTable,
  row: OpsRow,
  { values, ...input }: Update,
  abortSignal = AbortSignal.timeout(TIMEOUT_MILLISECONDS),
) =>
  dynamodb.send(
    new UpdateItemCommand({
      TableName: tables.Ops,
      Key: toOpsKey(row),
      ExpressionAttributeValues: values && toItem(values, "Ops"),
      ...input,
    }),
    { abortSignal },
  );
