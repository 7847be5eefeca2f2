import type { ConditionalCheckFailedException } from "@aws-sdk/client-dynamodb";
import { errorName } from "../base/errors.ts";

export const isFailedCondition = (error: unknown): error is ConditionalCheckFailedException =>
  errorName(error) === "ConditionalCheckFailedException";

/** For the `catch` of a conditional write. @throws any other error */
export function ignoreFailedCondition(error: unknown): undefined {
  if (!isFailedCondition(error)) throw error;
}

/** @returns false if the write's condition has failed. @throws any other error */
export const isWritten = async (write: Promise<unknown>): Promise<boolean> =>
  (await write.then(() => true, ignoreFailedCondition)) ?? false;
