// AWS's rules for names, sizes and settings that must agree. `engine.ts` holds each resource that a
// deploy creates or changes against them, and fails the deploy as AWS would.
import type { Resource } from "@todoke/testing/iam/resource";

type Inputs = Resource["inputs"];
type Planned = Pick<Resource, "type" | "name" | "inputs" | "outputs">;
type Fault = string | false | undefined;

/** Finds the inputs of another resource by its ARN or name. One outside the stage is not known. */
type Find = (type: string, reference: string | undefined) => Inputs | undefined;
type Rules = (inputs: Inputs, find: Find) => Fault[];

const FUNCTION = "aws:lambda/function:Function";
const QUEUE = "aws:sqs/queue:Queue";

const matches = (what: string, value: string | undefined, pattern: RegExp): Fault =>
  value !== undefined && !pattern.test(value) && `${what} "${value}" does not match ${pattern}`;

const between = (what: string, value: number | undefined, min: number, max: number): Fault =>
  value !== undefined &&
  !(Number.isInteger(value) && value >= min && value <= max) &&
  `${what} is ${value}, and must be from ${min} to ${max}`;

const atMost = (what: string, value: number | undefined, max: number) =>
  between(what, value, 0, max);
const bytesOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));
const isFifo = (nameOrArn = ""): boolean => nameOrArn.endsWith(".fifo");

/** https://docs.aws.amazon.com/lambda/latest/dg/configuration-envvars.html */
const RESERVED_VARIABLE =
  /^(LAMBDA_(TASK_ROOT|RUNTIME_DIR)|AWS_((DEFAULT_)?REGION|EXECUTION_ENV|ACCESS_KEY(_ID)?|SECRET_ACCESS_KEY|SESSION_TOKEN|LAMBDA_(FUNCTION_(NAME|MEMORY_SIZE|VERSION)|INITIALIZATION_TYPE|LOG_(GROUP|STREAM)_NAME|RUNTIME_API)))$/;

/**
 * https://docs.aws.amazon.com/lambda/latest/api/API_CreateFunction.html
 * https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html
 */
const lambda: Rules = (inputs) => {
  const variables = inputs.environment?.variables ?? {};
  return [
    matches("name", inputs.name, /^[\w-]{1,64}$/),
    matches("handler", inputs.handler, /^\S{1,128}$/),
    atMost("the length of description", inputs.description?.length, 256),
    between("timeout", inputs.timeout, 1, 900),
    between("memorySize", inputs.memorySize, 128, 10_240),
    between("ephemeralStorage", inputs.ephemeralStorage?.size, 512, 10_240),
    atMost("the number of layers", inputs.layers?.length, 5),
    matches("architectures", inputs.architectures?.join(), /^(arm64|x86_64)$/),
    atMost("the size of the variables", bytesOf(variables), 4_096),
    ...Object.keys(variables).flatMap((name) => [
      matches("the variable", name, /^[a-zA-Z]\w+$/),
      RESERVED_VARIABLE.test(name) && `the variable ${name} is reserved`,
    ]),
  ];
};

/** https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html */
const mapping: Rules = (inputs, find) => {
  const { eventSourceArn, batchSize, maximumBatchingWindowInSeconds: window = 0 } = inputs;
  if (!eventSourceArn?.includes(":sqs:")) return [];
  const queue = find(QUEUE, eventSourceArn);
  const { timeout } = find(FUNCTION, inputs.functionName) ?? {};
  return [
    between("batchSize", batchSize, 1, isFifo(eventSourceArn) || window === 0 ? 10 : 10_000),
    atMost("the batching window", window, isFifo(eventSourceArn) ? 0 : 300),
    between("maximumConcurrency", inputs.scalingConfig?.maximumConcurrency, 2, 1_000),
    queue &&
      timeout > (queue.visibilityTimeoutSeconds ?? 30) &&
      "the function's timeout is longer than the queue's visibility timeout",
  ];
};

