// The tables, queues and topic that the component creates, with the app's transforms.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import type { Table } from "@todoke/core/dynamodb/tables";
import type { OptionsOf } from "./part-options.ts";
import { afterGlobalTransforms, inOrder, type Transform } from "./transform.ts";

/**
 * Changing `fifo` replaces the queues and the topic, with their messages and subscriptions. SST's
 * `retain` does not cover them, but Pulumi refuses to replace a protected resource.
 *
 * Removing a subscriber or the component fails too, but only when the deploy reaches a queue or
 * the topic. It may have removed a subscription by then.
 */
const withProtection = (opts: $util.ComponentResourceOptions): $util.ComponentResourceOptions =>
  // `protect: false` would override the protection that it inherits from the component.
  $app.protect ? { ...opts, protect: true } : opts;

interface QueueOptions extends Omit<sst.aws.QueueArgs, "transform"> {
  /** They are added to those of the transform. */
  readonly tags?: Record<string, $util.Input<string>>;
  readonly transform: Transform<aws.sqs.QueueArgs> | undefined;
}

export function createQueue(
  name: string,
  { tags, transform, ...args }: QueueOptions,
  optionsOf: OptionsOf,
): sst.aws.Queue {
  const defaults = {
    messageRetentionSeconds: daysToSeconds(limits.queueRetentionDays),
    // SQS's own default, but the provider's is 256 KiB.
    maxMessageSize: limits.queueMessageBytes,
  };
  const complete = (queue: aws.sqs.QueueArgs): void => {
    // Not a KMS key by default: if its policy does not allow SNS, messages are dropped silently.
    // The provider refuses both settings together.
    if (queue.kmsMasterKeyId === undefined) queue.sqsManagedSseEnabled ??= true;
    if (tags) queue.tags = $output(queue.tags ?? {}).apply((others) => ({ ...others, ...tags }));
  };
  const queue = inOrder<aws.sqs.QueueArgs>(defaults, transform, complete);
  const all: sst.aws.QueueArgs = { ...args, transform: { queue } };
  afterGlobalTransforms(sst.aws.Queue, all, () => {
    // A `$transform` that assigns `args.transform` would remove the retention and the tags.
    const other = all.transform?.queue;
    if (other !== queue) all.transform = { queue: inOrder(defaults, other, complete) };
  });
  return new sst.aws.Queue(name, all, withProtection(optionsOf(name)));
}

export function createTopic(
  name: string,
  { fifo, transform }: { fifo: boolean; transform: Transform<aws.sns.TopicArgs> | undefined },
  optionsOf: OptionsOf,
): sst.aws.SnsTopic {
  // The AWS-managed key has no monthly fee, and every role that may publish can use it.
  // https://docs.aws.amazon.com/sns/latest/dg/sns-key-management.html
  const topic = inOrder<aws.sns.TopicArgs>({ kmsMasterKeyId: "alias/aws/sns" }, transform);
  return new sst.aws.SnsTopic(
    name,
    { fifo, transform: { topic } },
    withProtection(optionsOf(name)),
  );
}

export function createTable(
  name: string,
  definition: Table,
  transform: Transform<aws.dynamodb.TableArgs> | undefined,
  optionsOf: OptionsOf,
): sst.aws.Dynamo {
  const args = {
    // SST's type asks for mutable arrays, but SST does not change them.
    ...(definition as sst.aws.DynamoArgs),
    deletionProtection: $app.protect,
    transform: { table: inOrder(transform) },
  };
  return new sst.aws.Dynamo(name, args, optionsOf(name));
}
