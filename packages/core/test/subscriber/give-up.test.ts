import { moveToUndelivered } from "@todoke/core/subscriber/give-up";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, test } from "vitest";

const world = useWorld(() => startWorld({ fifo: true }));

test("on FIFO, each message of a group that is given up gets one copy", async () => {
  // Any queue with a dead-letter queue can stand for the subscriber's.
  const { events } = world.messaging;
  const { sqs } = world.host;
  for (const messageId of ["first", "first", "second"]) {
    const record = createQueueRecord(messageId, { messageId, groupId: "customer" });
    const inQueue = { ...record, eventSourceARN: events.arn };
    expect(await moveToUndelivered(inQueue, "GiveUp", () => 10_000, sqs)).toBeUndefined();
  }
  expect((await world.deadLetters()).map(({ body }) => body)).toEqual(["first", "second"]);
});
