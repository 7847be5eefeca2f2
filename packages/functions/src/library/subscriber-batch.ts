// One batch of a subscriber's queue: the order of its messages, and what is left for SQS to retry.
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { receiveCount } from "@todoke/core/messages/message";
import { messageGroupOf } from "@todoke/core/messages/message-group";
import type { EndOfBatch, RetryingEvent } from "@todoke/core/retrying/retry-later";
import { retryRow } from "@todoke/core/retrying/rows";
import type { ReceivedNotification, SubscriberOutcome } from "@todoke/core/subscriber/subscriber";
import { createTimeBudget } from "@todoke/core/subscriber/time-budget";
import type { SQSRecord } from "aws-lambda";
import pMap from "p-map";

/** The handler was not called. That is no failure of the subscriber, so there is no error. */
interface NotStarted {
  readonly kind: "given-back";
  readonly why: "out_of_time" | "behind_a_failure";
  readonly error?: undefined;
  readonly thrown?: undefined;
}

export interface Delivery {
  readonly record: SQSRecord;
  /** Undefined if Todoke has not published the message. */
  readonly notification: ReceivedNotification | undefined;
}

export interface Handled extends Delivery {
  readonly outcome: SubscriberOutcome | NotStarted;
}

/** @returns an outcome for each delivery, group by group */
export async function handleBatch(
  deliveries: readonly Delivery[],
  timeLeft: TimeLeft,
  handle: (delivery: Delivery) => Promise<SubscriberOutcome>,
): Promise<Handled[]> {
  const budget = createTimeBudget(timeLeft);
  const outcomeOf = async (delivery: Delivery, before?: Handled): Promise<Handled["outcome"]> => {
    // The rest of a FIFO group must not overtake a message that is retried.
    if (before?.outcome.kind === "given-back")
      return { kind: "given-back", why: "behind_a_failure" };
    if (!budget.hasTimeForNext()) return { kind: "given-back", why: "out_of_time" };
    return budget.spend(() => handle(delivery));
  };
  const handleInOrder = async (group: readonly Delivery[]) => {
    const handled: Handled[] = [];
    for (const delivery of group)
      handled.push({ ...delivery, outcome: await outcomeOf(delivery, handled.at(-1)) });
    return handled;
  };
  const groups = Map.groupBy(deliveries, ({ record }) => messageGroupOf(record) ?? record);
  // All groups of a batch start at once. Otherwise slow failures could use up the time in each
  // delivery, and a notification behind them would become undelivered without one try.
  return (await pMap(groups.values(), handleInOrder, { concurrency: limits.batchSize })).flat();
}

const rowOf = ({ eventSourceARN, messageId }: SQSRecord) =>
  retryRow({ queueArn: eventSourceARN }, messageId);

/** @param receivedAt epoch milliseconds */
export function endOfBatch(handled: readonly Handled[], receivedAt: number): EndOfBatch {
  const retrying = handled.flatMap(({ record, notification, outcome }): RetryingEvent | [] => {
    if (outcome.kind !== "given-back") return [];
    const { why: reason, error, thrown } = outcome;
    return {
      row: rowOf(record),
      record,
      eventId: notification?.eventId,
      eventType: notification?.eventType,
      reason,
      // The row keeps the last real error, for the case that the notification becomes undelivered.
      error: reason === "claimed" ? undefined : error,
      thrown,
    };
  });
  const finished = handled.filter(
    ({ record, outcome }) => outcome.kind !== "given-back" && receiveCount(record) > 1,
  );
  return {
    receivedAt,
    failed: retrying.map(({ record }) => record),
    retrying,
    finishedRows: finished.map(({ record }) => rowOf(record)),
  };
}
