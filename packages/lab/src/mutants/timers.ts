import { PutItemCommand, type TransactWriteItem } from "@aws-sdk/client-dynamodb";
import { SendMessageBatchCommand } from "@aws-sdk/client-sqs";
import { isTimerKey } from "@todoke/core/inbox/timer";
import { intercept, mapEvents, mapItems, onTransaction } from "../decorators.ts";
import { type Bug, defineBug } from "./bug.ts";

const GUARANTEE = "timers";

const isTimer = ({ Put }: TransactWriteItem): boolean => isTimerKey(Put?.Item?.event_id?.S ?? "");

const changeTimers = (column: string, S: string) =>
  mapItems((item) =>
    item.Put && isTimer(item)
      ? { Put: { ...item.Put, Item: { ...item.Put.Item, [column]: { S } } } }
      : item,
  );

/** Planted bugs in timers. */
export const timerBugs: readonly Bug[] = [
  defineBug(
    "drops the timers beside a Postgres transaction",
    GUARANTEE,
    "timer with Postgres",
    mapEvents((event) =>
      event.sql ? { ...event, writes: event.writes.filter(({ item }) => !isTimer(item)) } : event,
    ),
  ),
  defineBug(
    "writes a timer before its event's transaction",
    GUARANTEE,
    "timer",
    onTransaction(async (input, send, { dynamodb }) => {
      for (const { Put } of input.TransactItems?.filter(isTimer) ?? [])
        await dynamodb.send(new PutItemCommand({ TableName: Put?.TableName, Item: Put?.Item }));
      return send(input);
    }),
  ),
  defineBug(
    "stores a time that sorts before all others",
    GUARANTEE,
    "timer",
    changeTimers("due_at", "+052000-01-01T00:00:00.000Z"),
  ),
  defineBug(
    "stores a timer in a partition that is not read",
    GUARANTEE,
    "timer",
    changeTimers("pending_shard", "timer-4"),
  ),
  defineBug(
    "deletes a timer that SQS has refused",
    GUARANTEE,
    "timer",
    intercept(
      "sqs",
      SendMessageBatchCommand,
    )(async (input, send) => {
      await send(input);
      return { Successful: input.Entries };
    }),
  ),
];
