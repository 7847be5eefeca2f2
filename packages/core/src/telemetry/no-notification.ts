import { type DynamoDBClient, PutItemCommand } from "@aws-sdk/client-dynamodb";
import { abortBefore, type TimeLeft } from "../base/time.ts";

/**
 * This row of Ops exists once the app has recorded an event without a notification. No index tells
 * those from sent events, so the API must then read rows to count them. Other apps keep the fast count.
 */
export const NO_NOTIFICATION_FLAG = { kind: { S: "flag" }, id: { S: "no notification" } };

/** @returns a function that writes the flag, once in each process. It never throws. */
export function createNoNotificationFlag(dynamodb: DynamoDBClient, opsTable: string) {
  let isWritten = false;
  return async (timeLeft: TimeLeft): Promise<void> => {
    if (isWritten) return;
    const put = new PutItemCommand({ TableName: opsTable, Item: NO_NOTIFICATION_FLAG });
    isWritten = await dynamodb.send(put, { abortSignal: abortBefore(timeLeft, 1_000) }).then(
      () => true,
      () => false,
    );
  };
}
