import { ReceiveMessageCommand, SendMessageCommand } from "@aws-sdk/client-sqs";
import { RetryAfter } from "@todoke/core";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import type { QueueRecord } from "@todoke/core/messages/message";
import { createRecorder } from "@todoke/core/recording/record";
import { withSql } from "@todoke/core/recording/sql";
import { createBatchHandler } from "@todoke/core/subscriber/batch";
import type { Handler } from "@todoke/core/subscriber/dispatch";
import { createClients } from "@todoke/local/base/clients";
import { toRecord } from "@todoke/local/lambda/event-source";
import { tables } from "@todoke/testing/domain";
import { wrapInSnsEnvelope } from "@todoke/testing/queue-record";
import { useWorld } from "@todoke/testing/use-world";
import { startWorld } from "@todoke/testing/world";
import { expect, onTestFinished, test, vi } from "vitest";

const world = useWorld(() => startWorld({ tables: { ...tables, Inbox: subscriberInbox } }));

test("a real queue hides the message for the requested time, and the retry finishes", async () => {
  // Any queue with a dead-letter queue can stand for the subscriber's. It allows five receives.
  const { messaging } = world;
  const { url: QueueUrl, arn } = messaging.events;
  const { sqs } = createClients(messaging.address);
  onTestFinished(() => sqs.destroy());
  const receive = async () => {
    const input = { QueueUrl, MessageSystemAttributeNames: ["All" as const] };
    const { Messages = [] } = await sqs.send(new ReceiveMessageCommand(input));
    return Messages.map((one) => toRecord(one, arn) as unknown as QueueRecord);
  };
  const error = new RetryAfter("120");
  const attempts: number[] = [];
  const on: Handler = async (_, { attempt, remember }) => {
    attempts.push(attempt);
    await remember(() => (attempt === 1 ? Promise.reject(error) : "sent"));
  };
  const onError = vi.fn();
  const now = Date.now();
  let passed = 0;
  const inbox = { ...world.host, tableName: "Inbox", clock: () => now + passed };
  const handle = createBatchHandler({
    ...inbox,
    name: "mail",
    recorder: withSql(createRecorder(inbox), inbox),
    opsTable: "Ops",
    // So it assumes a pause of 200 seconds. The queue's is 30.
    retryPolicy: undefined,
    on,
    onError,
    log: () => {},
  });
  const deliver = async () => handle(await receive(), { timeLeft: () => 30_000 });
  const retryRows = async () =>
    (await world.rows.all("Ops")).filter(({ kind }) => /^subscriber retry/.test(`${kind}`));
  const at = (seconds: number) => new Date(now + seconds * 1_000).toISOString();

  const MessageBody = wrapInSnsEnvelope("{}", {
    event_id: { Value: "e" },
    event_type: { Value: "paid" },
  });
  await sqs.send(new SendMessageCommand({ QueueUrl, MessageBody }));
  expect((await deliver()).failed).toHaveLength(1);
  expect(onError.mock.calls).toEqual([
    [error, { eventId: "e", eventType: "paid", willRetry: true }],
  ]);
  expect(await retryRows()).toMatchObject([
    {
      reason: "handler_failed",
      error: expect.stringMatching(
        /^RetryAfter: The app asks for a pause of 120 s \(.*retry-after.test.ts/,
      ),
      failing_since: at(0),
      next_at: at(120),
      paused_until: at(120),
      deadline: at(240),
    },
  ]);
  const [hidden] = messaging.hiddenIn(messaging.events);
  expect(hidden?.changedSeconds()).toBe(120);
  hidden?.shorten(60_000);
  expect(await receive()).toEqual([]);

  passed = 120_000;
  hidden?.shorten(60_000);
  expect((await deliver()).failed).toEqual([]);
  expect(attempts).toEqual([1, 2]);
  expect(await retryRows()).toEqual([]);
});
