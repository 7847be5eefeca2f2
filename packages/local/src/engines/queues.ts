// The queues, the topic and the subscriptions of each component.
import {
  CreateTopicCommand,
  ListSubscriptionsByTopicCommand,
  SetSubscriptionAttributesCommand,
  type SNSClient,
  SubscribeCommand,
  UnsubscribeCommand,
} from "@aws-sdk/client-sns";
import {
  CreateQueueCommand,
  GetQueueAttributesCommand,
  GetQueueUrlCommand,
  QueueDoesNotExist,
  SetQueueAttributesCommand,
  type SQSClient,
  TagQueueCommand,
  UntagQueueCommand,
} from "@aws-sdk/client-sqs";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { type DeliveryOptions, toDeliverySettings } from "@todoke/core/subscriber/delivery";
import { buildFilterPolicy, computeTypesTag } from "@todoke/core/subscriber/filter";
import {
  INBOX_TAG,
  NAME_TAG,
  OPS_TAG,
  SUBSCRIBER_TAG,
  TIMEOUT_TAG,
  TYPES_TAG,
} from "@todoke/operations/base/subscriptions";
import type { AppFunction } from "../base/app.ts";
import type { Clients } from "../base/clients.ts";
import { buildMessagingNames, PLAIN_PREFIX, toSubscriberQueueName } from "../base/names.ts";

export interface QueueOptions {
  /** FIFO variants of all queues and the topic: a FIFO topic can only feed a FIFO queue. */
  readonly fifo: boolean;
  readonly visibilitySeconds: number;
  /** Receives before SQS moves a message to the dead-letter queue. */
  readonly maxReceives: number;
  /** By name. Each gets a queue of its own. @default none */
  readonly subscribers?: Readonly<Record<string, SubscriberOptions>> | undefined;
  /** Begins the names of the queues and the topic. @default PLAIN_PREFIX */
  readonly prefix?: string | undefined;
  /** Only for components that run on one topic. */
  readonly sharedTopic?: SharedTopic | undefined;
}

interface SharedTopic {
  /** Begins the topic's name. */
  readonly prefix: string;
  /**
   * The name of this component's `Ops` table. A dashboard uses it to tell its own subscribers from
   * those of other components.
   */
  readonly ops: string;
}

interface SubscriberOptions extends DeliveryOptions, Pick<AppFunction, "shownAs"> {}

export interface Queue {
  readonly name: string;
  readonly url: string;
  readonly arn: string;
}

/** The queues and the topic of one component. */
export interface Messaging {
  readonly events: Queue;
  readonly deadLetters: Queue;
  /** Receives every notification in SNS's envelope, so that they can be counted. */
  readonly notifications: Queue;
  /** The subscribers' queues, by name. */
  readonly subscriberQueues: Readonly<Record<string, Queue>>;
  /** Receives the notifications that a subscriber did not get. */
  readonly undelivered: Queue;
  readonly topicArn: string;
}

/** Long, so that a notification is not delivered again while a test or a user reads it. */
const NOTIFICATION_VISIBILITY_SECONDS = 15 * 60;

/** Creates the queues, the topics and the subscriptions, or updates existing ones. Messages are kept. */
export async function createQueues(
  clients: Clients,
  [first, ...others]: readonly [QueueOptions, ...QueueOptions[]],
): Promise<readonly [Messaging, ...Messaging[]]> {
  const components: [Messaging, ...Messaging[]] = [await createForComponent(clients, first)];
  for (const options of others) components.push(await createForComponent(clients, options));
  for (const [topicArn, onTopic] of Map.groupBy(components, (component) => component.topicArn)) {
    const wanted = onTopic
      .flatMap((component) => [
        component.notifications,
        ...Object.values(component.subscriberQueues),
      ])
      .map(({ arn }) => arn);
    // Unsubscribe the subscribers that do not run now, so that their queues do not fill up.
    for (const { Endpoint = "", SubscriptionArn } of await listSubscriptions(
      clients.sns,
      topicArn,
    )) {
      if (!wanted.includes(Endpoint))
        await clients.sns.send(new UnsubscribeCommand({ SubscriptionArn }));
    }
  }
  return components;
}

async function listSubscriptions(sns: SNSClient, TopicArn: string) {
  const { Subscriptions = [] } = await sns.send(new ListSubscriptionsByTopicCommand({ TopicArn }));
  return Subscriptions;
}

