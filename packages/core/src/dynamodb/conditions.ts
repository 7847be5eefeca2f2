import { ConditionalCheckFailedException } from "@aws-sdk/client-dynamodb";

/** For the `catch` of a conditional write. @throws any other error */
export function ignoreFailedCondition(error: unknown): undefined {
  if (!(error instanceof ConditionalCheckFailedException)) throw error;
}

/** @returns false if the write's condition has failed. @throws any other error */
export const isWritten = async (write: Promise<unknown>): Promise<boolean> =>
  (await write.then(() => true, ignoreFailedCondition)) ?? false;