/** https://docs.aws.amazon.com/lambda/latest/api/API_PutFunctionEventInvokeConfig.html */
const invokeConfig: Rules = (inputs) => [
  atMost("maximumRetryAttempts", inputs.maximumRetryAttempts, 2),
  between("maximumEventAgeInSeconds", inputs.maximumEventAgeInSeconds, 60, 21_600),
];

const fifoName = (name: string | undefined, fifo: boolean | undefined, max: number): Fault[] => [
  matches("name", name, fifo ? /^[\w-]+\.fifo$/ : /^[\w-]+$/),
  atMost("the length of name", name?.length, max),
];

/** https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_CreateQueue.html */
const queue: Rules = (inputs) => {
  const { fifoQueue = false } = inputs;
  const { deadLetterTargetArn, maxReceiveCount = 10 } = JSON.parse(inputs.redrivePolicy || "{}");
  return [
    ...fifoName(inputs.name, fifoQueue, 80),
    atMost("visibilityTimeoutSeconds", inputs.visibilityTimeoutSeconds, 43_200),
    atMost("delaySeconds", inputs.delaySeconds, 900),
    atMost("receiveWaitTimeSeconds", inputs.receiveWaitTimeSeconds, 20),
    between("messageRetentionSeconds", inputs.messageRetentionSeconds, 60, 1_209_600),
    between("maxMessageSize", inputs.maxMessageSize, 1_024, 1_048_576),
    between("maxReceiveCount", Number(maxReceiveCount), 1, 1_000),
    deadLetterTargetArn &&
      isFifo(deadLetterTargetArn) !== fifoQueue &&
      "its dead-letter queue has the other type",
    !fifoQueue && inputs.contentBasedDeduplication && "only a FIFO queue has deduplication",
    // The provider refuses `false` too.
    inputs.kmsMasterKeyId &&
      inputs.sqsManagedSseEnabled !== undefined &&
      "it has both kinds of encryption",
  ];
};

/** https://docs.aws.amazon.com/sns/latest/api/API_CreateTopic.html */
const topic: Rules = (inputs) => [
  ...fifoName(inputs.name, inputs.fifoTopic, 256),
  !inputs.fifoTopic && inputs.contentBasedDeduplication && "only a FIFO topic has deduplication",
];

/**
 * https://docs.aws.amazon.com/sns/latest/dg/fifo-message-delivery.html
 * https://docs.aws.amazon.com/sns/latest/dg/sns-dead-letter-queues.html
 * https://docs.aws.amazon.com/sns/latest/dg/subscription-filter-policy-constraints.html
 */
const subscription: Rules = ({ topic, protocol, endpoint, redrivePolicy, filterPolicy }) => {
  const { deadLetterTargetArn } = JSON.parse(redrivePolicy || "{}");
  const filters = Object.values(JSON.parse(filterPolicy || "{}"));
  const combinations = filters.reduce<number>((count, one) => count * [one].flat().length, 1);
  return [
    isFifo(topic) && protocol !== "sqs" && "a FIFO topic delivers only to queues",
    isFifo(endpoint) && !isFifo(topic) && "a standard topic cannot deliver to a FIFO queue",
    deadLetterTargetArn &&
      isFifo(deadLetterTargetArn) !== isFifo(topic) &&
      "its dead-letter queue has another type than its topic",
    atMost("the number of filter keys", filters.length, 5),
    atMost("the number of filter combinations", combinations, 150),
    atMost("the size of the filter", Buffer.byteLength(filterPolicy ?? ""), 262_144),
  ];
};

