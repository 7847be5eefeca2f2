// Does on the local engines what AWS's provider would do in a deploy.
import {
  CreateTableCommand,
  DeleteItemCommand,
  DeleteTableCommand,
  ListTablesCommand,
  PutItemCommand,
  UpdateTimeToLiveCommand,
} from "@aws-sdk/client-dynamodb";
import {
  CreateTopicCommand,
  DeleteTopicCommand,
  ListSubscriptionsByTopicCommand,
  SetSubscriptionAttributesCommand,
  SubscribeCommand,
  UnsubscribeCommand,
} from "@aws-sdk/client-sns";
import {
  CreateQueueCommand,
  DeleteQueueCommand,
  ListQueuesCommand,
  SetQueueAttributesCommand,
  TagQueueCommand,
} from "@aws-sdk/client-sqs";
import type { Clients } from "@todoke/local/base/clients";
import { toDocument } from "@todoke/testing/iam/iam";
import type { Resource } from "@todoke/testing/iam/resource";
import type { Deployment } from "./deploy.ts";

type Inputs = Resource["inputs"];

/** @param type of AWS's provider, e.g. `sqs/queue:Queue` */
export const ofType = (resources: readonly Resource[], type: string): readonly Resource[] =>
  resources.filter((resource) => resource.type === `aws:${type}`);

/**
 * Creates, updates and deletes tables, queues, topics and subscriptions. What stays keeps its data.
 *
 * @param before the resources of the previous deployment
 */
export async function provision(
  clients: Clients,
  { resources, removed }: Deployment,
  before: readonly Resource[],
): Promise<void> {
  const { dynamodb, sns } = clients;
  for (const { inputs } of ofType(before, "dynamodb/tableItem:TableItem")) {
    const item = JSON.parse(inputs.item);
    const keys = [inputs.hashKey, inputs.rangeKey].filter(Boolean);
    const Key = Object.fromEntries(keys.map((key) => [key, item[key]]));
    await dynamodb.send(new DeleteItemCommand({ TableName: inputs.tableName, Key }));
  }
  await remove(
    clients,
    removed.filter(({ retain }) => !retain),
  );

  const { TableNames = [] } = await dynamodb.send(new ListTablesCommand());
  for (const { inputs } of ofType(resources, "dynamodb/table:Table")) {
    if (TableNames.includes(inputs.name)) continue;
    await dynamodb.send(creationOf(inputs));
    if (!inputs.ttl?.enabled) continue;
    const TimeToLiveSpecification = { AttributeName: inputs.ttl.attributeName, Enabled: true };
    await dynamodb.send(
      new UpdateTimeToLiveCommand({ TableName: inputs.name, TimeToLiveSpecification }),
    );
  }
  for (const { inputs } of ofType(resources, "dynamodb/tableItem:TableItem")) {
    await dynamodb.send(
      new PutItemCommand({ TableName: inputs.tableName, Item: JSON.parse(inputs.item) }),
    );
  }
  await provisionQueues(clients, ofType(resources, "sqs/queue:Queue"));
  for (const { inputs } of ofType(resources, "sqs/queuePolicy:QueuePolicy")) {
    const Attributes = { Policy: JSON.stringify(toDocument(inputs.policy)) };
    await clients.sqs.send(
      new SetQueueAttributesCommand({ QueueUrl: inputs.queueUrl, Attributes }),
    );
  }
  // CreateTopic and Subscribe are idempotent.
  for (const { inputs } of ofType(resources, "sns/topic:Topic")) {
    const Attributes = inputs.fifoTopic ? { FifoTopic: "true" } : {};
    await sns.send(new CreateTopicCommand({ Name: inputs.name, Attributes }));
  }
  for (const { inputs } of ofType(resources, "sns/topicSubscription:TopicSubscription")) {
    // An address stays unconfirmed, and gets nothing.
    if (!["sqs", "email"].includes(inputs.protocol)) continue;
    const { topic: TopicArn, protocol: Protocol, endpoint: Endpoint } = inputs;
    const attributes = asTexts({
      RedrivePolicy: inputs.redrivePolicy,
      RawMessageDelivery: inputs.rawMessageDelivery,
      FilterPolicy: inputs.filterPolicy ?? "{}",
    });
    // Subscribe fails for an existing subscription that has other attributes.
    const { Subscriptions = [] } = await sns.send(
      new ListSubscriptionsByTopicCommand({ TopicArn }),
    );
    const { SubscriptionArn } =
      Subscriptions.find((one) => one.Endpoint === Endpoint) ??
      (await sns.send(new SubscribeCommand({ TopicArn, Protocol, Endpoint })));
    if (Protocol === "email") continue;
    for (const [AttributeName, AttributeValue] of Object.entries(attributes)) {
      const change = { SubscriptionArn, AttributeName, AttributeValue };
      await sns.send(new SetSubscriptionAttributesCommand(change));
    }
  }
}

