// The checks of `todoke check` for SQS queues: redrive policy, retention, and access for the topic.
import { GetQueueAttributesCommand, type SQSClient } from "@aws-sdk/client-sqs";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import { type Findings, failure, ok, REDEPLOY, warning } from "./finding.ts";

export interface Queue {
  readonly arn: string;
  readonly isFifo: boolean;
  readonly visibilitySeconds: number;
  readonly retentionSeconds: number;
  readonly redrive: { readonly arn: string; readonly receives: number } | undefined;
  readonly policy: string | undefined;
  readonly kmsKey: string | undefined;
}

export async function readQueue(QueueUrl: string, sqs: SQSClient): Promise<Queue> {
  const { Attributes: attributes = {} } = await sqs.send(
    new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ["All"] }),
  );
  const { deadLetterTargetArn: arn, maxReceiveCount } = JSON.parse(
    attributes.RedrivePolicy || "{}",
  );
  return {
    arn: attributes.QueueArn ?? "",
    isFifo: QueueUrl.endsWith(".fifo"),
    visibilitySeconds: Number(attributes.VisibilityTimeout),
    retentionSeconds: Number(attributes.MessageRetentionPeriod),
    redrive: arn && { arn, receives: Number(maxReceiveCount) },
    policy: attributes.Policy,
    kmsKey: attributes.KmsMasterKeyId,
  };
}

/** The last part of a queue's URL or ARN. */
export const queueName = (urlOrArn: string): string => urlOrArn.replace(/.*[:/]/, "");

/** How many receives fit into the longest time that SQS keeps a message. */
export const computeMaxReceives = (visibilitySeconds: number): number =>
  Math.min(
    limits.maxReceives,
    Math.floor(daysToSeconds(limits.queueRetentionDays) / visibilitySeconds),
  );

export function checkEventQueue(queue: Queue, deadLetterQueue: string, topic: string): Findings {
  const { redrive, isFifo } = queue;
  return [
    isFifo &&
      !topic.endsWith(".fifo") &&
      failure("It is FIFO and the topic is not, so notifications lose their order.", REDEPLOY),
    redrive &&
      redrive.receives < limits.minReceives &&
      failure(
        `It allows only ${redrive.receives} receives, so an outage turns valid events into dead letters.`,
        `Set maxReceiveCount to ${limits.maxReceives}.`,
      ),
    ...checkRetries(queue, deadLetterQueue),
    ok("A message that keeps failing moves to the dead-letter queue before it expires."),
  ];
}

export const checkSubscriberQueue = (
  queue: Queue,
  undelivered: string,
  topic: string,
): Findings => [
  ...checkRetries(queue, undelivered),
  ...checkReceivesFromTopic(queue, topic),
  ok("The topic may send to it, and what keeps failing is stored as undelivered."),
];

/** @param topic is given if SNS sends to the queue */
export const checkDeadLetterQueue = (queue: Queue, topic?: string): Findings => [
  checkRetention(queue),
  ...(topic === undefined ? [] : checkReceivesFromTopic(queue, topic)),
  ok(`It keeps messages for ${limits.queueRetentionDays} days.`),
];

/** @param target the URL of the queue that the sweeper turns into rows */
function checkRetries(queue: Queue, target: string): Findings {
  const { redrive, visibilitySeconds, retentionSeconds } = queue;
  if (redrive === undefined) {
    const message = "It has no redrive policy, so SQS deletes a message that keeps failing.";
    return [failure(message, `Make ${queueName(target)} its dead-letter queue.`)];
  }
  return [
    queueName(redrive.arn) !== queueName(target) &&
      failure(
        `Its dead-letter queue is ${queueName(redrive.arn)}, which Todoke does not read.`,
        `Make ${queueName(target)} its dead-letter queue.`,
      ),
    redrive.receives * visibilitySeconds > retentionSeconds
      ? failure(
          `SQS deletes a message after ${retentionSeconds} seconds, before its ${redrive.receives} receives are used up.`,
          `Keep messages for ${limits.queueRetentionDays} days, and allow at most ${computeMaxReceives(visibilitySeconds)} receives.`,
        )
      : checkRetention(queue),
  ];
}

const checkRetention = ({ retentionSeconds }: Queue) =>
  retentionSeconds < daysToSeconds(limits.queueRetentionDays) &&
  warning(
    `SQS deletes a message after ${retentionSeconds} seconds.`,
    `Keep messages for ${limits.queueRetentionDays} days.`,
  );

const checkReceivesFromTopic = ({ policy, kmsKey }: Queue, topic: string): Findings => [
  !allowsTopic(policy, topic) && failure("Its policy does not let the topic send to it.", REDEPLOY),
  // https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-key-management.html
  kmsKey === "alias/aws/sqs" &&
    failure(
      "It is encrypted with alias/aws/sqs, which SNS cannot use.",
      "Use SQS's own encryption, or a key whose policy allows SNS.",
    ),
];

/**
 * Whether a statement of the queue's policy lets the topic send. Ignores `Deny` statements, and all
 * conditions except those on the source ARN.
 */
function allowsTopic(policy: string | undefined, topic: string): boolean {
  const matches = (patterns: unknown, value: string) =>
    [patterns].flat().some((pattern) => {
      const parts = String(pattern).split("*");
      const escaped = parts.map((part) => part.replace(/\W/g, "\\$&"));
      return new RegExp(`^${escaped.join(".*")}$`, "i").test(value);
    });
  const statements = [JSON.parse(policy || "{}").Statement ?? []].flat();
  return statements.some(({ Effect, Principal, Action, Condition = {} }) => {
    const sources = Object.entries(Condition)
      .filter(([test]) => !test.includes("Not"))
      .flatMap(([, keys]) => Object.entries(asObject(keys)))
      .filter(([key]) => key.toLowerCase() === "aws:sourcearn");
    return (
      Effect === "Allow" &&
      matches([Principal, Principal?.Service, Principal?.AWS].flat(), "sns.amazonaws.com") &&
      matches(Action, "sqs:SendMessage") &&
      sources.every(([, patterns]) => matches(patterns, topic))
    );
  });
}
