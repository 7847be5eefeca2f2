// What one look at the queues has found. The overview and the check for missed notifications both judge it.
// A number that is a time has epoch milliseconds.
import type { ProgressColumns } from "@todoke/core/ops/columns";
import type { OldestMessage } from "../base/context.ts";
import type * as c from "../contract.ts";
import type { Retries } from "./rows.ts";

export interface MessagingFacts {
  /** The consumer's queue, and that of each subscriber which `subscribe` has made. */
  readonly queues: readonly [consumer: QueueFacts, ...subscribers: QueueFacts[]];
  /** Undefined if SNS did not answer. */
  readonly topic: TopicFacts | undefined;
}

/** A queue, and the function that reads it. */
export interface QueueFacts {
  /** Undefined for the consumer. */
  readonly subscriber: { readonly name: string; readonly queueArn: string } | undefined;
  readonly isFifo: boolean;
  readonly timeoutSeconds: number;
  readonly visibilitySeconds: number;
  /**
   * The progress that the function has reported. Undefined for a subscriber that has never run, or
   * is not made with `createSubscriber`.
   */
  readonly report: ProgressColumns | undefined;
  /** When an operator last sent the subscriber's undelivered notifications again. */
  readonly resentAt?: number | undefined;
  /** Undefined if SQS did not answer. */
  readonly content: QueueContent | undefined;
}

export interface QueueContent {
  /** The queue is judged at this time, because a probe can take longer than a timeout. */
  readonly readAt: number;
  readonly waiting: number;
  /** The part of `waiting` that SQS does not deliver yet. */
  readonly delayed: number;
  readonly in_flight: number;
  readonly oldest: OldestMessage | undefined;
  /** CloudWatch has found no message that was sent before this time. Unlike `oldest`, it is also set for an age of 0. */
  readonly noneBefore?: number | undefined;
  readonly retries: Retries;
}

export interface TopicFacts {
  readonly subscriptions: readonly SubscriptionFacts[];
  /** The inbox tables of all deployed subscribers. */
  readonly inboxes: readonly string[];
  /** Another component has a subscriber on this topic, and so publishes there too. */
  readonly hasOtherComponent?: boolean;
  /** Subscribers are deployed, but SQS has denied the tags that tell which subscriptions are theirs. */
  readonly hidesSubscribers?: boolean;
}

export interface SubscriptionFacts
  extends Pick<
    c.Subscriber,
    "name" | "protocol" | "types" | "waiting" | "oldest_at" | "undelivered" | "groups"
  > {
  readonly isConfirmed: boolean;
  /** Set only if `subscribe` has made the subscription. */
  readonly queueArn: string | undefined;
  readonly inbox: string | undefined;
}
