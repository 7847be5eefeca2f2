import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { remindersApp } from "@todoke/testing/app/app";
import { startWhole } from "@todoke/testing/app/whole";
import { buildReminders, type Reminder } from "@todoke/testing/reminders";
import { expect, onTestFinished, test } from "vitest";
import { parseFlags } from "../../src/commands/flags.ts";
import { runOnce } from "../../src/commands/once.ts";
import { formatSummary } from "../../src/commands/summary.ts";
import { toMessage } from "../../src/system/producer.ts";

async function start() {
  // As `--once` starts it.
  const settings = { app: remindersApp, sweepIntervalSeconds: 3, holdsSweeper: true };
  const { system, stop } = await startWhole(settings);
  onTestFinished(stop);
  const once = (id: string, ...reminders: Reminder[]) => {
    const messages = [toMessage(JSON.stringify(buildReminders(id, ...reminders)))];
    return runOnce(system, messages, parseFlags(["--once"], "npm start"), () => {});
  };
  return { system, once };
}

const PAST = Date.parse("2020-01-01T00:00:00Z");

test("it sends the due timers and those that they set, and says how many wait", async () => {
  const { system, once } = await start();
  const at = Date.now() + 86_400_000;
  const first = await once(
    "set",
    { id: "due", at: PAST, repeats: 2 },
    { id: "next-week", at: at + 6 * 86_400_000 },
    { id: "tomorrow", at },
  );
  const nextTimerAt = new Date(at).toISOString();
  expect(first).toMatchObject({
    sent: 1,
    sentByTimers: 3,
    timersWaiting: 2,
    nextTimerAt,
    recorded: 4,
    announced: 3,
    redriven: 0,
    pending: 0,
    writtenTwice: 0,
    lost: 0,
  });
  expect(formatSummary(first, "", "")).toMatch(
    new RegExp(`timers +3 sent, 2 waiting; the next is due at ${nextTimerAt}\n`),
  );

  system.clock.advance(2 * 86_400_000);
  expect(await once("nothing")).toMatchObject({ sentByTimers: 1, timersWaiting: 1, recorded: 2 });
});

test("a loop of timers does not keep it from ending, and nothing looks lost", async () => {
  const { once } = await start();
  const summary = await once("set", { id: "loop", at: PAST, repeats: 1_000_000 });
  expect(summary).toMatchObject({ timersWaiting: 1, pending: 0, lost: 0 });
  expect(summary.sentByTimers).toBeGreaterThanOrEqual(100);
  expect(summary.announced).toBe(summary.sentByTimers);
});

const repeating = { id: "loop", at: PAST, repeats: 1_000_000, everyMilliseconds: 1 };

test("it does not go on for timers that become due after the input is processed", async () => {
  const { once } = await start();
  const summary = await once("set", repeating);
  expect(summary).toMatchObject({ timersWaiting: 1, pending: 0, lost: 0 });
  // The sweeper's schedule may have sent the first.
  expect(summary.sentByTimers).toBeOneOf([1, 2]);
});

test("a repeating timer does not hide an event that makes no progress", async () => {
  const { system, once } = await start();
  const MessageBody = JSON.stringify({ type: "waits.forever", data: {} });
  const QueueUrl = system.messaging.events.url;
  await system.clients.sqs.send(new SendMessageCommand({ QueueUrl, MessageBody }));
  await expect(once("set", repeating)).rejects.toThrow("NotYet still holds back 1 event");
});

test("when it moves the clock to a delayed event, an earlier timer runs first", async () => {
  const { system, once } = await start();
  const order: unknown[] = [];
  system.onOutcome(({ event_id }) => void order.push(event_id));
  await system.clients.sqs.send(
    new SendMessageCommand({
      QueueUrl: system.messaging.events.url,
      MessageBody: JSON.stringify(buildReminders("delayed")),
      DelaySeconds: 900,
    }),
  );
  await once("set", { id: "timer", at: Date.now() + 300_000 });
  expect(order).toEqual(["set", "timer", "delayed"]);
});
