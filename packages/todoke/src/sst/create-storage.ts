// Creates one table, queue or topic, with the app's transforms (see args/part-transform.ts).
// `setTransform` puts Todoke's own settings before and after them.
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { asObject } from "@todoke/core/base/object";
import type { Table } from "@todoke/core/dynamodb/tables";
import { createPartTransform, watchForLostDefault } from "../args/part-transform.ts";
import { findKeyForSnsFault, findQueueTypeFault } from "../args/settings.ts";
import { throwIfFault, warn } from "./checks.ts";
import { afterGlobalTransforms } from "./global-transforms.ts";
import { warnOfSstMismatch } from "./insides.ts";
import type { LossCheck } from "./loss-check.ts";
import type { GetPartOptions } from "./part-options.ts";
import type { Preflight } from "./preflight.ts";
import { REPLACING_ARGS } from "./replacement.ts";
import { inOrder, type Transform } from "./transform.ts";
import { transformLast } from "./tree.ts";

/**
 * SST's `retain` does not cover queues and topics. And when the app removes its last component, none
 * of Todoke's code runs. Pulumi then still refuses to delete a protected resource, but only when the
 * deploy reaches it. It may have removed a subscription by then.
 */
const withProtection = (opts: $util.ComponentResourceOptions): $util.ComponentResourceOptions =>
  // Never set `protect: false`: that would override the protection that the resource inherits from
  // the component.
  $app.protect ? { ...opts, protect: true } : opts;

/** What Todoke sets around the app's transform. */
interface OwnTransforms<Inner> {
  /**
   * They apply before the app's transform. A `$transform` that replaces that transform replaces
   * these too.
   */
  readonly defaults?: Partial<Inner>;
  /** Runs before the app's transform, or before what a `$transform` has put in its place. */
  readonly first?: Transform<Inner>;
  /** Runs after it. */
  readonly after?: Transform<Inner>;
}

/**
 * Gives a component the app's transform of its resource. Call it right before the constructor.
 *
 * @param key the resource's name in `args.transform`
 */
function setTransform<Args extends { transform?: object }, Inner extends object>(
  component: new (name: string, args: Args) => unknown,
  name: string,
  args: Args,
  key: string,
  transform: Transform<Inner> | undefined,
  { defaults, first, after }: OwnTransforms<Inner> = {},
): void {
  const appTransform = createPartTransform(name, transform, defaults);
  const warnAndKeepResource: Transform<Inner> = (_, opts) => {
    warn(appTransform.warning());
    // A `$transform` may copy the properties of the app's transform, instead of calling it. A
    // deployed resource can lack the copied arguments, and some of them would replace it. Pulumi is
    // told to ignore those, so that the stage keeps it.
    const ignored = appTransform.copied().filter((argument) => REPLACING_ARGS.test(argument));
    if (ignored.length > 0) opts.ignoreChanges = [...(opts.ignoreChanges ?? []), ...ignored];
  };
  args.transform = { [key]: appTransform.shown };
  const checkLostDefault = watchForLostDefault(name, args);
  afterGlobalTransforms(component, args, () => {
    warn(checkLostDefault());
    args.transform = {
      [key]: inOrder<Inner>(
        first,
        Reflect.get(args.transform ?? {}, key),
        after,
        warnAndKeepResource,
      ),
    };
  });
}

interface QueueOptions extends Omit<sst.aws.QueueArgs, "transform"> {
  /** They are added to those of the transforms. */
  readonly tags?: Record<string, $util.Input<string>>;
  readonly transform: Transform<aws.sqs.QueueArgs> | undefined;
  readonly lossCheck: LossCheck | undefined;
  /** A queue that must have the same type. It tells the type before an output in `fifo` does. */
  readonly sameTypeAs?: sst.aws.Queue;
}

/** What is known of a queue before it exists. */
interface QueuePlan {
  /** No transform has changed its type or its dead-letter queue. */
  readonly isAsGiven: boolean;
  /** Its KMS key, after all transforms. */
  readonly key: unknown;
  readonly isFifo?: unknown;
}

/** The plan of each queue, by its SST component. */
const plans = new WeakMap<object, QueuePlan>();

export function createQueue(
  name: string,
  { tags, transform, lossCheck, sameTypeAs, ...queueArgs }: QueueOptions,
  getPartOptions: GetPartOptions,
): sst.aws.Queue {
  const args: sst.aws.QueueArgs = { ...queueArgs };
  const givenDeadLetterQueue = asObject(queueArgs.dlq).queue;
  // An SST queue creates the AWS provider's queue, which a `$transform` of the app can change too.
  // `first` registers a callback with `transformLast`, which runs after that. The callback stores
  // the plan, and sets the tags.
  // `transformLast` needs an internal of Pulumi. If that is missing, this stays false, and `after`
  // sets the tags instead.
  let hasLastTransform = false;
  const first: Transform<aws.sqs.QueueArgs> = (sqsArgs, { parent }) => {
    sqsArgs.messageRetentionSeconds = daysToSeconds(limits.queueRetentionDays);
    // SQS's own default, but the provider's is 256 KiB.
    sqsArgs.maxMessageSize = limits.queueMessageBytes;
    const { fifoQueue, redrivePolicy } = sqsArgs;
    hasLastTransform = transformLast<aws.sqs.QueueArgs>(parent, "aws:sqs/queue:Queue", (queue) => {
      const keepsType = args.fifo === queueArgs.fifo && queue.fifoQueue === fifoQueue;
      const keepsTarget =
        asObject(args.dlq).queue === givenDeadLetterQueue && queue.redrivePolicy === redrivePolicy;
      const isAsGiven = keepsType && keepsTarget;
      const isFifo = keepsType && sameTypeAs ? plans.get(sameTypeAs)?.isFifo : queue.fifoQueue;
      if (parent) plans.set(parent, { isAsGiven, key: queue.kmsMasterKeyId, isFifo });
      parent?.urn.apply(() => checkTransformedTypes(name, queue));
      return withTagsAndOneEncryption(queue, tags);
    });
    lossCheck?.watchQueue(parent, () => parent && plans.get(parent)?.isFifo);
  };
  const after: Transform<aws.sqs.QueueArgs> = (queue) => {
    encryptByDefault(queue);
    // The permissions of the sweeper and the API depend on the tags.
    if (!hasLastTransform) queue.tags = withTagsAndOneEncryption(queue, tags).tags;
  };
  setTransform(sst.aws.Queue, name, args, "queue", transform, { first, after });
  const created = new sst.aws.Queue(name, args, withProtection(getPartOptions(name)));
  // Without a plan, the callback of `transformLast` has not run.
  if (!plans.has(created)) {
    plans.set(created, { isAsGiven: false, key: undefined });
    warnOfSstMismatch(
      'Todoke cannot check or correct its queues after your transforms. Check their type and encryption yourself, and that the queue of each subscriber keeps its "todoke:" tags.',
    );
  }
  return created;
}

