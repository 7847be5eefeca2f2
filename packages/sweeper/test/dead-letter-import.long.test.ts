import { SubscribeCommand, UnsubscribeCommand } from "@aws-sdk/client-sns";
import { ChangeMessageVisibilityCommand, CreateQueueCommand } from "@aws-sdk/client-sqs";
import { startDeadLetterWorld } from "@todoke/testing/dead-letter-world";
import { buildOrder } from "@todoke/testing/domain";
import { putFailures, buildUndelivered as undeliveredFailure } from "@todoke/testing/fill";
import { useWorld } from "@todoke/testing/use-world";
import { expect, onTestFinished, test } from "vitest";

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

const receive = (url: string, seconds: number) => world.receive(url, seconds);

test("each message becomes one row, and stays in the queue while that row is open", async () => {
  const { MessageId } = await put("{}", fromOldVersion);
  await world.refuse("new", 1);
  await put(JSON.stringify(buildOrder("moved")));
  await Promise.all([world.runImport(), world.runImport()]);
  world.time.ahead += 13 * 24 * 60 * MINUTE;
  expect(await world.runImport()).toMatchObject({ open: 3, undelivered: 0, error: undefined });
  expect(visible()).toBe(3);
  expect(await world.list()).toMatchObject([
    { event_id: "moved", reason: "too_many_receives" },
    { event_id: "new-0", reason: "schema_failed" },
    { event_id: "old", reason: "row_missing", detail: "no row", message_id: MessageId },
  ]);
});

test("an idle sweeper reads the copies four times an hour, and not for each new dead letter", async () => {
  await world.refuse("idle", 3);
  await world.runImport();
  world.gateway.resetCounts();
  for (let minute = 0; minute < 60; minute++) {
    world.time.ahead += MINUTE;
    if (minute === 5) await world.refuse("later", 1);
    if (minute === 5) world.gateway.resetCounts();
    await world.runImport();
    expect(visible()).toBe(minute < 5 ? 3 : 4);
  }
  // One receive returns the copies, and one shows that there are no more.
  expect(world.gateway.counts().ReceiveMessage).toBe(4 * 2);
  // A message without a row is read by the next run.
  await put(JSON.stringify(buildOrder("moved")));
  expect(await world.runImport()).toMatchObject({ open: 5 });
});

test("a second burst is reported as new while older dead letters are open", async () => {
  const hasNew = async (minutes: number) => {
    world.time.ahead += minutes * MINUTE;
    return (await world.runImport()).hasNew.deadLetters;
  };
  expect(await hasNew(0)).toBe(false);
  await world.refuse("first", 2);
  expect([await hasNew(1), await hasNew(13), await hasNew(2)]).toEqual([true, true, false]);
  await world.put(world.messaging.events.url, JSON.stringify(buildOrder("moved")));
  await world.useUpReceives();
  expect([await hasNew(1), await hasNew(14), await hasNew(2)]).toEqual([true, true, false]);
});

test("a message is not deleted if its row cannot be stored", async () => {
  await put("{}", fromOldVersion);
  world.time.ahead += 60 * MINUTE;
  world.faults.add({ operation: "TransactWriteItems", times: 1, fault: { kind: "unavailable" } });
  expect(await world.runImport()).toMatchObject({
    open: 0,
    error: expect.any(String),
    hasNew: { deadLetters: true },
  });
  expect(visible()).toBe(1);
  expect(await world.runImport()).toMatchObject({ open: 1 });
});

