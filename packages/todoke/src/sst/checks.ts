// The checks of the SST component. They refuse settings that would fail in the middle of a deploy,
// or at the first event.
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { limits } from "@todoke/core/base/limits";
import type { KnownNames } from "@todoke/core/base/unknown-names";
import { sourceLocation } from "@todoke/core/diagnostics/source-location";
import { type DeliveryOptions, parseDeliveryOptions } from "@todoke/core/subscriber/delivery";
import { findAlertsFault } from "@todoke/sweeper/alerts/settings";
import { findHandlerFault } from "../args/handler.ts";
import {
  findComponentFault,
  findSubscriberFault,
  formatNotATable,
  type knownNames,
  listComponentWarnings,
  listSubscriberWarnings,
  withLocation,
} from "../args/mistakes.ts";
import { findEventQueueFault } from "../args/settings.ts";
import type {
  ReaderArgs,
  TodokeAlertsArgs,
  TodokeArgs,
  TodokeDashboardArgs,
  TodokeSubscriberArgs,
  TodokeTransform,
} from "./args.ts";

/** The type that each list of known names stands for. */
interface Described {
  component: TodokeArgs<undefined>;
  dashboard: TodokeDashboardArgs<undefined>;
  router: Exclude<TodokeDashboardArgs<undefined>["router"], false | undefined>;
  jwt: NonNullable<TodokeDashboardArgs<undefined>["jwt"]>;
  alerts: TodokeAlertsArgs<undefined>;
  transform: TodokeTransform<undefined>;
  function: sst.aws.FunctionArgs;
  reader: ReaderArgs;
  readerTransform: NonNullable<ReaderArgs["transform"]>;
  nodejs: NonNullable<$util.Unwrap<ReaderArgs["nodejs"]>>;
  subscriber: TodokeSubscriberArgs<undefined>;
  subscriberTransform: NonNullable<TodokeSubscriberArgs<undefined>["transform"]>;
}
type NamesOfTypes = { [List in keyof Described]: KnownNames<Described[List]> };
type Covers<Names extends Others, Others> = Names;
/**
 * A check by the compiler: this type fails if a list in `knownNames` lacks a property of its type,
 * or has an extra one.
 */
export type NamesAgree = [
  Covers<typeof knownNames, NamesOfTypes>,
  Covers<NamesOfTypes, typeof knownNames>,
];

/**
 * SST's CLI prints an error of this name without a stack trace. The name is set explicitly, because
 * a bundler could rename the class.
 */
export class VisibleError extends Error {
  static override readonly name = "VisibleError";
  override readonly name = VisibleError.name;
}

export function throwIfFault(fault: string | undefined): void {
  if (fault) throw new VisibleError(fault);
}

const warnings = new Set<string>();

/** Prints each text once. SST prints Pulumi's `info`, and hides its `warn`. */
export function warn(text: string | undefined): void {
  if (text === undefined) return;
  if (!warnings.has(text)) void $util.log.info(`Warning: ${text}`);
  warnings.add(text);
}

/**
 * Finds the file and line of the app's call of `new Todoke` or `subscribe` with this name. SST puts
 * imports at the top of each file, so the stack has the right file and a wrong line.
 */
