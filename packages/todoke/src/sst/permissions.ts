// Turns SST's components into the permissions of statements.ts, and builds the resource policies.
import {
  buildApiStatements,
  buildConsumerStatements,
  buildProducerStatements,
  buildReaderStatements,
  buildSubscriberStatements,
  buildSweeperStatements,
  type Operated,
  type Resources,
  type Statement,
  type SubscriberResources,
  subscriberInboxActions,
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

/**
 * The ARN and KMS key of a table, queue or topic. The key is read from the provider's resource, so
 * it is found wherever the app has set it.
 */
function toTarget({ arn, nodes }: Storage): $util.Output<Target> {
  if ("table" in nodes) {
    return $output({
      arn,
      key: nodes.table.serverSideEncryption.apply((encryption) => encryption?.kmsKeyArn),
    });
  }
  return $output({ arn, key: ("queue" in nodes ? nodes.queue : nodes.topic).kmsMasterKeyId });
}

const toResources = (components: Components): $util.Output<Resources> =>
  $output({
    inbox: toTarget(components.inbox),
    ops: toTarget(components.ops),
    deadLetters: toTarget(components.deadLetters),
    queue: toTarget(components.queue),
    deadLetterQueue: toTarget(components.deadLetterQueue),
    undelivered: toTarget(components.undelivered),
    topic: toTarget(components.topic),
  });

const toOperated = (
  consumer: Consumer,
  subscribers: $util.Output<SubscriberStorage[]>,
): $util.Output<Operated> =>
  $output({
    consumer: { arn: consumer.function.arn },
    mapping: { arn: consumer.mapping.arn },
    subscribers: subscribers.apply((storages) =>
      storages.map(({ queue, inbox }) => ({ queue: toTarget(queue), inbox: toTarget(inbox) })),
    ),
  });

/**
 * The permissions in the component's link, for a function that sends events. A link's number of
 * permissions is fixed before the queue's KMS key is known. So there are always two: without a key,
 * the second repeats the first.
 */
export function buildProducerPermissions(queue: sst.aws.Queue): Permission[] {
  const statements = toTarget(queue).apply(buildProducerStatements);
  return [0, -1].map((index) => {
    const selectField = <Name extends keyof Statement>(name: Name) =>
      statements.apply((resolved) => resolved.at(index)?.[name] ?? []);
    // SST's type has no outputs in `actions`, but it resolves them as in the other fields.
    const actions = selectField("actions") as unknown as string[];
    return { actions, resources: selectField("resources"), conditions: selectField("conditions") };
  });
}

export const buildReaderPermissions = (
  queue: sst.aws.Queue,
  tables: readonly sst.aws.Dynamo[],
): Permissions =>
  $output({ queue: toTarget(queue), tables: tables.map(toTarget) }).apply((targets) =>
    buildReaderStatements(targets.queue, targets.tables),
  );

export const buildConsumerPermissions = (components: Components): Permissions =>
  toResources(components).apply(buildConsumerStatements);

export const buildSubscriberPermissions = (
  components: Pick<Components, keyof SubscriberResources>,
): Permissions =>
  $output({
    inbox: toTarget(components.inbox),
    ops: toTarget(components.ops),
    queue: toTarget(components.queue),
    undelivered: toTarget(components.undelivered),
  }).apply(buildSubscriberStatements);

export const buildSweeperPermissions = (
  components: Components,
  consumer: Consumer,
  subscribers: $util.Output<SubscriberStorage[]>,
  alertTopic: sst.aws.SnsTopic | undefined,
): Permissions =>
  $output({
    own: toResources(components),
    operated: toOperated(consumer, subscribers),
    alertTopics: alertTopic ? [toTarget(alertTopic)] : [],
  }).apply((targets) => buildSweeperStatements(targets.own, targets.operated, targets.alertTopics));

export const buildApiPermissions = (
  components: Components,
  consumer: Consumer,
  subscribers: $util.Output<SubscriberStorage[]>,
  tables: readonly sst.aws.Dynamo[],
): Permissions =>
  $output({
    own: toResources(components),
    operated: toOperated(consumer, subscribers),
    tables: tables.map(toTarget),
  }).apply((targets) => buildApiStatements(targets.own, targets.operated, targets.tables));

/**
 * A queue's policy: SNS may send from one topic. Without the condition, any AWS customer could
 * subscribe the queue to a topic.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/confused-deputy.html
 */
export function buildQueuePolicy(queue: WithArn, topic: WithArn): $util.Output<string> {
  const fromTopic = {
    principals: [{ type: "Service", identifiers: ["sns.amazonaws.com"] }],
    actions: ["sqs:SendMessage"],
    resources: [queue.arn],
    conditions: [{ test: "ArnLike", variable: "aws:SourceArn", values: [topic.arn] }],
  };
  return aws.iam.getPolicyDocumentOutput({ statements: [fromTopic] }).json;
}

export function buildSubscriberInboxPolicy(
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
