import {
  SetSubscriptionAttributesCommand,
  SubscribeCommand,
  UnsubscribeCommand,
} from "@aws-sdk/client-sns";
import { CreateQueueCommand } from "@aws-sdk/client-sqs";
import { subscriberInbox } from "@todoke/core/dynamodb/tables";
import { kinds } from "@todoke/core/ops/kinds";
import { readNotification } from "@todoke/core/subscriber/subscriber";
import { createTables } from "@todoke/local/engines/tables";
import { onTestFinished } from "vitest";
import type { startDeadLetterWorld } from "./dead-letter-world.ts";

export type World = Awaited<ReturnType<typeof startDeadLetterWorld>>;

let queueCount = 0;

/**
 * Creates a subscriber's queue and inbox as the SST component's `subscribe` does, and subscribes
 * the queue until the current test ends.
 */
export async function subscribe(world: World, name: string, extraTags = {}, Attributes = {}) {
  const { sqs, sns, topicArn: TopicArn, fifo, dynamodb } = world.owner;
  queueCount += 1;
  const inbox = `${name}${queueCount}Inbox`;
  const QueueName = `${name}${queueCount}${fifo ? ".fifo" : ""}`;
  const tags = {
    "todoke:subscriber": name,
    "todoke:inbox": inbox,
    "todoke:ops": "Ops",
    ...extraTags,
  };
  const { QueueUrl = "" } = await sqs.send(
    new CreateQueueCommand({
      QueueName,
      tags,
      Attributes: { ...Attributes, ...(fifo && { FifoQueue: "true" }) },
    }),
  );
  const Endpoint = world.messaging.events.arn.replace(/[^:]+$/, QueueName);
  const { SubscriptionArn } = await sns.send(
    new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint }),
  );
  const unsubscribe = async () =>
    void (await sns.send(new UnsubscribeCommand({ SubscriptionArn })));
  onTestFinished(unsubscribe);
  await createTables(dynamodb, { [inbox]: subscriberInbox });
  const take = () => world.take(QueueUrl);
  return {
    inbox,
    url: QueueUrl,
    arn: Endpoint,
    filter: (types: readonly string[] | undefined) => {
      const AttributeValue = JSON.stringify({ event_type: types });
      const change = { SubscriptionArn, AttributeName: "FilterPolicy", AttributeValue };
      return sns.send(new SetSubscriptionAttributesCommand(change));
    },
    take,
    unsubscribe,
    /** Stores the subscriber's name in `Ops`, as its function does before its first batch. */
    storeName: (report = {}) =>
      world.rows.put("Ops", {
        kind: kinds.subscriberProgress.kind,
        id: Endpoint,
        names: new Set([`${inbox}/mail`]),
        names_as_of: 0,
        ...report,
      }),
    takeIds: async () => (await take()).map(({ Body = "" }) => readNotification(Body, {})?.eventId),
    handle: (key: string, columns = {}) =>
      world.rows.put(inbox, { event_id: key, done_at: world.clock() - 1, ...columns }),
  };
}