test("a copy that the app has in flight during a discard is deleted by the sweeper", async () => {
  await world.refuse("read", 1);
  await world.runImport();
  const QueueUrl = world.messaging.deadLetters.url;
  const [{ ReceiptHandle } = {}] = await receive(QueueUrl, 600);
  await world.job("dead_letters.discard", { kind: "dead_letter" });
  await world.runImport();
  const show = { QueueUrl, ReceiptHandle, VisibilityTimeout: 0 };
  await world.owner.sqs.send(new ChangeMessageVisibilityCommand(show));
  expect(visible()).toBe(1);
  expect(await world.runImport()).toMatchObject({ open: 0, error: undefined });
  expect(visible()).toBe(0);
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
  // The job succeeds without SQS, and leaves the copies to the sweeper.
  world.faults.add({ operation: "GetQueueAttributes", times: 1, fault: { kind: "refuse" } });
  await world.job("dead_letters.discard", { kind: "dead_letter" });
  world.time.ahead += 60 * MINUTE;
  expect(await world.runImport(supplied())).toMatchObject({ open: 0 });
  expect(visible()).toBe(2);
});

test("a moved message is ours only if SQS names our event queue as its source", async () => {
  const { deadLetters, events } = world.messaging;
  const RedrivePolicy = JSON.stringify({
    deadLetterTargetArn: deadLetters.arn,
    maxReceiveCount: 1,
  });
  const create = new CreateQueueCommand({ QueueName: "other", Attributes: { RedrivePolicy } });
  const { QueueUrl = "" } = await world.owner.sqs.send(create);
  await world.put(QueueUrl, "from the app");
  for (const _ of [1, 2]) await receive(QueueUrl, 0);
  const { MessageId } = await world.put(events.url, "ours");
  await world.useUpReceives();
  for (const changes of [supplied(), {}]) {
    world.time.ahead += 60 * MINUTE;
    await world.runImport(changes);
    expect(await world.list()).toMatchObject([{ message_id: MessageId }]);
    expect(visible()).toBe(2);
  }
});

test("a supplied queue that limits receives is never received", async () => {
  const RedrivePolicy = JSON.stringify({
    deadLetterTargetArn: world.messaging.undelivered.arn,
    maxReceiveCount: 1,
  });
  const create = new CreateQueueCommand({ QueueName: "limited", Attributes: { RedrivePolicy } });
  const { QueueUrl = "" } = await world.owner.sqs.send(create);
  await world.put(QueueUrl, "from the app");
  expect(await world.runImport(supplied(QueueUrl))).toMatchObject({
    hasNew: { deadLetters: true },
  });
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

test("a copy that was edited, resent and moved back is stored with its new body", async () => {
  await world.refuse("edited", 1);
  await world.redriveWithSqs((body) => body.replace("yen", "JPY"));
  await world.useUpReceives();
  for (const _ of [1, 2]) {
    world.time.ahead += 60 * MINUTE;
    await world.runImport();
  }
  const { letters } = await world.post("/dead-letters/look", {});
  expect(letters).toMatchObject([
    { reason: "too_many_receives", body: expect.stringContaining("JPY") },
    { reason: "schema_failed", body: expect.stringContaining("yen") },
  ]);
  expect(visible()).toBe(1);
});

test("a copy that was resent twice and moved back is no new failure at each reading", async () => {
  await world.refuse("twice", 1);
  const [copy] = await world.take(world.messaging.deadLetters.url);
  const letter = copy?.MessageAttributes?.letter?.StringValue ?? "";
  const QueueUrl = world.messaging.deadLetters.url;
  const moveBack = async () => {
    await world.put(world.messaging.events.url, copy?.Body ?? "", { letter });
    await world.useUpReceives();
    await world.runImport();
  };
  await moveBack();
  // The first is hidden while the second is stored, so both stay.
  const [{ ReceiptHandle } = {}] = await receive(QueueUrl, 600);
  await moveBack();
  const show = { QueueUrl, ReceiptHandle, VisibilityTimeout: 0 };
  await world.context.sqs.send(new ChangeMessageVisibilityCommand(show));
  world.time.ahead += 60 * MINUTE;
  expect(await world.runImport()).toMatchObject({ open: 1, hasNew: { deadLetters: false } });
  expect(visible()).toBe(1);
});

test("a notification that SQS moved from a subscriber's queue is that subscriber's failure", async () => {
  const deadLetterTargetArn = world.messaging.undelivered.arn;
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn, maxReceiveCount: 1 });
  const create = new CreateQueueCommand({ QueueName: "stock", Attributes: { RedrivePolicy } });
  const { QueueUrl = "" } = await world.owner.sqs.send(create);
  await world.put(QueueUrl, "{}", { event_id: "S-1", ErrorCode: "an attribute of the app" });
  for (const _ of [1, 2]) await receive(QueueUrl, 0);
  await world.runImport();
  expect(await world.list("kind=undelivered")).toMatchObject([
    { subscriber: "stock", reason: "subscriber_failed" },
  ]);
});

