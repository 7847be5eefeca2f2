import { GetSubscriptionAttributesCommand, type SNSClient } from "@aws-sdk/client-sns";
import { ListQueueTagsCommand } from "@aws-sdk/client-sqs";
import { listSubscriptions, type Subscription } from "@todoke/api/base/subscriptions";
import { kinds } from "@todoke/core/ops/kinds";
import { opsTableOf, queryOpsRows } from "@todoke/core/ops/store";
import type { Clients } from "./clients.ts";
import { type Findings, failure, isMissing, ok, REDEPLOY, warning } from "./finding.ts";
import { queueName } from "./queues.ts";
import type { DeployedComponent } from "./stage.ts";

/** What `subscribe` has made. */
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
): Promise<Subscriber[]> {
  const { rows } = await queryOpsRows(kinds.subscriberInbox, opsTableOf(dynamodb, ops));
  const queues = { events: queue, deadLetters: deadLetterQueue };
  const tables = { Ops: ops };
  const all = await listSubscriptions({
    sns,
    sqs,
    topicArn: topic,
    queues,
    tables,
    clock: Date.now,
  });
  const subscribers = rows.map(({ id: inbox }): Subscriber => {
    const found = all.find((one) => one.inbox === inbox);
    return {
      inbox,
      subscription: found?.queueUrl ? { ...found, queueUrl: found.queueUrl } : undefined,
    };
  });
  if (subscribers.every(({ subscription }) => subscription)) return subscribers;
  // The list hides a denied read of the tags. That must not look like a deleted subscription.
  for (const { own, queueUrl: QueueUrl } of all) {
    if (own || QueueUrl === undefined) continue;
    await sqs.send(new ListQueueTagsCommand({ QueueUrl })).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
  }
  return subscribers;
}

export async function checkSubscription(
  { subscriptionArn: SubscriptionArn }: Subscription,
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
    Object.keys(JSON.parse(Attributes.FilterPolicy || "{}")).length > 0 &&
      warning(
        "SNS drops what its filter policy does not match.",
        "Remove it, unless you want that.",
      ),
    ok("What SNS cannot deliver is stored as undelivered."),
  ];
}
