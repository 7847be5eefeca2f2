// Turns SST's components into the permissions of statements.ts, and builds the resource policies.
import {
  apiStatements,
  consumerStatements,
  type Operated,
  producerStatements,
  type Resources,
  readerStatements,
  type Statement,
  type SubscriberResources,
  subscriberInboxActions,
  subscriberStatements,
  sweeperStatements,
  type Target,
} from "./statements.ts";

type Permission = sst.aws.FunctionPermissionArgs;
type Permissions = $util.Output<Permission[]>;
type Storage = sst.aws.Dynamo | sst.aws.Queue | sst.aws.SnsTopic;
type Components = Readonly<Record<keyof Resources, Storage>>;

interface WithArn {
  readonly arn: $util.Input<string>;
}

interface Consumer {
  readonly function: WithArn;
  readonly mapping: WithArn;
}

export interface SubscriberStorage {
  readonly queue: sst.aws.Queue;
  readonly inbox: sst.aws.Dynamo;
}

/** Reads the key from the resource, so it is found wherever the app has set it. */
function targetOf({ arn, nodes }: Storage): $util.Output<Target> {
  if ("table" in nodes) {
    return $output({ arn, key: nodes.table.serverSideEncryption.apply((it) => it?.kmsKeyArn) });
  }
  return $output({ arn, key: ("queue" in nodes ? nodes.queue : nodes.topic).kmsMasterKeyId });
}

const resourcesOf = (own: Components): $util.Output<Resources> =>
  $output({
    inbox: targetOf(own.inbox),
    ops: targetOf(own.ops),
    deadLetters: targetOf(own.deadLetters),
    queue: targetOf(own.queue),
    deadLetterQueue: targetOf(own.deadLetterQueue),
    undelivered: targetOf(own.undelivered),
    topic: targetOf(own.topic),
  });

const operatedOf = (
  consumer: Consumer,
  subscribers: $util.Output<SubscriberStorage[]>,
): $util.Output<Operated> =>
  $output({
    consumer: { arn: consumer.function.arn },
    mapping: { arn: consumer.mapping.arn },
    subscribers: subscribers.apply((all) =>
      all.map(({ queue, inbox }) => ({ queue: targetOf(queue), inbox: targetOf(inbox) })),
    ),
  });

/**
 * For a link. Its list of permissions is fixed before the queue's key is known. Without a key, the
 * second permission repeats the first.
 */
export function producerPermissions(queue: sst.aws.Queue): Permission[] {
  const statements = targetOf(queue).apply(producerStatements);
  return [0, -1].map((index) => {
    const field = <Name extends keyof Statement>(name: Name) =>
      statements.apply((all) => all.at(index)?.[name] ?? []);
    // SST's type has no outputs in `actions`, but it resolves them as in the other fields.
    const actions = field("actions") as unknown as string[];
    return { actions, resources: field("resources"), conditions: field("conditions") };
  });
}

export const readerPermissions = (
  queue: sst.aws.Queue,
  tables: readonly sst.aws.Dynamo[],
): Permissions =>
  $output({ queue: targetOf(queue), tables: tables.map(targetOf) }).apply((all) =>
    readerStatements(all.queue, all.tables),
  );

export const consumerPermissions = (own: Components): Permissions =>
  resourcesOf(own).apply(consumerStatements);

export const subscriberPermissions = (
  used: Pick<Components, keyof SubscriberResources>,
): Permissions =>
  $output({
    inbox: targetOf(used.inbox),
    ops: targetOf(used.ops),
    queue: targetOf(used.queue),
    undelivered: targetOf(used.undelivered),
  }).apply(subscriberStatements);

export const sweeperPermissions = (
  own: Components,
  consumer: Consumer,
  subscribers: $util.Output<SubscriberStorage[]>,
  alertTopic: sst.aws.SnsTopic | undefined,
): Permissions =>
  $output({
    own: resourcesOf(own),
    operated: operatedOf(consumer, subscribers),
    alertTopics: alertTopic ? [targetOf(alertTopic)] : [],
  }).apply((all) => sweeperStatements(all.own, all.operated, all.alertTopics));

export const apiPermissions = (
  own: Components,
  consumer: Consumer,
  subscribers: $util.Output<SubscriberStorage[]>,
  tables: readonly sst.aws.Dynamo[],
): Permissions =>
  $output({
    own: resourcesOf(own),
    operated: operatedOf(consumer, subscribers),
    tables: tables.map(targetOf),
  }).apply((all) => apiStatements(all.own, all.operated, all.tables));

/**
 * A queue's policy: SNS may send from one topic. Without the condition, any AWS customer could
 * subscribe the queue to a topic.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/confused-deputy.html
 */
export function queuePolicy(queue: WithArn, topic: WithArn): $util.Output<string> {
  const fromTopic = {
    principals: [{ type: "Service", identifiers: ["sns.amazonaws.com"] }],
    actions: ["sqs:SendMessage"],
    resources: [queue.arn],
    conditions: [{ test: "ArnLike", variable: "aws:SourceArn", values: [topic.arn] }],
  };
  return aws.iam.getPolicyDocumentOutput({ statements: [fromTopic] }).json;
}

export function subscriberInboxPolicy(
  inbox: WithArn,
  sweeperRole: WithArn,
  apiRole: WithArn | undefined,
): $util.Output<string> {
  const grant = (role: WithArn, actions: string[]) => ({
    principals: [{ type: "AWS", identifiers: [role.arn] }],
    actions,
    resources: [inbox.arn],
  });
  const statements = [
    grant(sweeperRole, subscriberInboxActions.sweeper),
    ...(apiRole ? [grant(apiRole, subscriberInboxActions.api)] : []),
  ];
  return aws.iam.getPolicyDocumentOutput({ statements }).json;
}
