// For `todoke check`: finds a component's subscribers, and checks their SNS subscriptions.
import { GetSubscriptionAttributesCommand, type SNSClient } from "@aws-sdk/client-sns";
import { ListQueueTagsCommand } from "@aws-sdk/client-sqs";
import { listSubscriberInboxes } from "@todoke/core/ops/subscribers";
import { toOpsTable } from "@todoke/core/ops/table";
import { isFilterForTypesTag } from "@todoke/core/subscriber/filter";
import { listSubscriptions, type Subscription } from "@todoke/operations/base/subscriptions";
import type { Clients } from "./clients.ts";
import {
  type Finding,
  type Findings,
  failure,
  isMissing,
  ok,
  REDEPLOY,
  warning,
} from "./finding.ts";
import { queueName } from "./queues.ts";
import type { DeployedComponent } from "./stage.ts";

/** A subscriber that the component's `subscribe` method has created. */
export interface Subscriber {
  readonly inbox: string;
  /** Undefined if its subscription or its queue is gone. */
  readonly subscription: (Subscription & { readonly queueUrl: string }) | undefined;
}

/**
 * A deploy lists the subscribers' inboxes in Ops. The topic alone would not show a subscriber
 * whose subscription was deleted, and it may also serve other components.
 */
export async function findSubscribers(
  { ops, topic, queue, deadLetterQueue }: DeployedComponent,
  { dynamodb, sns, sqs }: Clients,
): Promise<{ readonly subscribers: Subscriber[]; readonly otherQueues: string[] }> {
  const inboxes = await listSubscriberInboxes(toOpsTable(dynamodb, ops));
  const queues = { events: queue, deadLetters: deadLetterQueue };
  const tables = { Ops: ops };
  const subscriptions = await listSubscriptions({
    sns,
    sqs,
    topicArn: topic,
    queues,
    tables,
    clock: Date.now,
  });
  const subscribers = inboxes.map((inbox): Subscriber => {
    const match = subscriptions.find((subscription) => subscription.inbox === inbox);
    return {
      inbox,
      subscription: match?.queueUrl ? { ...match, queueUrl: match.queueUrl } : undefined,
    };
  });
  const otherQueues = subscriptions
    .filter((subscription) => subscription.isOfOtherComponent)
    .map((subscription) => subscription.endpoint);
  if (subscribers.every(({ subscription }) => subscription)) return { subscribers, otherQueues };
  // A subscription seems to be missing. But `listSubscriptions` hides the error if it may not read
  // a queue's tags. Read them again, so that a denied read throws and does not look like a deleted
  // subscription.
  for (const { own, queueUrl: QueueUrl } of subscriptions) {
    if (own || QueueUrl === undefined) continue;
    await sqs.send(new ListQueueTagsCommand({ QueueUrl })).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
  }
  return { subscribers, otherQueues };
}

export async function checkSubscription(
  { subscriptionArn: SubscriptionArn, typesTag }: Subscription,
  undelivered: string,
  sns: SNSClient,
): Promise<Findings> {
  const { Attributes = {} } = await sns.send(
    new GetSubscriptionAttributesCommand({ SubscriptionArn }),
  );
  const { deadLetterTargetArn = "" } = JSON.parse(Attributes.RedrivePolicy || "{}");
  return [
    queueName(deadLetterTargetArn) !== queueName(undelivered) &&
      failure("What SNS cannot deliver is not stored as undelivered.", REDEPLOY),
    // https://docs.aws.amazon.com/sns/latest/dg/sns-large-payload-raw-message-delivery.html
    Attributes.RawMessageDelivery === "true" &&
      warning(
        "With raw delivery, SNS drops the subject, and refuses more than ten attributes.",
        "Turn raw delivery off.",
      ),
    checkFilter(Attributes, typesTag),
    ok("What SNS cannot deliver is stored as undelivered."),
  ];
}

function checkFilter(
  attributes: Readonly<Record<string, string>>,
  typesTag: string | undefined,
): Finding | undefined {
  const keys = Object.keys(JSON.parse(attributes.FilterPolicy || "{}"));
  if (typesTag === undefined) {
    if (keys.length === 0) return undefined;
    return warning(
      "SNS drops what its filter policy does not match.",
      "Remove it, or use types in subscribe, unless you want that.",
    );
  }
  if (isFilterForTypesTag(attributes, typesTag)) return undefined;
  return warning("Its filter policy differs from its types.", REDEPLOY);
}

/** @param handlers from the function's answer to a probe */
export function checkHandlers({ types }: Subscription, handlers: unknown): Findings {
  if (types === undefined || !Array.isArray(handlers)) return [];
  const missing = handlers.filter((type) => !types.includes(type));
  return [
    missing.length > 0 &&
      warning(
        `It has handlers for types that SNS does not deliver to it: ${missing.join(", ")}.`,
        "Add them to types in subscribe, and replay the events that it has missed.",
      ),
  ];
}
