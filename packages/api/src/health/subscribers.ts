import { flags, kinds, type OpsKind } from "@todoke/core/ops/kinds";
import { opsKey, readOpsItem } from "@todoke/core/ops/store";
import { deliveryOf } from "@todoke/core/subscriber/delivery";
import { listNewest } from "../activity/activity.ts";
import { type Cache, noCache } from "../base/cache.ts";
import type { HealthContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import { countMessages } from "../base/queues.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import type * as c from "../contract.ts";
import { readGroups } from "../dead-letters/groups.ts";
import { sumOf } from "../dead-letters/query.ts";
import { errorsOf, type Reader } from "./reader.ts";
import { failingOf } from "./retries.ts";
import { type QueueState, queueLimits, queueSample, readQueueState } from "./samples.ts";
import type { Watch } from "./watch.ts";

export interface Subscribers {
  readonly items: c.Subscriber[];
  /** The names of those that `subscribe` has made, and whose subscription or queue is gone. */
  readonly missing: string[];
  /** Those whose queue was read, by name. Their rows are not for viewers. */
  readonly readers: ReadonlyMap<string, Reader>;
}

/** Every subscriber of the topic, with its progress, its failures and its undelivered notifications. */
export async function readSubscribers(
  opening: Promise<Watch>,
  cache: Cache,
  context: HealthContext,
): Promise<Subscribers> {
  const all = <Columns>(kind: OpsKind<Columns>) =>
    listNewest(kind, { limit: 200 }, context).then(({ rows }) => rows);
  const [watch, subscriptions, reports, inboxes, groups] = await Promise.all([
    opening,
    listSubscriptions(context),
    all(kinds.subscriberProgress),
    all(kinds.subscriberInbox),
    readGroups("undelivered", noCache, context),
  ]);

  const readers = new Map<string, Reader>();

  function judge({ name, endpoint, timeoutSeconds }: Subscription, queue: QueueState): c.Progress {
    const delivery = deliveryOf({ timeoutSeconds });
    const partLimits = queueLimits(delivery.timeoutSeconds, delivery.visibilitySeconds);
    const report = reports.find(({ id }) => id === endpoint);
    const { rows } = queue.retries;
    const sample = {
      ...queueSample(queue, report ?? {}, partLimits, context.clock()),
      finished: report?.finished,
      // It has never run, or its handler is not made with `createSubscriber`.
      mayBeSilent: report === undefined && rows.length === 0,
    };
    const progress = watch.judge(endpoint, sample, partLimits);
    readers.set(name, {
      progress,
      rows,
      inFlight: queue.in_flight,
      behindSeconds: partLimits.behindSeconds,
      isFifo: endpoint.endsWith(".fifo"),
    });
    return progress;
  }

  async function read(subscription: Subscription): Promise<c.Subscriber> {
    const { name, protocol, endpoint, subscriptionArn, queueUrl, own } = subscription;
    const reader = own ? { queueArn: endpoint } : undefined;
    const queue =
      queueUrl === undefined
        ? undefined
        : await readQueueState(queueUrl, reader, cache, context).catch(() => undefined);
    const waiting = queue && queue.waiting + queue.in_flight;
    const judged: c.Progress = queue && own ? judge(subscription, queue) : { state: "unknown" };
    // Another app may read its queue once a day on purpose.
    const progress = own ? judged : undefined;
    const errors = errorsOf(queue?.retries.rows ?? []);
    const failure = errors.length > 0 ? failingOf(errors) : undefined;
    const its = groups.all.filter(({ subscriber }) => subscriber === name);
    const undelivered = sumOf(its);
    const stateOf = (): c.Subscriber["state"] => {
      if (!subscriptionArn.startsWith("arn:")) return "unconfirmed";
      if (failure || progress?.state === "stalled") return "failing";
      if (progress?.state === "behind") return "behind";
      if (undelivered > 0) return "undelivered";
      return queue && progress?.state !== "unknown" ? "ok" : "unknown";
    };
    const failing = failure && {
      ...failure,
      failures: errors.reduce((sum, { attempts }) => sum + attempts, 0),
    };
    return {
      name,
      protocol,
      types: subscription.types && [...subscription.types],
      state: stateOf(),
      progress,
      waiting,
      oldest_at: progress ? progress.oldest_at : queue?.oldest_at,
      failing,
      undelivered,
      groups: await groups.show(its.slice(0, 5)),
    };
  }
  return {
    items: await Promise.all(subscriptions.map(read)),
    readers,
    missing: inboxes
      .filter(({ id }) => !subscriptions.some(({ inbox }) => inbox === id))
      // SST names the table APP-STAGE-NAMEInboxTable-SUFFIX.
      .map(({ id }) => /(\w+)Inbox(Table-\w+)?$/.exec(id)?.[1] ?? id),
  };
}

/** Undelivered notifications that have arrived since the sweeper last turned them into rows. */
export async function countNewUndelivered(context: HealthContext): Promise<number> {
  const { queues } = context;
  if (queues.undelivered === undefined) return 0;
  const { waiting } = await countMessages(queues.undelivered, context);
  if (waiting === 0) return 0;
  const flag = flags.lastImport("undelivered");
  const [item = {}] = await readItems(context, context.tables.Ops, [opsKey(flag)]);
  return Math.max(0, waiting - (readOpsItem(flag, item).left ?? 0));
}
