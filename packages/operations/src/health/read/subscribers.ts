import { sumCounts } from "@todoke/core/base/sum";
import { isoTime } from "@todoke/core/base/time";
import {
  listSubscriberInboxes,
  listSubscriberReports,
  resendId,
} from "@todoke/core/ops/subscribers";
import { toDeliverySettings } from "@todoke/core/subscriber/delivery";
import type { HealthContext } from "../../base/context.ts";
import {
  listSubscriptions,
  mayHideOwnSubscribers,
  type Subscription,
} from "../../base/subscriptions.ts";
import type { Groups } from "../../dead-letters/groups.ts";
import type { QueueFacts, SubscriptionFacts, TopicFacts } from "../../retrying/queue-facts.ts";
import { readQueueContent } from "./queues.ts";
import type { Sources } from "./sources.ts";

/** Every subscription of the topic, and the queues of those that `subscribe` has made. */
export async function readTopic(
  undelivered: Promise<Groups>,
  sources: Sources,
  context: HealthContext,
): Promise<{ topic: TopicFacts; queues: QueueFacts[] }> {
  const [subscriptions, reports, inboxes, groups] = await Promise.all([
    listSubscriptions(context),
    listSubscriberReports(context),
    listSubscriberInboxes(context),
    undelivered,
  ]);

  async function readSubscription(listed: Subscription) {
    const { name, protocol, endpoint, queueUrl, own, inbox } = listed;
    const reader = own ? { queueArn: endpoint } : undefined;
    const content =
      queueUrl === undefined
        ? undefined
        : await readQueueContent(queueUrl, reader, sources, context).catch((error: unknown) =>
            own ? context.logFallback?.("queue not read", error) : undefined,
          );
    const subscriberGroups = groups.all.filter(({ subscriber }) => subscriber === name);
    const subscription: SubscriptionFacts = {
      name,
      protocol,
      types: listed.types && [...listed.types],
      isConfirmed: listed.subscriptionArn.startsWith("arn:"),
      queueArn: reader?.queueArn,
      inbox,
      waiting: content && content.waiting + content.in_flight,
      oldest_at: content?.oldest && isoTime(content.oldest.at),
      undelivered: sumCounts(subscriberGroups),
      groups: await groups.show(subscriberGroups.slice(0, 5)),
    };
    if (!own) return { subscription };
    const { timeoutSeconds, visibilitySeconds } = toDeliverySettings({
      timeoutSeconds: listed.timeoutSeconds,
    });
    const queue: QueueFacts = {
      subscriber: { name, queueArn: endpoint },
      isFifo: endpoint.endsWith(".fifo"),
      timeoutSeconds,
      visibilitySeconds,
      report: reports.find(({ id }) => id === endpoint),
      resentAt: reports.find(({ id }) => id === resendId(endpoint))?.resent_at,
      content,
    };
    return { subscription, queue };
  }
  const results = await Promise.all(subscriptions.map(readSubscription));
  return {
    topic: {
      subscriptions: results.map(({ subscription }) => subscription),
      inboxes,
      hasOtherComponent: subscriptions.some(({ isOfOtherComponent }) => isOfOtherComponent),
      hidesSubscribers: inboxes.length > 0 && mayHideOwnSubscribers(subscriptions),
    },
    queues: results.flatMap(({ queue }) => queue ?? []),
  };
}
