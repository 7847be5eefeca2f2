// Lets the local system report the same warnings and errors about a component's settings as a
// deploy. For that, it computes the resources that a deploy would create, as far as that is
// possible without AWS.
import { asObject } from "@todoke/core/base/object";
import { UsageError } from "@todoke/local/base/usage-error";
import { chainTransforms, isPlain } from "../args/function-args.ts";
import {
  findEventQueueFault,
  findKeyForSnsFault,
  findLayerWarning,
  findQueueTypeFault,
  findRuntimeWarning,
  findVisibilityFault,
  formatLongTimeoutWarning,
  formatScheduleWarning,
  formatShortTimeoutWarning,
  isTimeoutTooShort,
} from "../args/settings.ts";
import type { Args, Component, Declarations, Resource } from "./declarations.ts";
import { anything } from "./stand-ins.ts";

/** For each of SST's components: the key in its `transform`, and the class of its resource. */
const RESOURCES: Readonly<Record<string, readonly [string, string]>> = {
  "sst.aws.Function": ["function", "aws.lambda.Function"],
  "sst.aws.Queue": ["queue", "aws.sqs.Queue"],
  "sst.aws.SnsTopic": ["topic", "aws.sns.Topic"],
  "sst.aws.Dynamo": ["table", "aws.dynamodb.Table"],
  "sst.aws.CronV2": ["schedule", "aws.scheduler.Schedule"],
};

const UNIT_SECONDS: Readonly<Record<string, number>> = { second: 1, minute: 60, hour: 3_600 };

/** Reads a duration as SST does. @returns NaN if it is not known */
function parseDurationSeconds(duration: unknown): number {
  const [, count, unit = ""] = /^(\d+)\S* (second|minute|hour)/.exec(String(duration)) ?? [];
  return Number(count) * Number(UNIT_SECONDS[unit]);
}