/** https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_CreateTable.html */
const table: Rules = (inputs) => {
  const {
    attributes = [],
    globalSecondaryIndexes: global = [],
    localSecondaryIndexes: local = [],
  } = inputs;
  const all: Inputs[] = [inputs, ...global, ...local];
  const keys = all.flatMap(({ hashKey, rangeKey, keySchemas = [] }) => [
    ...[hashKey, rangeKey].filter(Boolean),
    ...keySchemas.map((one: Inputs) => one.attributeName),
  ]);
  const unmatched = new Set(keys).symmetricDifference(
    new Set(attributes.map((one: Inputs) => one.name)),
  );
  return [
    ...all.map(({ name }) => matches("name", name, /^[\w.-]{3,255}$/)),
    unmatched.size > 0 && `keys and attributes differ in ${[...unmatched].join(", ")}`,
    atMost("the number of global indexes", global.length, 20),
    atMost("the number of local indexes", local.length, inputs.rangeKey ? 5 : 0),
    atMost(
      "the number of projected attributes",
      all.flatMap((one) => one.nonKeyAttributes ?? []).length,
      100,
    ),
    inputs.billingMode === "PAY_PER_REQUEST" &&
      all.some((one) => one.readCapacity || one.writeCapacity) &&
      "an on-demand table has no capacity",
  ];
};

/**
 * Without white space. `provider.ts` gives only the list of statements, whose keys are a little longer
 * than those of the real document.
 */
function policySize(policy: string | object = {}): number {
  const parsed = typeof policy === "string" ? JSON.parse(policy) : policy;
  return bytesOf(Array.isArray(parsed) ? { Version: "2012-10-17", Statement: parsed } : parsed);
}

/** https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html */
const role: Rules = ({ name, inlinePolicies = [], managedPolicyArns, assumeRolePolicy }) => {
  const policies: string[] = inlinePolicies.map(({ policy = "{}" }: Inputs) => policy);
  const statements: Inputs[] = policies.flatMap((policy) => JSON.parse(policy));
  return [
    matches("name", name, /^[\w+=,.@-]{1,64}$/),
    atMost(
      "the size of the inline policies",
      policies.reduce((sum, one) => sum + policySize(one), 0),
      10_240,
    ),
    atMost("the size of the trust policy", policySize(assumeRolePolicy), 2_048),
    atMost("the number of managed policies", managedPolicyArns?.length, 10),
    // https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_grammar.html
    statements.some((one) => one.actions?.length === 0 || one.resources?.length === 0) &&
      "a statement has no action or no resource",
  ];
};

/** https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_PutMetricAlarm.html */
const alarm: Rules = (inputs) => {
  const { evaluationPeriods, metricQueries = [], alarmActions = [], okActions = [] } = inputs;
  const queries: Inputs[] = metricQueries;
  const metrics: Inputs[] =
    queries.length > 0 ? queries.flatMap((one) => one.metric ?? []) : [inputs];
  return [
    between("the length of name", inputs.name?.length, 1, 255),
    atMost("the length of alarmDescription", inputs.alarmDescription?.length, 1_024),
    between("datapointsToAlarm", inputs.datapointsToAlarm, 1, evaluationPeriods),
    atMost("the number of actions", Math.max(alarmActions.length, okActions.length), 5),
    queries.length > 0 &&
      (inputs.metricName ?? inputs.period ?? inputs.statistic) !== undefined &&
      "it has both a metric and queries",
    queries.length > 0 &&
      queries.filter((one) => one.returnData).length !== 1 &&
      "exactly one query must return data",
    ...queries.map(({ id }) => matches("the id", id, /^[a-z]\w{0,254}$/)),
    ...metrics.flatMap(({ period, dimensions = {} }) => [
      period % 60 !== 0 && ![10, 20, 30].includes(period) && `a period cannot be ${period} seconds`,
      atMost("the evaluated time", period * evaluationPeriods, period < 3_600 ? 86_400 : 604_800),
      atMost("the number of dimensions", Object.keys(dimensions).length, 30),
      // https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_Dimension.html
      ...Object.values<string>(dimensions).map((value) =>
        matches("the dimension", value, /^[ -~]{1,1024}$/),
      ),
    ]),
  ];
};

