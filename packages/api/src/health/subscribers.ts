import { isoTime } from "@todoke/core/base/time";
import {
  type Signal,
  SUBSCRIBER_SIGNAL,
  signalLifeMilliseconds,
} from "@todoke/core/telemetry/signals";
import { listNewest } from "../activity/activity.ts";
import { noCache } from "../base/cache.ts";
import type { ApiContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import { countMessages } from "../base/queues.ts";
import { listSubscriptions, type Subscription } from "../base/subscriptions.ts";
import { type Caller, may } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { readGroups } from "../dead-letters/groups.ts";
import { sumOf } from "../dead-letters/query.ts";

const BEHIND_MILLISECONDS = 15 * 60_000;

/** An error of the app's own code can quote a payload, so viewers get only its class. */
export const appErrorFor = (caller: Caller, error: string): string =>
  may(caller, "operator")
    ? error
    : (/^(Postgres( [0-9A-Z]{5})?|[A-Z][A-Za-z.]*(Error|Exception|Refused))\b/.exec(error)?.[0] ??
      "Error");

/** Every subscriber of the topic, with its backlog, its failures and its undelivered notifications. */
export async function readSubscribers(
  caller: Caller,
  context: ApiContext,
): Promise<c.Subscriber[]> {
  const [subscriptions, { rows: signals }, groups] = await Promise.all([
    listSubscriptions(context),
    listNewest<Signal>(SUBSCRIBER_SIGNAL, { limit: 200 }, context),
    readGroups("undelivered", caller, noCache, context),
  ]);
  const ageOf = (time = "") => context.clock() - Date.parse(time);

  async function read(subscription: Subscription): Promise<c.Subscriber> {
    const { name, protocol, endpoint, subscriptionArn, own } = subscription;
    const isConfirmed = subscriptionArn.startsWith("arn:");
    const queue = await readQueue(subscription, context).catch(() => undefined);
    // A failed message stays in the queue until it succeeds or SQS gives up on it.
    const signal = signals.find(
      ({ id, failed_at, retry_seconds }) =>
        id === endpoint &&
        queue?.waiting !== 0 &&
        ageOf(failed_at) < signalLifeMilliseconds(retry_seconds),
    );
    const its = groups.all.filter(({ subscriber }) => subscriber === name);
    const undelivered = sumOf(its);
    const stateOf = (): c.Subscriber["state"] => {
      if (!isConfirmed) return "unconfirmed";
      if (signal) return "failing";
      // Another app may read its queue once a day on purpose.
      if (own && ageOf(queue?.oldest_at) > BEHIND_MILLISECONDS) return "behind";
      if (undelivered > 0) return "undelivered";
      return queue ? "ok" : "unknown";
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
      ...queue,
      failing,
      undelivered,
      groups: await groups.show(its.slice(0, 5)),
    };
  }
  return Promise.all(subscriptions.map(read));
}

async function readQueue({ queueUrl }: Subscription, context: ApiContext) {
  if (queueUrl === undefined) return undefined;
  const { waiting, in_flight, oldest_at } = await readQueueState(queueUrl, context);
  return { waiting: waiting + in_flight, oldest_at };
}

/** The age comes from CloudWatch, minutes late, so it is left out once the queue is empty. */
export async function readQueueState(queueUrl: string, context: ApiContext) {
  const counts = await countMessages(queueUrl, context);
  const isEmpty = counts.waiting + counts.in_flight === 0;
  const sentAt = isEmpty
    ? undefined
    : await context.oldestMessageAt?.(queueUrl).catch(() => undefined);
  return { ...counts, oldest_at: sentAt === undefined ? undefined : isoTime(sentAt) };
}

/** Undelivered notifications that have arrived since the sweeper last turned them into rows. */
export async function countNewUndelivered(context: ApiContext): Promise<number> {
  const { queues } = context;
  if (queues.undelivered === undefined) return 0;
  const { waiting } = await countMessages(queues.undelivered, context);
  if (waiting === 0) return 0;
  const key = { kind: { S: "flag" }, id: { S: "import undelivered" } };
  const [lastImport] = await readItems(context, context.tables.Ops, [key]);
  return Math.max(0, waiting - Number(lastImport?.left?.N ?? 0));
}
