import { expect, test } from "vitest";
import { refusalsOf } from "./sst/rules.ts";

const LAMBDA = "lambda/function:Function";
const MAPPING = "lambda/eventSourceMapping:EventSourceMapping";
const QUEUE = "sqs/queue:Queue";
const SUBSCRIPTION = "sns/topicSubscription:TopicSubscription";
const ALARM = "cloudwatch/metricAlarm:MetricAlarm";

const planned = (type: string, inputs: object, outputs = {}) => ({
  type: `aws:${type}`,
  name: "A",
  inputs,
  outputs,
});
const eventSourceArn = "arn:aws:sqs:::events";
const stage = [
  planned(QUEUE, { visibilityTimeoutSeconds: 200 }, { arn: eventSourceArn }),
  planned(LAMBDA, { timeout: 200 }, { name: "fits" }),
  planned(LAMBDA, { timeout: 201 }, { qualifiedArn: "slow:1" }),
];
const variable = (name: string, length = 1) => ({
  environment: { variables: { [name]: "a".repeat(length) } },
});
const redrive = (deadLetterTargetArn: string) => ({
  redrivePolicy: JSON.stringify({ deadLetterTargetArn }),
});
const filter = (count: number) => ({
  filterPolicy: JSON.stringify({ type: Array(count).fill("a") }),
});
const policy = (length: number) => ({
  policy: JSON.stringify([{ resources: ["a".repeat(length)] }]),
});

test.each<[string, string, object, object]>([
  [LAMBDA, '"A-B" does not match', variable("A_B"), variable("A-B")],
  [LAMBDA, "is reserved", variable("AWS_PROFILE"), variable("AWS_REGION")],
  [LAMBDA, "variables is 4097", variable("AB", 4_087), variable("AB", 4_088)],
  [MAPPING, "visibility", { eventSourceArn, functionName: "fits" }, { functionName: "slow:1" }],
  [MAPPING, "batchSize", { eventSourceArn, batchSize: 10 }, { batchSize: 11 }],
  [QUEUE, "other type", { fifoQueue: true, ...redrive("a.fifo") }, redrive("a")],
  [QUEUE, "both kinds", { kmsMasterKeyId: "a" }, { sqsManagedSseEnabled: true }],
  [QUEUE, "length of name", { name: "a".repeat(80) }, { name: "a".repeat(81) }],
  [QUEUE, "tag team", { tags: { team: "請求 a" } }, { tags: { team: "a,b" } }],
  ["sqs/queuePolicy:QueuePolicy", "size", policy(8_000), policy(8_192)],
  ["sns/topic:Topic", "name", { name: "a" }, { fifoTopic: true }],
  [SUBSCRIPTION, "only to queues", { topic: "a.fifo", protocol: "sqs" }, { protocol: "email" }],
  [SUBSCRIPTION, "another type", { topic: "a", ...redrive("b") }, redrive("b.fifo")],
  [SUBSCRIPTION, "combinations", filter(150), filter(151)],
  [
    "dynamodb/table:Table",
    "differ in sk",
    { hashKey: "pk", attributes: [{ name: "pk" }] },
    { rangeKey: "sk" },
  ],
  [
    "iam/role:Role",
    "inline",
    { inlinePolicies: [policy(10_000)] },
    { inlinePolicies: [policy(10_000), policy(240)] },
  ],
  [ALARM, "evaluated time", { period: 60, evaluationPeriods: 1_440 }, { period: 120 }],
  [ALARM, "datapoints", { period: 60, evaluationPeriods: 1 }, { datapointsToAlarm: 2 }],
  ["cloudwatch/dashboard:Dashboard", "Name", { dashboardName: "a-b" }, { dashboardName: "a.b" }],
  ["cloudwatch/logGroup:LogGroup", "retention", { retentionInDays: 30 }, { retentionInDays: 31 }],
  [
    "scheduler/schedule:Schedule",
    "Expression",
    { scheduleExpression: "rate(1 minute)" },
    { scheduleExpression: "rate(30 seconds)" },
  ],
])("%s: %s", (type, words, accepted, change) => {
  expect(refusalsOf(planned(type, accepted), stage)).toEqual([]);
  expect(refusalsOf(planned(type, { ...accepted, ...change }), stage)).toEqual([
    expect.stringContaining(words),
  ]);
});
