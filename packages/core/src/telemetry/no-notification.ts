import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { abortBefore, type TimeLeft } from "../base/time.ts";
import type { TableNames } from "../dynamodb/tables.ts";
import { flags } from "../ops/kinds.ts";
import { findOpsItems, putOpsItem, toOpsKey } from "../ops/store.ts";
import type { OpsTable } from "../ops/table.ts";

// A flag in Ops exists once the app has recorded an event without a notification. No index
// distinguishes such events from sent ones, so the API must then read rows to count them. Other
// apps keep the fast count.

/** @returns a function that writes the flag, once in each process. It never throws. */
export function createNoNotificationFlag(table: OpsTable) {
  let isWritten = false;
  return async (timeLeft: TimeLeft): Promise<void> => {
    if (isWritten) return;
    const abortSignal = abortBefore(timeLeft, 1_000);
    isWritten = await putOpsItem(toOpsKey(flags.noNotification), table, { abortSignal }).then(
      () => true,
      () => false,
    );
  };
}

export const mayLackNotifications = async (table: OpsTable): Promise<boolean> =>
  (await findOpsItems([toOpsKey(flags.noNotification)], table)).length > 0;

/** The write that sets the flag, for the transaction that erases a pending event. */
export const flagNoNotification = (tables: TableNames<"Ops">): TransactWriteItem => ({
  Put: { TableName: tables.Ops, Item: toOpsKey(flags.noNotification) },
});
