import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { expect, onTestFinished, test } from "vitest";
import { createClients } from "../../src/base/clients.ts";
import { createMovedClock } from "../../src/base/clock.ts";
import { startCloudWatch } from "../../src/engines/cloudwatch.ts";
import { startMessaging } from "../../src/engines/messaging.ts";
import { sendMessages } from "../../src/system/producer.ts";
import { testDirectory } from "../system/command.ts";

const HOUR = 3_600_000;

async function start({ fifo = false } = {}) {
  const clock = createMovedClock(join(await testDirectory(), "clock"));
  const messaging = await startMessaging({ fifo, visibilitySeconds: 0, maxReceives: 10 });
  const clients = createClients(messaging.address);
  const cloudWatch = await startCloudWatch({ messaging }, clock);
  onTestFinished(async () => {
    clients.destroy();
    await Promise.all([cloudWatch.stop(), messaging.stop()]);
  });
  const { url: QueueUrl, name } = messaging.events;
  return {
    clock,
    send: () => sendMessages(clients.sqs, QueueUrl, [{ body: "{}", group: "g" }]),
    receive: () => clients.sqs.send(new ReceiveMessageCommand({ QueueUrl })),
    oldest: () => cloudWatch.oldestMessage(name),
  };
}

test("a move of the clock makes a message older, and does not change when it was sent", async () => {
  const { clock, send, oldest } = await start();
  clock.advance(5 * HOUR);
  const before = clock.now();
  await send();
  const at = oldest()?.at;
  expect(at).toBeGreaterThanOrEqual(before);
  // The message and the move must not have the same millisecond.
  await wait(5);
  clock.advance(HOUR);
  clock.advance(HOUR);
  expect(oldest()?.at).toBe(at);
  expect(Math.floor((oldest()?.ageSeconds ?? 0) / 3_600)).toBe(2);
});

test("the next run knows what the clock showed before a move", async () => {
  const file = join(await testDirectory(), "clock");
  const earlier = Date.now() - 1;
  createMovedClock(file).advance(HOUR);
  expect(createMovedClock(file).timeOf(earlier)).toBe(earlier);
});

test.each([
  { fifo: false, hasAge: [true, true, false, false] },
  { fifo: true, hasAge: [true, true, true, true] },
])("only a standard queue leaves a message out from its third receive: %j", async (expected) => {
  const { send, receive, oldest } = await start(expected);
  await send();
  for (const hasAge of expected.hasAge) {
    expect((await receive()).Messages).toHaveLength(1);
    expect(oldest() !== undefined).toBe(hasAge);
  }
});
