// The queues, the topic and the tables of one component. The app can supply some of them instead.
import { limits } from "@todoke/core/base/limits";
import { ownTables } from "@todoke/core/dynamodb/tables";
import type { TopicUse } from "@todoke/core/telemetry/probe";
import type { TodokeArgs } from "./args.ts";
import { checkAlertTopic, checkQueue, warnOfSharedTopic } from "./checks.ts";
import {
  checkKeyForSns,
  checkQueueTypes,
  createQueue,
  createTable,
  createTopic,
} from "./create-storage.ts";
import type { LossCheck } from "./loss-check.ts";
import type { PartOptions } from "./part-options.ts";
import { buildQueuePolicy } from "./permissions.ts";
import type { Preflight } from "./preflight.ts";

/** The component that is being created. */
export interface Component {
  readonly name: string;
  readonly args: TodokeArgs<undefined>;
  /** The parent of its resources. */
  readonly parent: $util.ComponentResource;
  readonly partOptions: PartOptions;
  readonly preflight: Preflight;
  /** Undefined if this deploy is not checked. */
  readonly lossCheck: LossCheck | undefined;
}

export interface Messaging {
  readonly queue: sst.aws.Queue;
  readonly deadLetterQueue: sst.aws.Queue;
  readonly topic: sst.aws.SnsTopic;
  /** The dead-letter queue of the subscribers. */
  readonly undelivered: sst.aws.Queue;
  /** Lets SNS send to `undelivered`. */
  readonly undeliveredPolicy: aws.sqs.QueuePolicy;
}

export interface OwnTables {
  readonly inbox: sst.aws.Dynamo;
  readonly ops: sst.aws.Dynamo;
  readonly deadLetters: sst.aws.Dynamo;
}

/** The topics that the app has passed to a component. */
const suppliedTopics = new WeakSet<sst.aws.SnsTopic>();

export function createMessaging(component: Component, fifo: boolean): Messaging {
  const { name, args, parent, preflight, lossCheck } = component;
  const { ofChild } = component.partOptions;
  const { transform = {}, alerts } = args;
  const deadLetterQueue =
    args.deadLetterQueue ??
    createQueue(
      `${name}DeadLetterQueue`,
      { fifo, transform: transform.deadLetterQueue, lossCheck },
      ofChild,
    );
  const queue =
    args.queue ??
    createQueue(
      `${name}Queue`,
      {
        // No content-based deduplication: two events may have equal bodies.
        fifo,
        visibilityTimeout: `${limits.visibilitySeconds} seconds`,
        dlq: { queue: deadLetterQueue.arn, retry: limits.maxReceives },
        transform: transform.queue,
        lossCheck,
      },
      ofChild,
    );
  const topic =
    args.topic ?? createTopic(`${name}Topic`, { fifo, transform: transform.topic }, ofChild);
  const undelivered = createQueue(
    `${name}Undelivered`,
    { fifo, transform: transform.undelivered, lossCheck },
    ofChild,
  );
  const undeliveredPolicy = new aws.sqs.QueuePolicy(
    `${name}UndeliveredPolicy`,
    { queueUrl: undelivered.url, policy: buildQueuePolicy(undelivered, topic) },
    { parent },
  );

  checkQueue(name, args, queue, topic);
  checkKeyForSns(name, undelivered, preflight);
  if (args.deadLetterQueue && !args.queue) {
    const { fifoQueue } = deadLetterQueue.nodes.queue;
    checkQueueTypes(`${name}Queue`, [queue, fifo], [deadLetterQueue, fifoQueue], preflight);
  }
  warnOfSharedTopic(name, topic);
  if (args.topic) suppliedTopics.add(topic);
  if (alerts?.topic) checkAlertTopic(name, alerts.topic, topic);
  return { queue, deadLetterQueue, topic, undelivered, undeliveredPolicy };
}

/**
 * Whether the app has supplied this topic, or has passed it on to another component. The result is
 * computed late, when the app has created its other components.
 */
export const findTopicUse = (
  { args }: Component,
  topic: sst.aws.SnsTopic,
): $util.Output<TopicUse | undefined> =>
  topic.arn.apply((): TopicUse | undefined => {
    if (args.topic) return "supplied";
    return suppliedTopics.has(topic) ? "shared" : undefined;
  });

export function createOwnTables({ name, args, partOptions, lossCheck }: Component): OwnTables {
  const { ofChild } = partOptions;
  const { transform = {} } = args;
  const inbox =
    args.inbox ?? createTable(`${name}Inbox`, ownTables.ProcessedEvents, transform.inbox, ofChild);
  const ops = createTable(`${name}Ops`, ownTables.Ops, transform.ops, ofChild);
  const deadLetters = createTable(
    `${name}DeadLetterRows`,
    ownTables.TodokeDeadLetters,
    transform.deadLetters,
    ofChild,
  );
  lossCheck?.watchTable(deadLetters);
  return { inbox, ops, deadLetters };
}