function locateCall(name: string): string | undefined {
  const file = sourceLocation(new Error())?.replace(/:\d+$/, "");
  if (file === undefined || !existsSync(resolve($cli.paths.root, file))) return undefined;
  const source = readFileSync(resolve($cli.paths.root, file), "utf8");
  const calls = source.matchAll(/(?:Todoke|subscribe)\(\s*["'`](.*?)["'`]/g);
  const call = [...calls].find(([, first]) => first === name);
  return call ? `${file}:${source.slice(0, call.index).split("\n").length}` : file;
}

/** Reports the mistakes of one call, with its file and line. @throws VisibleError for `fault` */
function report(name: string, mistakes: readonly string[], fault: string | undefined): void {
  const describe = (text: string) => withLocation(`${name}: ${text}`, locateCall(name));
  for (const mistake of mistakes) warn(describe(mistake));
  if (fault) throw new VisibleError(describe(fault));
}

function findTablesFault({
  tables = [],
}: Pick<TodokeArgs<undefined>, "tables">): string | undefined {
  const index = tables.findIndex((table) => !(table instanceof sst.aws.Dynamo));
  return index < 0 ? undefined : formatNotATable(index);
}

/** The manifest's `peerDependencies` has the same version. */
const OLDEST_SST = "4.2.6";

/**
 * An older SST gives a public function URL a permission that lets any AWS account invoke the function
 * directly, with an event of its choice. pnpm and Yarn only warn of a peer's version, so the manifest
 * is not enough.
 */
function checkSstVersion(): void {
  const file = resolve($cli.paths.platform, "version");
  const version = existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  // A snapshot or a development build of SST has no release number, so its age is not known.
  if (!/^[1-9]\d*\.\d+\.\d+$/.test(version)) return;
  if (version.localeCompare(OLDEST_SST, "en", { numeric: true }) >= 0) return;
  throw new VisibleError(
    `Todoke needs SST ${OLDEST_SST} or later, and this is ${version}. It can let any AWS account invoke the dashboard's function. Install the newest sst@4.`,
  );
}

export function checkArgs(name: string, args: TodokeArgs<undefined>): void {
  checkSstVersion();
  const fault =
    findComponentFault(args) ??
    (args.alerts && findAlertsFault(args.alerts, findResourceType)) ??
    findTablesFault(args);
  report(name, listComponentWarnings(args), fault);
  for (const key of ["queue", "deadLetterQueue", "topic", "inbox"] as const) {
    checkNotBoth(name, key, args);
  }
}

function findResourceType(resource: unknown): string | undefined {
  if (resource instanceof sst.Secret) return "sst.sst.Secret";
  return resource instanceof sst.aws.SnsTopic ? "sst.aws.SnsTopic" : undefined;
}

export function checkAlertTopic(
  name: string,
  alerts: sst.aws.SnsTopic,
  notifications: sst.aws.SnsTopic,
): void {
  $resolve([alerts.arn, notifications.arn]).apply(([arn, other]) => {
    if (arn !== other && !arn.endsWith(".fifo")) return;
    throw new VisibleError(
      `${name}: alerts.topic is ${arn === other ? "the topic of the notifications, so subscribers would get the alerts" : "a FIFO topic, which cannot deliver mail"}. Use a standard topic of its own.`,
    );
  });
}

/** A transform would have no effect on a resource that the app created itself. */
function checkNotBoth<Key extends string>(
  name: string,
  key: Key,
  args: Partial<Record<Key, unknown>> & { transform?: Partial<Record<Key, unknown>> },
): void {
  if (!args[key] || !args.transform?.[key]) return;
  throw new VisibleError(
    `${name}: transform.${key} has no effect, because ${key} is your own resource. Change that resource instead, and remove transform.${key}.`,
  );
}

export function checkHandler(name: string, args: ReaderArgs): void {
  const fault = findHandlerFault($cli.paths.root, args);
  if (fault) throw new VisibleError(`${name}: ${fault}`);
}

export function checkSubscriber(
  name: string,
  args: TodokeSubscriberArgs<undefined>,
): DeliveryOptions {
  report(name, listSubscriberWarnings(args), findSubscriberFault(args));
  checkNotBoth(name, "inbox", args);
  const options = parseDeliveryOptions(args);
  if (typeof options === "string") throw new VisibleError(`${name}: ${options}`);
  return options;
}

/** The first component of each topic, by the topic's ARN. */
const publishers = new Map<string, string>();

/** A notification does not name its component, so a subscriber cannot tell two apart. */
export function warnOfSharedTopic(name: string, topic: sst.aws.SnsTopic): void {
  topic.arn.apply((arn) => {
    const first = publishers.get(arn);
    if (first === undefined) return void publishers.set(arn, name);
    warn(
      `${first} and ${name} publish to one topic. If both record an event with the same type and id, subscribers handle only one. Give each component its own types or ids: see "Two components on one topic" in docs/guarantees.md of Todoke.`,
    );
  });
}

/** The attributes of a supplied or transformed queue or topic are known only during the deploy. */
export function checkQueue(
  name: string,
  args: TodokeArgs<undefined>,
  queue: sst.aws.Queue,
  topic: sst.aws.SnsTopic,
): void {
  const { fifoQueue, redrivePolicy, visibilityTimeoutSeconds } = queue.nodes.queue;
  $resolve([fifoQueue, topic.nodes.topic.fifoTopic]).apply(([isQueueFifo, isTopicFifo]) => {
    if (!isQueueFifo || (isTopicFifo && args.fifo)) return;
    throw new VisibleError(
      isTopicFifo
        ? `${name}: the queue is FIFO, but the queues that Todoke creates would not be. Set fifo: true.`
        : `${name}: the queue is FIFO and the topic is not, so notifications would lose their order. Make both FIFO, or neither.`,
    );
  });
  redrivePolicy.apply((policy) => {
    const { maxReceiveCount = limits.maxReceives } = JSON.parse(policy || "{}");
    if (Number(maxReceiveCount) >= limits.minReceives) return;
    throw new VisibleError(
      `${name}: the queue allows only ${maxReceiveCount} receives, so an outage would turn valid events into dead letters. Set its dlq to { queue: deadLetterQueue.arn, retry: ${limits.maxReceives} }, and pass the same deadLetterQueue to Todoke.`,
    );
  });
  visibilityTimeoutSeconds.apply((seconds = 30) =>
    throwIfFault(findEventQueueFault(name, seconds)),
  );
}
