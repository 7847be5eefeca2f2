import {
  ListSubscriptionsByTopicCommand,
  PublishCommand,
  SetSubscriptionAttributesCommand,
} from "@aws-sdk/client-sns";
import {
  ChangeMessageVisibilityBatchCommand,
  ChangeMessageVisibilityCommand,
  ListQueueTagsCommand,
  type Message,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SendMessageCommand,
} from "@aws-sdk/client-sqs";
import { expect, onTestFinished, test } from "vitest";
import { createClients } from "../../src/base/clients.ts";
import { type MessagingOptions, startMessaging } from "../../src/engines/messaging.ts";
import type { Queue } from "../../src/engines/queues.ts";
import { sendMessages } from "../../src/system/producer.ts";
import { testDirectory } from "../system/command.ts";

// Behaviour of SQS and SNS that Todoke relies on, and that fauxqs.ts adds to fauxqs.

async function start(options: Partial<MessagingOptions> = {}) {
  const messaging = await startMessaging({
    fifo: false,
    visibilitySeconds: 30,
    maxReceives: 2,
    ...options,
  });
  const clients = createClients(messaging.address);
  onTestFinished(async () => {
    clients.destroy();
    await messaging.stop();
  });
  const send = ({ url }: Queue, body: string, group = "g") =>
    sendMessages(clients.sqs, url, [{ body, group }]);
  const receive = async ({ url: QueueUrl }: Queue): Promise<readonly Message[]> => {
    const command = new ReceiveMessageCommand({
      QueueUrl,
      MaxNumberOfMessages: 10,
      MessageSystemAttributeNames: ["All"],
    });
    return (await clients.sqs.send(command)).Messages ?? [];
  };
  const show = ({ url: QueueUrl }: Queue, { ReceiptHandle }: Message = {}) =>
    clients.sqs.send(
      new ChangeMessageVisibilityCommand({ QueueUrl, ReceiptHandle, VisibilityTimeout: 0 }),
    );
  return { messaging, clients, send, receive, show };
}

const bodies = (messages: readonly Message[]) => messages.map(({ Body }) => Body);

test("a message holds all of Unicode, and a subscriber gets SNS's envelope", async () => {
  const { messaging, clients, send, receive } = await start();
  await send(messaging.events, "𠮷野家 🍜");
  expect(bodies(await receive(messaging.events))).toEqual(["𠮷野家 🍜"]);
  const publish = new PublishCommand({ TopicArn: messaging.topicArn, Message: "𠮷" });
  const { MessageId } = await clients.sns.send(publish);
  const [{ Body = "" } = {}] = await receive(messaging.notifications);
  expect(JSON.parse(Body)).toMatchObject({ MessageId, Message: "𠮷" });
});

test("types follow the configuration after a restart, and a stored subscriber keeps its name", async () => {
  const directory = await testDirectory();
  const subscribers = { Mail: { types: ["𠮷.paid"] } };
  const publish = ({ clients, messaging }: Awaited<ReturnType<typeof start>>, type: string) => {
    const MessageAttributes = { event_type: { DataType: "String", StringValue: type } };
    const input = { TopicArn: messaging.topicArn, Message: type, MessageAttributes };
    return clients.sns.send(new PublishCommand(input));
  };
  const first = await start({ directory, subscribers });
  for (const type of ["%F0%A0%AE%B7.paid", "dropped"]) await publish(first, type);
  await first.messaging.stop();

  const renamed = { Mail: { shownAs: "Post" }, Added: { shownAs: "Stock" } };
  const second = await start({ directory, subscribers: renamed });
  await publish(second, "passes");
  const [mail = second.messaging.events, added] = Object.values(second.messaging.subscriberQueues);
  const received = bodies(await second.receive(mail)).map((body = "") => JSON.parse(body).Message);
  expect(received.toSorted()).toEqual(["%F0%A0%AE%B7.paid", "passes"]);
  const tagsOf = async (queue?: Queue) =>
    (await second.clients.sqs.send(new ListQueueTagsCommand({ QueueUrl: queue?.url }))).Tags;
  expect(await tagsOf(mail)).toEqual({
    "todoke:subscriber": "Mail",
    "todoke:inbox": "MailInbox",
    "todoke:timeout": "30",
  });
  expect(await tagsOf(added)).toMatchObject({ "todoke:name": "Stock" });
});

test("types with a backslash or a quote pass, but not with a filter that escapes them once", async () => {
  const types = ["App\\Events\\Paid", 'said "hi"'];
  const { messaging, clients, receive } = await start({ subscribers: { Mail: { types } } });
  const { topicArn: TopicArn, subscriberQueues } = messaging;
  const { Mail = messaging.events } = subscriberQueues;
  const passing = async () => {
    for (const Message of [...types, "App\\\\Events\\\\Paid", "AppEventsPaid"]) {
      const MessageAttributes = { event_type: { DataType: "String", StringValue: Message } };
      await clients.sns.send(new PublishCommand({ TopicArn, Message, MessageAttributes }));
    }
    return bodies(await receive(Mail))
      .map((body = "") => JSON.parse(body).Message)
      .toSorted();
  };
  expect(await passing()).toEqual(types);

  const list = await clients.sns.send(new ListSubscriptionsByTopicCommand({ TopicArn }));
  const { SubscriptionArn } = list.Subscriptions?.find((one) => one.Endpoint === Mail.arn) ?? {};
  const AttributeValue = JSON.stringify({ event_type: types });
  const change = { SubscriptionArn, AttributeName: "FilterPolicy", AttributeValue };
  await clients.sns.send(new SetSubscriptionAttributesCommand(change));
  expect(await passing()).toEqual([]);
});

