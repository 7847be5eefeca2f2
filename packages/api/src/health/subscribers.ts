import type { ProgressColumns } from "@todoke/core/ops/columns";
import { flags, kinds, type OpsKind } from "@todoke/core/ops/kinds";
import { opsKey, readOpsItem } from "@todoke/core/ops/store";
import { deliveryOf } from "@todoke/core/subscriber/delivery";
import { type Signal, signalLifeMilliseconds } from "@todoke/core/telemetry/signals";
import { classOfError } from "@todoke/core/upgrades/stored-errors";
import { listNewest } from "../activity/activity.ts";
import { noCache } from "../base/cache.ts";
import type { HealthContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import { countMessages } from "../base/queues.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import { type Caller, may } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { readGroups } from "../dead-letters/groups.ts";
import { sumOf } from "../dead-letters/query.ts";
import { type QueueState, queueLimits, queueSample, readQueueState } from "./samples.ts";
import type { Watch } from "./watch.ts";

/** An error of the app's own code can quote a payload, so viewers get only its class. */
export const appErrorFor = (caller: Caller, error: string): string =>
  may(caller, "operator") ? error : classOfError(error);

export interface Subscribers {
  readonly items: c.Subscriber[];
  /** The names of those that `subscribe` has made, and whose subscription or queue is gone. */
  readonly missing: string[];
}

/** Every subscriber of the topic, with its progress, its failures and its undelivered notifications. */
export async function readSubscribers(
  caller: Caller,
  opening: Promise<Watch>,
  context: HealthContext,
): Promise<Subscribers> {
  const all = <Columns>(kind: OpsKind<Columns>) =>
    listNewest(kind, { limit: 200 }, context).then(({ rows }) => rows);
  const [watch, subscriptions, signals, reports, inboxes, groups] = await Promise.all([
    opening,
    listSubscriptions(context),
    all(kinds.subscriberSignal),
    all(kinds.subscriberProgress),
    all(kinds.subscriberInbox),
    readGroups("undelivered", caller, noCache, context),
  ]);

  function judge(
    { endpoint, timeoutSeconds }: Subscription,
    queue: QueueState | undefined,
    report: ProgressColumns | undefined,
  ): c.Progress {
    if (queue === undefined) return { state: "unknown" };
    const delivery = deliveryOf({ timeoutSeconds });
    const sample = {
      ...queueSample(queue, report ?? {}, context.clock()),
      finished: report?.finished,
      // It has never run, or its handler is not made with `createSubscriber`.
      mayBeSilent: report === undefined,
    };
    return watch.judge(
      endpoint,
      sample,
      queueLimits(delivery.timeoutSeconds, delivery.visibilitySeconds),
    );
  }

  async function read(subscription: Subscription): Promise<c.Subscriber> {
    const { name, protocol, endpoint, subscriptionArn, queueUrl, own } = subscription;
    const queue =
      queueUrl === undefined
        ? undefined
        : await readQueueState(queueUrl, context).catch(() => undefined);
    const waiting = queue && queue.waiting + queue.in_flight;
    const report = reports.find(({ id }) => id === endpoint);
    // Another app may read its queue once a day on purpose.
    const progress = own ? judge(subscription, queue, report) : undefined;
    // A failed message stays in the queue until it succeeds or SQS gives up on it.
    const signal = signals.find(
      (one) => one.id === endpoint && waiting !== 0 && lasts(one, report, context.clock()),
    );
    const its = groups.all.filter(({ subscriber }) => subscriber === name);
    const undelivered = sumOf(its);
    const stateOf = (): c.Subscriber["state"] => {
      if (!subscriptionArn.startsWith("arn:")) return "unconfirmed";
      if (signal || progress?.state === "stalled") return "failing";
      if (progress?.state === "behind") return "behind";
      if (undelivered > 0) return "undelivered";
      return queue && progress?.state !== "unknown" ? "ok" : "unknown";
    };
    const failing = signal && {
      since: signal.since,
      failed_at: signal.failed_at,
      failures: signal.failures,
      error: appErrorFor(caller, signal.error),
    };
    return {
      name,
      protocol,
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
    missing: inboxes
      .filter(({ id }) => !subscriptions.some(({ inbox }) => inbox === id))
      // SST names the table APP-STAGE-NAMEInboxTable-SUFFIX.
      .map(({ id }) => /(\w+)Inbox(Table-\w+)?$/.exec(id)?.[1] ?? id),
  };
}

/** A failure is over when the last retry has succeeded, or no retry has failed for too long. */
function lasts(
  { failed_at, retry_seconds }: Signal,
  report: ProgressColumns | undefined,
  now: number,
): boolean {
  const failedAt = Date.parse(failed_at);
  const hasRecovered = (report?.recovered_at ?? 0) > Math.max(failedAt, report?.retried_at ?? 0);
  return !hasRecovered && now - failedAt < signalLifeMilliseconds(retry_seconds);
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
