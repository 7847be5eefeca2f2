import type * as c from "../../contract.ts";
import type { SubscriptionFacts, TopicFacts } from "../../retrying/queue-facts.ts";
import { selectErrorRows } from "./explain.ts";
import type { Compared } from "./handlers.ts";
import type { JudgedQueue } from "./parts.ts";
import { summarizeFailures } from "./retries.ts";

/**
 * A subscription of the topic, with its progress, its failures and its undelivered notifications.
 */
export function judgeSubscriber(
  { isConfirmed, queueArn, inbox, ...shown }: SubscriptionFacts,
  queues: readonly JudgedQueue[],
  handlerComparisons: Compared,
): c.Subscriber {
  // Only a subscription that `subscribe` has made has a `queueArn`. So for another app's queue,
  // nothing is found here, and its progress is not judged: that app may read it once a day on
  // purpose.
  const queue = queues.find(({ key }) => key === queueArn);
  const progress = queue?.progress;
  const failing = queue && summarizeSubscriberErrors(queue);
  const { notes = [] } = handlerComparisons.get(queueArn) ?? {};
  const chooseState = (): c.Subscriber["state"] => {
    if (!isConfirmed) return "unconfirmed";
    if (failing || progress?.state === "stalled") return "failing";
    if (progress?.state === "behind") return "behind";
    if (shown.undelivered > 0 || progress?.giving_up) return "undelivered";
    // `waiting` is undefined if the endpoint is no queue, or its messages could not be counted.
    return shown.waiting !== undefined && progress?.state !== "unknown" ? "ok" : "unknown";
  };
  return {
    ...shown,
    state: chooseState(),
    progress,
    oldest_at: (progress ?? shown).oldest_at,
    failing,
    ...(notes.length > 0 && { notes: notes.map(({ kind, type }) => ({ kind, event_type: type })) }),
  };
}

export function summarizeSubscriberErrors({ rows }: JudgedQueue): c.Subscriber["failing"] {
  const errors = selectErrorRows(rows);
  if (errors.length === 0) return undefined;
  return {
    ...summarizeFailures(errors),
    failures: errors.reduce((sum, { attempts }) => sum + attempts, 0),
  };
}

/**
 * The names of the subscribers that `subscribe` has made, and whose subscription or queue is gone.
 */
export const findMissingSubscribers = ({ inboxes, subscriptions }: TopicFacts): string[] =>
  inboxes
    .filter((table) => !subscriptions.some(({ inbox }) => inbox === table))
    // SST names the table APP-STAGE-NAMEInboxTable-SUFFIX.
    .map((table) => /(\w+)Inbox(Table-\w+)?$/.exec(table)?.[1] ?? table);