/** Subscriptions do not use raw delivery, because only the envelope has SNS's message id. */
async function createForComponent(
  { sqs, sns }: Clients,
  options: QueueOptions,
): Promise<Messaging> {
  const { fifo, visibilitySeconds, maxReceives, subscribers = {} } = options;
  const { prefix = PLAIN_PREFIX, sharedTopic } = options;
  const names = buildMessagingNames(prefix, fifo);
  const topicNames = buildMessagingNames(sharedTopic?.prefix ?? prefix, fifo);
  const buildRetryAttributes = ({ arn }: Queue, seconds: number, maxReceiveCount: number) => ({
    VisibilityTimeout: String(seconds),
    RedrivePolicy: JSON.stringify({ deadLetterTargetArn: arn, maxReceiveCount }),
  });
  // CreateTopic is idempotent.
  const Attributes = { FifoTopic: "true", ContentBasedDeduplication: "false" };
  const topic = { Name: topicNames.topic, ...(fifo ? { Attributes } : {}) };
  const { TopicArn = "" } = await sns.send(new CreateTopicCommand(topic));
  const retention = { MessageRetentionPeriod: String(daysToSeconds(limits.queueRetentionDays)) };
  // As in a deploy. The engine does not enforce the policy, but `todoke check` reads it.
  const topicTargetAttributes = { ...retention, Policy: buildTopicPolicy(TopicArn) };
  const deadLetters = await ensureQueue(sqs, names.deadLetters, {
    MessageRetentionPeriod: String(daysToSeconds(limits.deadLetterRetentionDays)),
  });
  const events = await ensureQueue(sqs, names.events, {
    ...buildRetryAttributes(deadLetters, visibilitySeconds, maxReceives),
    ...retention,
  });
  const notifications = await ensureQueue(sqs, topicNames.notifications, {
    VisibilityTimeout: String(NOTIFICATION_VISIBILITY_SECONDS),
  });
  const undelivered = await ensureQueue(sqs, names.undelivered, topicTargetAttributes);
  const subscriptions = await listSubscriptions(sns, TopicArn);
  const subscribe = async ({ arn: Endpoint }: Queue, attributes: Record<string, string> = {}) => {
    // Subscribe fails for an existing subscription that has other attributes.
    const { SubscriptionArn } =
      subscriptions.find((subscription) => subscription.Endpoint === Endpoint) ??
      (await sns.send(new SubscribeCommand({ TopicArn, Protocol: "sqs", Endpoint })));
    for (const [AttributeName, AttributeValue] of Object.entries(attributes)) {
      const change = { SubscriptionArn, AttributeName, AttributeValue };
      await sns.send(new SetSubscriptionAttributesCommand(change));
    }
  };
  await subscribe(notifications);
  const subscriberQueues: Record<string, Queue> = {};
  for (const [name, subscriber] of Object.entries(subscribers)) {
    const { types, shownAs } = subscriber;
    const delivery = toDeliverySettings(subscriber);
    const retries = buildRetryAttributes(
      undelivered,
      delivery.visibilitySeconds,
      delivery.maxAttempts,
    );
    const queueName = toSubscriberQueueName(name, fifo);
    const isNew = (await fetchQueueUrl(sqs, queueName)) === undefined;
    const queue = await ensureQueue(sqs, queueName, { ...retries, ...topicTargetAttributes });
    const QueueUrl = queue.url;
    const Tags = {
      [SUBSCRIBER_TAG]: name,
      [INBOX_TAG]: `${name}Inbox`,
      [TIMEOUT_TAG]: String(delivery.timeoutSeconds),
      ...(types && { [TYPES_TAG]: computeTypesTag(types) }),
      ...(sharedTopic && { [OPS_TAG]: sharedTopic.ops }),
      // Only a new queue gets this tag. So in an existing state folder, the subscriber keeps the
      // name that the API has shown so far.
      ...(isNew && shownAs && { [NAME_TAG]: shownAs }),
    };
    await sqs.send(new TagQueueCommand({ QueueUrl, Tags }));
    const TagKeys = [TYPES_TAG, OPS_TAG].filter((key) => !(key in Tags));
    if (TagKeys.length > 0) await sqs.send(new UntagQueueCommand({ QueueUrl, TagKeys }));
    await subscribe(queue, {
      RedrivePolicy: JSON.stringify({ deadLetterTargetArn: undelivered.arn }),
      FilterPolicy: types ? buildFilterPolicy(types) : "{}",
    });
    subscriberQueues[name] = queue;
  }
  return { events, deadLetters, notifications, subscriberQueues, undelivered, topicArn: TopicArn };
}

const buildTopicPolicy = (topicArn: string): string =>
  JSON.stringify({
    Statement: {
      Effect: "Allow",
      Principal: { Service: "sns.amazonaws.com" },
      Action: "sqs:SendMessage",
      Resource: "*",
      Condition: { ArnLike: { "aws:SourceArn": topicArn } },
    },
  });

/** Creates or updates a queue. CreateQueue refuses other attributes for an existing queue. */
async function ensureQueue(
  sqs: SQSClient,
  name: string,
  Attributes: Record<string, string>,
): Promise<Queue> {
  const existing = await fetchQueueUrl(sqs, name);
  if (existing === undefined) {
    // No content-based deduplication: the producer's ids decide, and they are always given.
    const fifo = name.endsWith(".fifo") ? { FifoQueue: "true" } : {};
    const create = { QueueName: name, Attributes: { ...Attributes, ...fifo } };
    await sqs.send(new CreateQueueCommand(create));
  } else {
    await sqs.send(new SetQueueAttributesCommand({ QueueUrl: existing, Attributes }));
  }
  const url = existing ?? (await fetchQueueUrl(sqs, name)) ?? "";
  const request = new GetQueueAttributesCommand({ QueueUrl: url, AttributeNames: ["QueueArn"] });
  return { name, url, arn: (await sqs.send(request)).Attributes?.QueueArn ?? "" };
}

async function fetchQueueUrl(sqs: SQSClient, name: string): Promise<string | undefined> {
  try {
    return (await sqs.send(new GetQueueUrlCommand({ QueueName: name }))).QueueUrl;
  } catch (error) {
    if (error instanceof QueueDoesNotExist) return undefined;
    throw error;
  }
}