async function remove({ dynamodb, sqs, sns }: Clients, gone: readonly Resource[]): Promise<void> {
  for (const { inputs } of ofType(gone, "sns/topicSubscription:TopicSubscription")) {
    const list = new ListSubscriptionsByTopicCommand({ TopicArn: inputs.topic });
    for (const { Endpoint, SubscriptionArn } of (await sns.send(list)).Subscriptions ?? []) {
      if (Endpoint === inputs.endpoint) await sns.send(new UnsubscribeCommand({ SubscriptionArn }));
    }
  }
  for (const { outputs } of ofType(gone, "sns/topic:Topic")) {
    await sns.send(new DeleteTopicCommand({ TopicArn: String(outputs.arn) }));
  }
  for (const { outputs } of ofType(gone, "sqs/queue:Queue")) {
    await sqs.send(new DeleteQueueCommand({ QueueUrl: String(outputs.url) }));
  }
  for (const { inputs } of ofType(gone, "dynamodb/table:Table")) {
    await dynamodb.send(new DeleteTableCommand({ TableName: inputs.name }));
  }
}

async function provisionQueues({ sqs }: Clients, queues: readonly Resource[]): Promise<void> {
  const { QueueUrls = [] } = await sqs.send(new ListQueuesCommand());
  for (const { inputs } of queues) {
    if (QueueUrls.some((url) => url.endsWith(`/${inputs.name}`))) continue;
    const Attributes = inputs.fifoQueue ? { FifoQueue: "true" } : {};
    await sqs.send(new CreateQueueCommand({ QueueName: inputs.name, Attributes }));
  }
  // Now each dead-letter queue exists.
  for (const { inputs, outputs } of queues) {
    const QueueUrl = String(outputs.url);
    // The provider's defaults. Its message size is smaller than that of SQS.
    // https://github.com/hashicorp/terraform-provider-aws/blob/main/internal/service/sqs/queue.go
    const Attributes = asTexts({
      MaximumMessageSize: inputs.maxMessageSize ?? 262_144,
      MessageRetentionPeriod: inputs.messageRetentionSeconds ?? 345_600,
      VisibilityTimeout: inputs.visibilityTimeoutSeconds ?? 30,
      DelaySeconds: inputs.delaySeconds ?? 0,
      RedrivePolicy: inputs.redrivePolicy,
      ContentBasedDeduplication: inputs.fifoQueue ? inputs.contentBasedDeduplication : undefined,
    });
    await sqs.send(new SetQueueAttributesCommand({ QueueUrl, Attributes }));
    if (inputs.tags) await sqs.send(new TagQueueCommand({ QueueUrl, Tags: inputs.tags }));
  }
}

const asTexts = (attributes: object): Record<string, string> =>
  Object.fromEntries(
    Object.entries(attributes).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    ),
  );

/** The table that AWS's provider would create from these inputs. */
export function creationOf(inputs: Inputs): CreateTableCommand {
  const keySchema = ({ hashKey, rangeKey }: { hashKey: string; rangeKey?: string }) => [
    { AttributeName: hashKey, KeyType: "HASH" as const },
    ...(rangeKey ? [{ AttributeName: rangeKey, KeyType: "RANGE" as const }] : []),
  ];
  const indexes = inputs.globalSecondaryIndexes.map((index: Inputs) => ({
    IndexName: index.name,
    KeySchema: keySchema({ hashKey: index.hashKey, rangeKey: index.rangeKey }),
    Projection: { ProjectionType: index.projectionType, NonKeyAttributes: index.nonKeyAttributes },
  }));
  return new CreateTableCommand({
    TableName: inputs.name,
    BillingMode: inputs.billingMode,
    AttributeDefinitions: inputs.attributes.map(({ name, type }: Inputs) => ({
      AttributeName: name,
      AttributeType: type,
    })),
    KeySchema: keySchema({ hashKey: inputs.hashKey, rangeKey: inputs.rangeKey }),
    ...(indexes.length > 0 && { GlobalSecondaryIndexes: indexes }),
  });
}
