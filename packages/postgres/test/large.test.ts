import { processBatch } from "@todoke/core/consumer/process";
import { createQueueRecord } from "@todoke/testing/queue-record";
import { expect, onTestFinished, test } from "vitest";
import { openPg } from "./clients.ts";
import { invoice, startSqlWorld } from "./world.ts";

test("a message with 2,000 events makes progress on each delivery", async () => {
  const world = await startSqlWorld();
  onTestFinished(world.stop);
  await world.reset();
  const client = openPg(world.relay.url);
  onTestFinished(client.end);
  const deliver = world.consumer(() =>
    client.run((query) => query("update balances set yen = yen + 1 where id = 'taro'")),
  );
  const events = Array.from({ length: 2_000 }, () => ({ type: "invoice.paid", data: invoice() }));
  await client.outside("select");
  // Time passes only in Postgres. Each delivery has enough for 700 transactions, and then only its reserves.
  const timeLeft = () => (world.relay.sent.length < 2_100 ? 30_000 : 4_400);
  const progress = [];
  for (const receiveCount of [1, 2, 3]) {
    world.relay.sent.length = 0;
    const record = createQueueRecord(events, { messageId: "large", receiveCount });
    const { failedMessageIds } = await processBatch([record], timeLeft, deliver.processor);
    progress.push([await world.balance(), ...failedMessageIds]);
  }
  expect(progress).toEqual([[700, "large"], [1_400, "large"], [2_000]]);
});
