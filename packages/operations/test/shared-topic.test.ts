import { SubscribeCommand } from "@aws-sdk/client-sns";
import { CreateQueueCommand } from "@aws-sdk/client-sqs";
import { type FailedMessage, storeFailures } from "@todoke/core/dead-letters/store";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { createTables } from "@todoke/local/engines/tables";
import { startApiWorld } from "@todoke/testing/api-world";
import { buildOrder } from "@todoke/testing/domain";
import { useWorld } from "@todoke/testing/use-world";
import { beforeAll, expect, test } from "vitest";

// The topic also has subscribers of other components, whose inboxes this API may not read.
const world = useWorld(startApiWorld);

beforeAll(async () => {
  const { sqs, sns, topicArn: TopicArn } = world.owner;
  const subscribers = {
    ours: { "todoke:subscriber": "Mail", "todoke:inbox": "MailInbox", "todoke:ops": "Ops" },
    theirs: { "todoke:subscriber": "Mail", "todoke:inbox": "Theirs", "todoke:ops": "TheirOps" },
  };
  for (const [QueueName, tags] of Object.entries(subscribers)) {
    await sqs.send(new CreateQueueCommand({ QueueName, tags }));
    const Endpoint = world.messaging.events.arn.replace(/[^:]+$/, QueueName);
    await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }));
  }
  await createTables(world.direct, { MailInbox: subscriberInbox });
  await world.process(buildOrder("O-1"));
});

async function states(): Promise<Record<string, string>> {
  const { status, body } = await world.ask("GET /events/O-1/deliveries");
  expect(status).toBe(200);
  expect(world.iam.takeRefused()).toEqual([]);
  return Object.fromEntries(
    body.items.map(({ subscriber, state }: Record<string, string>) => [subscriber, state]),
  );
}

test("the subscribers of other components are untracked, and do not share a name with ours", async () => {
  expect(await states()).toMatchObject({
    theirs: "untracked",
    Mail: "not_seen",
  });
});

test("deliveries ignore another component's event with the same id", async () => {
  await world.rows.put("MailInbox", { event_id: "mail/O-1", event_type: "refund", done_at: 1 });
  const failure: FailedMessage = {
    id: "m",
    sourceMessageId: "m",
    eventId: "O-1",
    eventType: "refund",
    subscriber: "Mail",
    kind: "undelivered",
    reason: "subscriber_failed",
    receiveCount: 1,
    at: world.clock(),
    message: { body: "{}", messageAttributes: {} },
  };
  await storeFailures([failure], () => 60_000, world.owner);
  expect((await states()).Mail).toBe("not_seen");
  const event_id = "mail/O-1#type=order.placed";
  await world.rows.put("MailInbox", { event_id, event_type: "order.placed", done_at: 2 });
  expect((await states()).Mail).toBe("handled");
});
