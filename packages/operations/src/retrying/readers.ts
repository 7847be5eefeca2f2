// A "reader" is a function that reads a queue, and so can have retrying events: the consumer, or a
// subscriber.
import type { QueueReader } from "@todoke/core/ops/kinds";
import { listSubscriberInboxes } from "@todoke/core/ops/subscribers";
import type { OperationsContext } from "../base/context.ts";
import { withDeadline } from "../base/deadline.ts";
import {
  listSubscriptions,
  mayHideOwnSubscribers,
  type Subscription,
} from "../base/subscriptions.ts";

/** The consumer or a subscriber, with its queue. */
export interface Reader {
  /** `consumer`, or `subscriber:NAME`. */
  readonly name: string;
  readonly key: QueueReader;
  readonly queueUrl: string;
}

/**
 * The list of retrying events is needed most during an outage, so it does not wait long for SNS or
 * SQS.
 */
export const OPTIONAL_READ_MILLISECONDS = 3_000;

export const createConsumerReader = ({ queues }: OperationsContext): Reader => ({
  name: "consumer",
  key: "consumer",
  queueUrl: queues.events,
});

/** @returns the subscribers that `subscribe` has made, or undefined if SNS or SQS does not name them */
export async function listOwnSubscriptions(
  context: OperationsContext,
): Promise<Subscription[] | undefined> {
  const listing = withDeadline(OPTIONAL_READ_MILLISECONDS, "SNS", listSubscriptions(context));
  const subscriptions = await listing.catch(() => undefined);
  if (subscriptions === undefined) return undefined;
  const isUnknown =
    mayHideOwnSubscribers(subscriptions) && (await listSubscriberInboxes(context)).length > 0;
  return isUnknown ? undefined : subscriptions.filter(({ own }) => own);
}

/** Only the subscribers that `subscribe` has made can write retry rows. */
export async function listSubscriberReaders(
  context: OperationsContext,
): Promise<Reader[] | undefined> {
  const subscriptions = await listOwnSubscriptions(context);
  return subscriptions?.flatMap(({ name, endpoint, queueUrl }) =>
    queueUrl ? { name: `subscriber:${name}`, key: { queueArn: endpoint }, queueUrl } : [],
  );
}