test("a removed subscriber gets no more notifications", async () => {
  const directory = await testDirectory();
  const first = await start({ directory, subscribers: { Left: {}, Stays: {} } });
  const { Left, Stays } = first.messaging.subscriberQueues;
  await first.messaging.stop();
  const { messaging, clients, receive } = await start({ directory, subscribers: { Stays: {} } });
  await clients.sns.send(new PublishCommand({ TopicArn: messaging.topicArn, Message: "news" }));
  expect(await receive(Stays as Queue)).toHaveLength(1);
  expect(messaging.inspect(Left as Queue)).toEqual({ ready: 0, delayed: 0, inflight: 0 });
});

test("messages and their receive counts survive a restart", async () => {
  const directory = await testDirectory();
  const first = await start({ directory });
  // This message is still in flight at the restart.
  await first.send(first.messaging.events, "held");
  expect(await first.receive(first.messaging.events)).toHaveLength(1);
  await first.send(first.messaging.events, "read");
  const [read] = await first.receive(first.messaging.events);
  await first.show(first.messaging.events, read);
  await first.send(first.messaging.events, "unread");
  await first.messaging.stop();

  const { messaging, receive, show } = await start({ directory });
  expect(messaging.inspect(messaging.events)).toEqual({ ready: 3, delayed: 0, inflight: 0 });
  const again = await receive(messaging.events);
  const receives = again.map(({ Body, Attributes }) => [Body, Attributes?.ApproximateReceiveCount]);
  expect(Object.fromEntries(receives)).toEqual({ held: "2", read: "2", unread: "1" });

  // The limit is two receives: the next receive moves it to the dead-letter queue.
  await show(
    messaging.events,
    again.find(({ Body }) => Body === "read"),
  );
  expect(await receive(messaging.events)).toEqual([]);
  expect(await receive(messaging.deadLetters)).toMatchObject([
    { MessageId: read?.MessageId, Attributes: { DeadLetterQueueSourceArn: messaging.events.arn } },
  ]);
});

test("a subscriber's waiting notification survives every restart", async () => {
  const options = { directory: await testDirectory(), subscribers: { Mail: {} } };
  const first = await start(options);
  const TopicArn = first.messaging.topicArn;
  await first.clients.sns.send(new PublishCommand({ TopicArn, Message: "waits" }));
  await first.messaging.stop();
  // Each start tags the queue.
  await (await start(options)).messaging.stop();
  const { messaging } = await start(options);
  expect(Object.values(messaging.subscriberQueues).map(messaging.inspect)).toEqual([
    { ready: 1, delayed: 0, inflight: 0 },
  ]);
});

test("a FIFO queue returns several messages of a group in order, also on redelivery", async () => {
  const { messaging, send, receive, show } = await start({ fifo: true, maxReceives: 9 });
  const ofA = (messages: readonly Message[]) =>
    bodies(messages).filter((body) => body?.startsWith("a"));
  for (const body of ["a1", "a2", "a3"]) await send(messaging.events, body, "a");
  await send(messaging.events, "b1", "b");
  const all = await receive(messaging.events);
  expect(ofA(all)).toEqual(["a1", "a2", "a3"]);
  expect(all).toHaveLength(4);
  await send(messaging.events, "a4", "a");
  expect(await receive(messaging.events)).toEqual([]);
  for (const message of all) await show(messaging.events, message);
  expect(ofA(await receive(messaging.events))).toEqual(["a1", "a2", "a3", "a4"]);
});

test("a FIFO group stays blocked while any of its messages is hidden", async () => {
  const { messaging, clients, send, receive } = await start({ fifo: true, maxReceives: 9 });
  const { events } = messaging;
  for (const body of ["a1", "a2", "a3"]) await send(events, body, "a");
  const seconds = [20, 5, 25];
  const Entries = (await receive(events)).map(({ ReceiptHandle }, index) => ({
    Id: String(index),
    ReceiptHandle,
    VisibilityTimeout: seconds[index],
  }));
  await clients.sqs.send(
    new ChangeMessageVisibilityBatchCommand({ QueueUrl: events.url, Entries }),
  );
  const after = async (passed: number) => {
    for (const message of messaging.hiddenIn(events)) message.shorten(passed * 1_000);
    return bodies(await receive(events));
  };
  expect(await after(5)).toEqual([]);
  expect(await after(15)).toEqual([]);
  expect(await after(5)).toEqual(["a1", "a2", "a3"]);
});

test("a standard queue delivers the group of a message, and holds back none", async () => {
  const { messaging, clients, receive } = await start();
  const QueueUrl = messaging.events.url;
  const Entries = ["acme", undefined, "initech"].map((MessageGroupId, index) => ({
    Id: String(index),
    MessageBody: "same",
    MessageGroupId,
  }));
  const groups = async () =>
    (await receive(messaging.events)).map(({ Attributes }) => Attributes?.MessageGroupId);
  await clients.sqs.send(new SendMessageBatchCommand({ QueueUrl, Entries }));
  expect((await groups()).toSorted()).toEqual(["acme", "initech", undefined]);
  await clients.sqs.send(
    new SendMessageCommand({ QueueUrl, MessageBody: "x", MessageGroupId: "acme" }),
  );
  expect(await groups()).toEqual(["acme"]);
});
