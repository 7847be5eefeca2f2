import { SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand, type Message, ReceiveMessageCommand } from "@aws-sdk/client-sqs";
import { readDeadLetterMessages } from "@todoke/api/scheduled/received";
import { expect, test } from "vitest";
import { order } from "../../core/test/domain.ts";
import { useWorld } from "../../core/test/use-world.ts";
import { startDeadLetterWorld } from "./dead-letter-world.ts";

const world = useWorld(startDeadLetterWorld);

const MINUTE = 60_000;
const visible = () => world.messaging.inspect(world.messaging.deadLetters).ready;
const put = (body: string, attributes = {}) =>
  world.put(world.messaging.deadLetters.url, body, attributes);
const supplied = (deadLetters = world.messaging.deadLetters.url) => ({
  queues: { ...world.context.queues, deadLetters, deadLettersSupplied: true },
});
const fromOldVersion = {
  reason: "row_missing",
  detail: "no row",
  letter: '{"source_message_id":"m-1","event_id":"old"}',
};

async function receive(QueueUrl: string, VisibilityTimeout: number): Promise<Message[]> {
  const command = new ReceiveMessageCommand({
    QueueUrl,
    VisibilityTimeout,
    MessageAttributeNames: ["All"],
  });
  return (await world.context.sqs.send(command)).Messages ?? [];
}

test("each message becomes one row, and stays visible for the app's alarm for 15 minutes", async () => {
  const { MessageId } = await put("{}", fromOldVersion);
  await world.refuse("new", 1);
  await put(JSON.stringify(order("moved")));
  await Promise.all([world.runImport(), world.runImport()]);
  world.time.ahead += 10 * MINUTE;
  expect(await world.runImport()).toEqual({ open: 3, undelivered: 0 });
  expect(visible()).toBe(3);
  // An unchanged queue is not received again.
  world.gateway.resetCounts();
  await world.runImport();
  expect(world.gateway.counts().ReceiveMessage).toBeUndefined();
  world.time.ahead += 6 * MINUTE;
  expect(await world.runImport()).toEqual({ open: 3, undelivered: 0 });
  expect(visible()).toBe(0);
  expect(await world.list()).toMatchObject([
    { event_id: "moved", reason: "too_many_receives" },
    { event_id: "new-0", reason: "schema_failed" },
    { event_id: "old", reason: "row_missing", detail: "no row", message_id: MessageId },
  ]);
});

test("a message is not deleted if its row cannot be stored", async () => {
  await put("{}", fromOldVersion);
  world.time.ahead += 60 * MINUTE;
  world.faults.add({ operation: "TransactWriteItems", times: 1, fault: { kind: "unavailable" } });
  expect(await world.runImport()).toMatchObject({ open: 0, error: expect.any(String) });
  expect(visible()).toBe(1);
  expect(await world.runImport()).toMatchObject({ open: 1 });
});

test("nothing is deleted while the app's own code is reading the queue", async () => {
  await world.refuse("read", 2);
  const [first] = await receive(world.messaging.deadLetters.url, 600);
  expect(first?.MessageAttributes?.reason?.StringValue).toBe("schema_failed");
  world.time.ahead += 60 * MINUTE;
  await world.runImport();
  expect(visible()).toBe(1);
});

test("a supplied queue keeps foreign messages always, and ours while they are open", async () => {
  await put("from the app");
  await put("from another component", {
    reason: "not_json",
    letter: '{"source_message_id":"x","message_id":"x"}',
  });
  await put("{}", fromOldVersion);
  await world.refuse("ours", 1);
  world.time.ahead += 60 * MINUTE;
  expect(await world.runImport(supplied())).toMatchObject({ open: 2 });
  expect(visible()).toBe(4);
  await world.job("dead_letters.discard", { kind: "dead_letter" });
  world.time.ahead += 60 * MINUTE;
  expect(await world.runImport(supplied())).toMatchObject({ open: 0 });
  expect(visible()).toBe(2);
});

test("a moved message is ours only if SQS names our event queue as its source", async () => {
  // The local SQS does not set this attribute.
  const messages = ["todoke-events", "other"].map((name) => ({
    MessageId: name,
    Body: "{}",
    Attributes: { DeadLetterQueueSourceArn: `arn:aws:sqs:ap-northeast-1:000000000000:${name}` },
  }));
  for (const changes of [{}, supplied()]) {
    const own = await readDeadLetterMessages(messages, { ...world.context, ...changes });
    expect(own).toMatchObject([{ rowId: "todoke-events" }]);
  }
});

test("a supplied queue that limits receives is never received", async () => {
  const RedrivePolicy = JSON.stringify({
    deadLetterTargetArn: world.messaging.undelivered.arn,
    maxReceiveCount: 1,
  });
  const create = new CreateQueueCommand({ QueueName: "limited", Attributes: { RedrivePolicy } });
  const { QueueUrl = "" } = await world.context.sqs.send(create);
  await world.put(QueueUrl, "from the app");
  await world.runImport(supplied(QueueUrl));
  expect(await receive(QueueUrl, 1)).toHaveLength(1);
});

test("a redrive that SQS moves back fails again on the same row", async () => {
  await world.refuse("back", 1);
  const { body: job } = await world.ask("POST /jobs", {
    body: { action: "dead_letters.redrive", letters: {}, reason: "a test" },
  });
  for (let receives = 0; receives < 6; receives++) await receive(world.messaging.events.url, 0);
  await world.runImport();
  expect(await world.list()).toMatchObject([{ reason: "too_many_receives", queued: false }]);
  expect((await world.get(`/jobs/${job.id}`)).outcomes).toMatchObject([{ outcome: "came_back" }]);
});

test("an undelivered notification names its subscriber, and is sent again only to it", async () => {
  const { sqs, sns, topicArn: TopicArn } = world.context;
  const { arn } = world.messaging.undelivered;
  // The subscriber's queue does not exist yet.
  const Attributes = { RedrivePolicy: JSON.stringify({ deadLetterTargetArn: arn }) };
  await sns.send(
    new SubscribeCommand({
      TopicArn,
      Protocol: "sqs",
      Endpoint: arn.replace(/[^:]+$/, "mail"),
      Attributes,
    }),
  );
  await world.process(order("U-1"));
  const [undelivered] = await receive(world.messaging.undelivered.url, 0);

  expect(await world.runImport()).toEqual({ open: 0, undelivered: 1 });
  expect(await world.list("kind=undelivered")).toMatchObject([
    {
      subscriber: "mail",
      event_id: "U-1",
      reason: "delivery_failed",
      detail: expect.stringContaining("NonExistentQueue"),
    },
  ]);
  const resend = async () =>
    (await world.job("undelivered.resend", { subscriber: "mail" })).outcomes;
  expect(await resend()).toEqual([{ outcome: "not_sent", detail: "no_queue", count: 1 }]);
  const { QueueUrl = "" } = await sqs.send(new CreateQueueCommand({ QueueName: "mail" }));
  world.gateway.resetCounts();
  expect(await resend()).toEqual([{ outcome: "sent", count: 1 }]);
  expect(world.gateway.counts().PublishBatch).toBeUndefined();
  expect(await receive(QueueUrl, 1)).toMatchObject([{ Body: undelivered?.Body }]);
  world.time.ahead += 60 * MINUTE;
  expect(await world.runImport()).toEqual({ open: 0, undelivered: 0 });
});

test("one run imports a long queue", async () => {
  for (let index = 0; index < 130; index++) await put(`message ${index}`);
  expect(await world.runImport()).toEqual({ open: 130, undelivered: 0 });
});
