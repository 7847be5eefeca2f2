// For `todoke check`: the calls to the inbox that sending timers needs, in forms that change nothing.
// Each throws the error of DynamoDB.
import { BatchGetItemCommand, BatchWriteItemCommand } from "@aws-sdk/client-dynamodb";
import type { TableHandle } from "../dynamodb/handle.ts";
import type { CallOptions } from "../dynamodb/requests.ts";
import { queryIndex } from "../inbox/indexes.ts";
import { TIMER_PARTITIONS, timerKey } from "../inbox/timer.ts";
import { PROBE_EVENT_ID } from "./probe.ts";

type Inbox = TableHandle<"ProcessedEvents">;

/** No item can have this key: a timer's key has the id of its due event, which is never empty. */
const UNUSED_KEY = { event_id: { S: timerKey("", PROBE_EVENT_ID) } };

export async function probeTimerQuery(inbox: Inbox, options: CallOptions): Promise<void> {
  const range = { index: "pending", partition: TIMER_PARTITIONS[0], due: {} } as const;
  await queryIndex(inbox, range, { limit: 1 }, options);
}

export async function probeTimerRead(
  { dynamodb, tables }: Inbox,
  options: CallOptions,
): Promise<void> {
  const RequestItems = { [tables.ProcessedEvents]: { Keys: [UNUSED_KEY] } };
  await dynamodb.send(new BatchGetItemCommand({ RequestItems }), options);
}

/**
 * Deletes an item that cannot exist. BatchWriteItem takes no condition that could stop a write. An
 * invalid request would prove nothing, because DynamoDB may refuse it before it checks the role.
 */
export async function probeTimerDelete(
  { dynamodb, tables }: Inbox,
  options: CallOptions,
): Promise<void> {
  const RequestItems = { [tables.ProcessedEvents]: [{ DeleteRequest: { Key: UNUSED_KEY } }] };
  await dynamodb.send(new BatchWriteItemCommand({ RequestItems }), options);
}