const RETENTION_DAYS =
  /^(0|1|3|5|7|14|30|60|90|120|150|180|365|400|545|731|1096|1827|2192|2557|2922|3288|3653)$/;

/**
 * https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_CreateLogGroup.html
 * https://docs.aws.amazon.com/AmazonCloudWatchLogs/latest/APIReference/API_PutRetentionPolicy.html
 */
const logGroup: Rules = ({ name, retentionInDays = 0 }) => [
  matches("name", name, /^[\w./#-]{1,512}$/),
  matches("retentionInDays", String(retentionInDays), RETENTION_DAYS),
];

/** https://docs.aws.amazon.com/scheduler/latest/APIReference/API_CreateSchedule.html */
const schedule: Rules = ({ name, scheduleExpression, target }) => [
  matches("name", name, /^[\w.-]{1,64}$/),
  matches(
    "scheduleExpression",
    scheduleExpression,
    /^(rate\([1-9]\d* (minute|hour|day)s?\)|cron\((\S+ ){5}\S+\)|at\(.+\))$/,
  ),
  atMost("maximumRetryAttempts", target?.retryPolicy?.maximumRetryAttempts, 185),
  between("maximumEventAgeInSeconds", target?.retryPolicy?.maximumEventAgeInSeconds, 60, 86_400),
];

/** https://docs.aws.amazon.com/tag-editor/latest/userguide/best-practices-and-strats.html */
const tags: Rules = ({ tags = {} }) => [
  atMost("the number of tags", Object.keys(tags).length, 50),
  ...Object.entries<string>(tags).flatMap(([key, value]) => [
    matches("the tag", key, /^(?!aws:)[\p{L}\p{Z}\p{N}_.:/=+@-]{1,128}$/u),
    matches(`the value of the tag ${key}`, value, /^[\p{L}\p{Z}\p{N}_.:/=+@-]{0,256}$/u),
  ]),
];

const RULES: Readonly<Record<string, Rules>> = {
  [FUNCTION]: lambda,
  "aws:lambda/eventSourceMapping:EventSourceMapping": mapping,
  "aws:lambda/functionEventInvokeConfig:FunctionEventInvokeConfig": invokeConfig,
  [QUEUE]: queue,
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-policies.html
  "aws:sqs/queuePolicy:QueuePolicy": ({ policy }) => [
    atMost("the size of the policy", policySize(policy), 8_192),
  ],
  "aws:sns/topic:Topic": topic,
  "aws:sns/topicSubscription:TopicSubscription": subscription,
  "aws:dynamodb/table:Table": table,
  // https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_PutResourcePolicy.html
  "aws:dynamodb/resourcePolicy:ResourcePolicy": ({ policy }) => [
    atMost("the size of the policy", policySize(policy), 20_480),
  ],
  "aws:iam/role:Role": role,
  "aws:cloudwatch/metricAlarm:MetricAlarm": alarm,
  // https://docs.aws.amazon.com/AmazonCloudWatch/latest/APIReference/API_PutDashboard.html
  "aws:cloudwatch/dashboard:Dashboard": ({ dashboardName }) => [
    matches("dashboardName", dashboardName, /^[\w-]{1,255}$/),
  ],
  "aws:cloudwatch/logGroup:LogGroup": logGroup,
  "aws:scheduler/schedule:Schedule": schedule,
};

/**
 * @param all the resources of its stage
 * @returns one message for each rule that it breaks
 */
export function refusalsOf({ type, name, inputs }: Planned, all: readonly Planned[]): string[] {
  if (!type.startsWith("aws:")) return [];
  const find: Find = (wanted, reference = "") =>
    all.find(
      ({ type, outputs }) =>
        type === wanted && [outputs.arn, outputs.qualifiedArn, outputs.name].includes(reference),
    )?.inputs;
  const faults = [...(RULES[type]?.(inputs, find) ?? []), ...tags(inputs, find)];
  return faults.filter(Boolean).map((fault) => `AWS refuses ${name}: ${fault}`);
}