test("an undelivered notification names its subscriber, and is sent again only to it", async () => {
  const { sqs, sns, topicArn: TopicArn } = world.owner;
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
  await world.process(buildOrder("U-1"));
  const [undelivered] = await receive(world.messaging.undelivered.url, 0);

  // As on AWS, nothing in the message says that SNS has failed.
  expect(undelivered?.MessageAttributes).toBeUndefined();
  expect(await world.runImport()).toMatchObject({ undelivered: 1, hasNew: { undelivered: true } });
  const waiting = () => world.messaging.inspect(world.messaging.undelivered).ready;
  world.time.ahead += 60 * MINUTE;
  expect(await world.runImport()).toMatchObject({ undelivered: 1, hasNew: { undelivered: false } });
  expect(await world.list("kind=undelivered")).toMatchObject([
    {
      subscriber: "mail",
      event_id: "U-1",
      reason: "delivery_failed",
    },
  ]);
  const resend = async () =>
    (await world.job("undelivered.resend", { subscriber: "mail" })).outcomes;
  expect(await resend()).toEqual([{ outcome: "not_sent", detail: "no_queue", count: 1 }]);
  expect(waiting()).toBe(1);
  const { QueueUrl = "" } = await sqs.send(
    new CreateQueueCommand({ QueueName: "mail", tags: { "todoke:ops": "Ops" } }),
  );
  world.gateway.resetCounts();
  expect(await resend()).toEqual([{ outcome: "sent", count: 1 }]);
  expect(world.gateway.counts().PublishBatch).toBeUndefined();
  expect(await receive(QueueUrl, 1)).toMatchObject([{ Body: undelivered?.Body }]);
  expect(waiting()).toBe(0);
});

test.each([
  {
    owner: "another component",
    queues: { theirs: { "todoke:subscriber": "Fax", "todoke:ops": "TheirOps" } },
  },
  {
    owner: "two subscriptions",
    queues: { Fax: { "todoke:ops": "Ops" }, fax: { "todoke:name": "Fax", "todoke:ops": "Ops" } },
  },
])(
  "an undelivered notification stays open if its subscriber's name belongs to $owner",
  async ({ queues }) => {
    const { sqs, sns, topicArn: TopicArn } = world.owner;
    for (const [QueueName, tags] of Object.entries(queues)) {
      await sqs.send(new CreateQueueCommand({ QueueName, tags }));
      const Endpoint = world.messaging.events.arn.replace(/[^:]+$/, QueueName);
      const { SubscriptionArn } = await sns.send(
        new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }),
      );
      onTestFinished(
        async () => void (await sns.send(new UnsubscribeCommand({ SubscriptionArn }))),
      );
    }
    await putFailures(world.direct, [{ ...undeliveredFailure("U-2"), subscriber: "Fax" }]);
    expect((await world.job("undelivered.resend", { subscriber: "Fax" })).outcomes).toEqual([
      { outcome: "not_sent", detail: "no_queue", count: 1 },
    ]);
    expect(await world.eventIds("kind=undelivered")).toEqual(["U-2"]);
  },
);

test("one run imports a long queue", async () => {
  for (let index = 0; index < 130; index++) await put(`message ${index}`);
  expect(await world.runImport()).toMatchObject({ open: 130, undelivered: 0 });
});