/**
 * Uses SQS's own encryption and not a KMS key: if a key's policy does not allow SNS, messages are
 * dropped silently. A `$transform` must see this setting, because it may add a key to each queue
 * that has no encryption.
 */
function encryptByDefault(queue: aws.sqs.QueueArgs): void {
  if (queue.kmsMasterKeyId === undefined) queue.sqsManagedSseEnabled ??= true;
}

function withTagsAndOneEncryption(
  transformed: aws.sqs.QueueArgs,
  tags: QueueOptions["tags"],
): aws.sqs.QueueArgs {
  const queue = { ...transformed };
  // A `$transform` has added a key. The provider refuses both settings together.
  if (queue.kmsMasterKeyId !== undefined) delete queue.sqsManagedSseEnabled;
  if (tags) queue.tags = $output(queue.tags ?? {}).apply((others) => ({ ...others, ...tags }));
  return queue;
}

/**
 * The check of `checkQueueTypes` after all transforms, for the cases that it cannot know
 * beforehand.
 */
function checkTransformedTypes(name: string, queue: aws.sqs.QueueArgs): void {
  $output({ isFifo: queue.fifoQueue, policy: queue.redrivePolicy }).apply(({ isFifo, policy }) => {
    const target: string | undefined = JSON.parse(policy || "{}").deadLetterTargetArn;
    if (target) throwIfFault(findQueueTypeFault(name, Boolean(isFifo), target.endsWith(".fifo")));
  });
}

/** A queue, and whether it is FIFO unless a transform changes that. */
type TypedQueue = readonly [sst.aws.Queue, $util.Input<boolean | undefined>];

/** Refuses a queue whose dead-letter queue has the other type (FIFO or standard). */
export function checkQueueTypes(
  name: string,
  queue: TypedQueue,
  deadLetterQueue: TypedQueue,
  preflight: Preflight,
): void {
  const both = [queue, deadLetterQueue];
  // A transform may have changed a type, so the given ones prove nothing. That case is left to
  // `checkTransformedTypes`.
  if (both.some(([checked]) => plans.get(checked)?.isAsGiven === false)) return;
  const types = $output(both.map(([, isFifo]) => isFifo));
  preflight.refuse(
    types.apply(([isQueueFifo, isDeadLetterFifo]) =>
      findQueueTypeFault(name, Boolean(isQueueFifo), Boolean(isDeadLetterFifo)),
    ),
  );
}

/** Refuses a key with which SNS cannot send to the queue. */
export function checkKeyForSns(name: string, queue: sst.aws.Queue, preflight: Preflight): void {
  preflight.refuse(findKeyForSnsFault(name, plans.get(queue)?.key));
  // A key that is an output is known only during the deploy.
  queue.nodes.queue.kmsMasterKeyId.apply((key) => throwIfFault(findKeyForSnsFault(name, key)));
}

export function createTopic(
  name: string,
  { fifo, transform }: { fifo: boolean; transform: Transform<aws.sns.TopicArgs> | undefined },
  getPartOptions: GetPartOptions,
): sst.aws.SnsTopic {
  const args: sst.aws.SnsTopicArgs = { fifo };
  // The AWS-managed key has no monthly fee, and every role that may publish can use it.
  // https://docs.aws.amazon.com/sns/latest/dg/sns-key-management.html
  const defaults: aws.sns.TopicArgs = { kmsMasterKeyId: "alias/aws/sns" };
  setTransform(sst.aws.SnsTopic, name, args, "topic", transform, { defaults });
  return new sst.aws.SnsTopic(name, args, withProtection(getPartOptions(name)));
}

export function createTable(
  name: string,
  definition: Table,
  transform: Transform<aws.dynamodb.TableArgs> | undefined,
  getPartOptions: GetPartOptions,
): sst.aws.Dynamo {
  const args: sst.aws.DynamoArgs = {
    // SST's type asks for mutable arrays, but SST does not change them.
    ...(definition as sst.aws.DynamoArgs),
    deletionProtection: $app.protect,
  };
  setTransform(sst.aws.Dynamo, name, args, "table", transform);
  return new sst.aws.Dynamo(name, args, getPartOptions(name));
}
