// What each function may do, by action. SST's links would grant `dynamodb:*` and `sqs:*`.
// `TransactWriteItems` is authorised by the actions of its items:
// https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/transaction-apis-iam.html

type Permission = sst.aws.FunctionPermissionArgs;

interface Target {
  readonly arn: $util.Input<string>;
}

/** The tables, queues and topic of one component. */
export type Resources = Readonly<
  Record<
    "inbox" | "ops" | "deadLetters" | "queue" | "deadLetterQueue" | "undelivered" | "topic",
    Target
  >
> & { readonly ops: { readonly name: $util.Input<string> } };

interface Consumer {
  readonly function: Target;
  readonly mapping: Target;
}

const allow =
  (service: string) =>
  (actions: readonly string[], ...targets: readonly Target[]): Permission => ({
    actions: actions.map((action) => `${service}:${action}`),
    resources: targets.map(({ arn }) => arn),
  });
const dynamodb = allow("dynamodb");
const lambda = allow("lambda");
const sns = allow("sns");
const sqs = allow("sqs");

const indexesOf = ({ arn }: Target): Target => ({ arn: $interpolate`${arn}/index/*` });

export const producerPermission = (queue: Target): Permission => sqs(["SendMessage"], queue);

/** For the consumer and for subscribers. */
export const readerPermissions = (queue: Target, tables: readonly Target[]): Permission[] => [
  // Not one statement per table: a role's inline policies may have only 10,240 characters.
  ...(tables.length === 0
    ? []
    : [
        dynamodb(
          [
            "GetItem",
            "BatchGetItem",
            "Query",
            "PutItem",
            "UpdateItem",
            "DeleteItem",
            "ConditionCheckItem",
          ],
          ...tables,
        ),
        dynamodb(["Query"], ...tables.map(indexesOf)),
      ]),
  sqs(["ReceiveMessage", "DeleteMessage", "GetQueueAttributes"], queue),
];

export const consumerPermissions = (own: Resources): Permission[] => [
  dynamodb(["BatchGetItem", "PutItem", "PartiQLUpdate"], own.inbox),
  dynamodb(["BatchGetItem", "PutItem", "UpdateItem", "DeleteItem"], own.ops, own.deadLetters),
  sqs(["SendMessage"], own.deadLetterQueue),
  sns(["Publish", "GetTopicAttributes"], own.topic),
];

export const subscriberPermissions = (inbox: Target, ops: Target, events: Target): Permission[] => [
  producerPermission(events),
  dynamodb(["PutItem", "UpdateItem"], inbox),
  // A subscriber reports its failures there. It cannot change audit rows or flags.
  {
    ...dynamodb(["UpdateItem"], ops),
    conditions: [
      {
        test: "ForAllValues:StringLike",
        variable: "dynamodb:LeadingKeys",
        values: ["subscriber *"],
      },
    ],
  },
];

/** For operators' actions. The API starts a job, and the sweeper function continues it. */
function actionPermissions(own: Resources, consumer: Consumer): Permission[] {
  const { inbox, ops, deadLetters, queue, topic } = own;
  // Any queue of the account may subscribe to the topic, and the dashboard shows its backlog.
  const anyQueue = { arn: $output(queue.arn).apply((arn) => arn.replace(/[^:]+$/, "*")) };
  return [
    dynamodb(["GetItem", "BatchGetItem", "UpdateItem", "PartiQLUpdate"], inbox),
    dynamodb(
      ["GetItem", "BatchGetItem", "Query", "PutItem", "UpdateItem", "DeleteItem"],
      ops,
      deadLetters,
    ),
    dynamodb(["Query"], ...[inbox, ops, deadLetters].map(indexesOf)),
    sqs(["SendMessage"], queue),
    sqs(
      ["ReceiveMessage", "ChangeMessageVisibility", "DeleteMessage", "SendMessage"],
      own.deadLetterQueue,
      own.undelivered,
    ),
    sqs(["GetQueueAttributes", "ListQueueTags"], anyQueue),
    // Undelivered notifications are sent again to the queues of this component's subscribers,
    // which have this tag.
    {
      ...sqs(["SendMessage"], anyQueue),
      conditions: [
        { test: "StringEquals", variable: "aws:ResourceTag/todoke:ops", values: [ops.name] },
      ],
    },
    sns(["Publish", "GetTopicAttributes", "ListSubscriptionsByTopic"], topic),
    lambda(["GetFunctionConfiguration", "InvokeFunction"], consumer.function),
    lambda(["GetEventSourceMapping", "UpdateEventSourceMapping"], consumer.mapping),
  ];
}

export const sweeperPermissions = (own: Resources, consumer: Consumer): Permission[] => [
  ...actionPermissions(own, consumer),
  // It writes the receipts of inbox rows that have none.
  dynamodb(["BatchWriteItem"], own.inbox),
];

export const apiPermissions = (
  own: Resources,
  consumer: Consumer,
  tables: readonly Target[],
): Permission[] => [
  ...actionPermissions(own, consumer),
  ...tables.map((table) => dynamodb(["GetItem"], table)),
  // CloudWatch has no permission for single metrics.
  // https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazoncloudwatch.html
  { actions: ["cloudwatch:GetMetricStatistics"], resources: ["*"] },
];

/**
 * A queue's policy: SNS may send from one topic, and these roles may send. Without the condition,
 * any AWS customer could subscribe the queue to a topic.
 *
 * @see https://docs.aws.amazon.com/IAM/latest/UserGuide/confused-deputy.html
 */
export function queuePolicy(
  queue: Target,
  topic: Target,
  roles: readonly Target[] = [],
): $util.Output<string> {
  const send = { actions: ["sqs:SendMessage"], resources: [queue.arn] };
  const fromTopic = {
    principals: [{ type: "Service", identifiers: ["sns.amazonaws.com"] }],
    ...send,
    conditions: [{ test: "ArnLike", variable: "aws:SourceArn", values: [topic.arn] }],
  };
  const fromRoles = roles.map((role) => ({ ...principal(role), ...send }));
  return aws.iam.getPolicyDocumentOutput({ statements: [fromTopic, ...fromRoles] }).json;
}

/**
 * The policy of a subscriber's inbox. The sweeper removes the TTL that version 0.1.0 set on its
 * rows, and the API shows whether the subscriber has handled an event.
 */
export function subscriberInboxPolicy(
  inbox: Target,
  sweeperRole: Target,
  apiRole: Target | undefined,
): $util.Output<string> {
  const grant = (
    role: Target,
    action: string,
  ): aws.types.input.iam.GetPolicyDocumentStatementArgs => ({
    ...principal(role),
    actions: ["dynamodb:Scan", `dynamodb:${action}`],
    resources: [inbox.arn],
  });
  const statements = [
    grant(sweeperRole, "UpdateItem"),
    ...(apiRole ? [grant(apiRole, "BatchGetItem")] : []),
  ];
  return aws.iam.getPolicyDocumentOutput({ statements }).json;
}

const principal = (role: Target): aws.types.input.iam.GetPolicyDocumentStatementArgs => ({
  principals: [{ type: "AWS", identifiers: [role.arn] }],
});