/** @throws UsageError if a deploy refuses the component */
export async function checkSettings(
  component: Component,
  declarations: Declarations,
): Promise<void> {
  const { resources, outputs, withChosenArchitecture } = declarations;
  const { resolve } = outputs;
  const { name, instance, args: componentArgs = {} } = component.resource;
  const warn = (text: string | undefined) => text && declarations.warn(text, undefined);
  const refuse = (fault: string | undefined) => {
    if (fault) throw new UsageError(fault);
  };

  /**
   * Computes the arguments of the AWS resource inside one of SST's components. It applies the
   * component's `transform` and the app's `$transform` callbacks to `defaults`.
   *
   * @returns undefined if the arguments are not known here
   */
  function planArgs(resource: Resource | undefined, defaults: Args): Args | undefined {
    if (resource?.args === undefined) return undefined;
    const [key = "", path = ""] = RESOURCES[resource.type] ?? [];
    // Todoke's own resources have the transforms that existed when their component was declared.
    const { transforms } = resource.isOwn ? component.resource : resource;
    const callbacks = [asObject(resource.args.transform)[key], ...(transforms.get(path) ?? [])];
    const planned = { ...defaults };
    try {
      chainTransforms(...callbacks)(planned, {}, resource.name + path.split(".").at(-1));
      return planned;
    } catch {
      // A transform may have read an argument that exists only in a deploy.
      return undefined;
    }
  }

  /** @returns true if `fifo` is an object with settings, and otherwise its value */
  async function isFifo(resource: Resource | undefined): Promise<unknown> {
    const fifo = (await resolve(resource?.args?.fifo)) ?? false;
    return isPlain(fifo) || fifo;
  }

  /**
   * @param inheritedFifo whether the topic is FIFO. A subscriber's queue is declared with the
   * placeholder `anything` as its `fifo`, and gets this value unless a transform sets another.
   */
  async function planQueue(queue: unknown, inheritedFifo?: unknown) {
    const resource = resources.get(queue);
    const { fifo, dlq, visibilityTimeout = "30 seconds" } = resource?.args ?? {};
    const planned = planArgs(resource, {
      fifoQueue: fifo === anything ? inheritedFifo : await isFifo(resource),
      visibilityTimeoutSeconds: parseDurationSeconds(await resolve(visibilityTimeout)),
      redrivePolicy: dlq,
      sqsManagedSseEnabled: true,
    });
    return {
      name: resource?.name ?? "",
      isFifo: await resolve(planned?.fifoQueue),
      visibilitySeconds: Number(await resolve(planned?.visibilityTimeoutSeconds)),
      key: await resolve(planned?.kmsMasterKeyId),
      // No transform has replaced the dead-letter queue that the queue was declared with.
      keepsDeadLetterQueue:
        asObject(planned?.redrivePolicy).queue === asObject(resource?.givenArgs?.dlq).queue,
    };
  }
  type Queue = Awaited<ReturnType<typeof planQueue>>;

  /** Refuses a queue if only one of it and its dead-letter queue is FIFO. */
  function checkFifoMatches(queue: Queue, { isFifo: other }: Queue): void {
    if (
      queue.keepsDeadLetterQueue &&
      typeof queue.isFifo === "boolean" &&
      typeof other === "boolean"
    )
      refuse(findQueueTypeFault(queue.name, queue.isFifo, other));
  }

  /**
   * The timeout after each `$transform`. If that is too short, the function keeps its original one,
   * with a warning.
   */
  async function resolveTimeoutSeconds({ name, args, givenArgs }: Resource): Promise<number> {
    const [transformed, original] = [
      await resolve(args?.timeout),
      await resolve(givenArgs?.timeout),
    ];
    const isKnown = transformed === undefined || typeof transformed === "string";
    if (transformed === original || !isKnown || !isTimeoutTooShort(transformed))
      return parseDurationSeconds(transformed);
    warn(formatShortTimeoutWarning(name, original));
    return parseDurationSeconds(original);
  }

  /**
   * @param queue the queue that the function reads, if any
   * @param keepsRuntime the app has set the runtime in `subscribe`, so Todoke keeps it
   */
  async function checkFunction(
    resource: Resource,
    queue?: Queue,
    keepsRuntime = false,
  ): Promise<void> {
    const { name, args = {} } = resource;
    const architectures = [args.architecture];
    const planned = planArgs(resource, {
      runtime: args.runtime ?? "nodejs24.x",
      timeout: await resolveTimeoutSeconds(resource),
      layers: args.layers,
      architectures,
      environment: anything,
    });
    const runtime = await resolve(planned?.runtime);
    if (typeof runtime === "string") warn(findRuntimeWarning(name, runtime, keepsRuntime));
    // The app has set `architecture`, or a transform has replaced the list `architectures`.
    const hasAppChosenArchitecture =
      withChosenArchitecture.has(name) || planned?.architectures !== architectures;
    if (!hasAppChosenArchitecture && args.architecture === "arm64") {
      warn(findLayerWarning(name, [(await resolve(planned?.layers)) ?? []].flat()));
    }
    const seconds = Number(await resolve(planned?.timeout));
    if (queue && seconds > queue.visibilitySeconds) {
      // This throws only if the visibility timeout is too short for any function. Otherwise a
      // deploy usually shortens the function's timeout to it, which is the warning's last argument.
      refuse(findVisibilityFault(name, queue.visibilitySeconds));
      warn(
        formatLongTimeoutWarning(name, seconds, queue.visibilitySeconds, queue.visibilitySeconds),
      );
    }
  }

  const parts = asObject(instance);
  const queue = await planQueue(parts.queue);
  const undelivered = await planQueue(asObject(parts.nodes).undelivered);
  const topic = resources.get(parts.topic);
  const { fifoTopic } = planArgs(topic, { fifoTopic: await isFifo(topic) }) ?? {};
  if (componentArgs.queue === undefined)
    checkFifoMatches(queue, await planQueue(parts.deadLetterQueue));
  refuse(findKeyForSnsFault(name, undelivered.key));
  // Not refused here, because the local queue has its own settings.
  const visibilityFault = findEventQueueFault(name, queue.visibilitySeconds);
  warn(visibilityFault && `${visibilityFault} A deploy refuses a shorter time.`);
  await checkFunction(component.consumer.resource, visibilityFault ? undefined : queue);
  await checkFunction(component.sweeper.resource);
  if (component.api) await checkFunction(component.api.resource);
  for (const [subscriber, declared] of component.subscribers) {
    const subscriberQueue = await planQueue(declared.queue, fifoTopic);
    checkFifoMatches(subscriberQueue, undelivered);
    refuse(findKeyForSnsFault(subscriber, subscriberQueue.key));
    await checkFunction(declared.resource, subscriberQueue, declared.given.runtime !== undefined);
  }

  const { schedule } = component;
  const state = (await resolve(schedule.args?.enabled)) === false ? "DISABLED" : "ENABLED";
  if ((await resolve(planArgs(schedule, { state })?.state)) === "DISABLED")
    warn(formatScheduleWarning(schedule.name));
  // Planning a part runs the `$transform` callbacks on it, which must happen before `warning`.
  for (const [part, transform] of component.partTransforms)
    if (planArgs(part, {})) warn(transform.warning());
}
