import { isoTime } from "@todoke/core/base/time";
import type * as c from "../../contract.ts";
import { findOldestReadTime } from "../../retrying/counted-at.ts";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import type { Facts } from "../facts.ts";
import { findCauses } from "./causes.ts";
import { judgeConsumerQueue, judgeSubscriberQueue } from "./give-ups.ts";
import { compareSubscribers } from "./handlers.ts";
import { findOutages } from "./outages.ts";
import { buildNextMemory, judgePublishing, type Memory } from "./parts.ts";
import { withRecovering } from "./recovering.ts";
import { selectFailedRows } from "./retries.ts";
import { judgeSubscriber } from "./subscribers.ts";
import { judgeSweeper } from "./sweeper.ts";
import { findTimerLimit, type TimerLimit } from "./timers.ts";
import { findLastEventTime, summarizeRecentWork } from "./traffic.ts";

/**
 * Turns the facts into the overview, for the page and for the alerts. The function is pure: nothing
 * in this folder makes a call, reads a clock or changes an argument. The result holds payload,
 * which `filterForRole` hides from viewers.
 *
 * @param before the `memory` of the last result, or `{}`
 */
export function judgeOverview(
  facts: Facts,
  before: Memory,
): { overview: c.Overview; memory: Memory; timerLimit: TimerLimit } {
  const { queues, topic, backlog, probed, now } = facts;
  const [eventQueue, ...otherQueues] = queues;
  const work = summarizeRecentWork(facts);
  const consumerQueue = judgeConsumerQueue(facts, before, work.perMinute.finished);
  const subscriberQueues = otherQueues.map((queue) => judgeSubscriberQueue(queue, before, topic));
  const outages = findOutages(facts, selectFailedRows(consumerQueue.rows));
  const publishing = judgePublishing(facts, outages, before);
  const sweeper = judgeSweeper(facts.sweeper, now);
  // Not the sum of the two: while the sweeper imports the queue, a notification is both stored and
  // queued.
  const undelivered = Math.max(facts.undelivered.stored, facts.undelivered.queued);
  const last_event_at = findLastEventTime(facts);
  const unanswered = new Set(facts.unanswered);
  if (!probed.isKnown) unanswered.add("Lambda");
  const knowsSubscribers = topic !== undefined && !topic.hidesSubscribers;
  const compared = compareSubscribers(facts);
  const causes = findCauses({
    ...facts,
    ...outages,
    consumerQueue,
    subscriberQueues,
    compared,
    publishing: publishing.progress,
    sweeper,
    runs: facts.sweeper.runs,
    undelivered,
    undeliveredWithoutRow: undelivered - facts.undelivered.stored,
  });

  const overview: c.Overview = {
    causes,
    unanswered: [...unanswered].toSorted(),
    fifo: eventQueue.isFifo || undefined,
    is_new:
      last_event_at === undefined && !mayHaveMessages(eventQueue) && backlog.pending.count === 0,
    pipeline: {
      consumer: withRecovering(consumerQueue.progress, "consumer", causes),
      publishing: withRecovering(publishing.progress, "topic", causes),
      recorded_per_minute: Math.ceil(work.perMinute.recorded),
      ignored_per_minute: Math.ceil(work.perMinute.ignored),
      last_event_at,
    },
    event_queue: eventQueue.content && {
      waiting: eventQueue.content.waiting,
      in_flight: eventQueue.content.in_flight,
      oldest_at: consumerQueue.progress.oldest_at,
      recorded: work.recorded,
      refused: work.refused,
    },
    subscribers: topic?.subscriptions.map((subscription) =>
      judgeSubscriber(subscription, subscriberQueues, compared),
    ),
    consumer: facts.consumer,
    backlog,
    retrying: knowsSubscribers ? countRetrying(queues) : undefined,
    retrying_by: {
      consumer: countRetrying([eventQueue]),
      subscribers: knowsSubscribers ? countRetrying(otherQueues) : undefined,
      redriven: consumerQueue.rows.filter(({ redriven }) => redriven).length || undefined,
    },
    sweeper,
    dead_letters: facts.deadLetters,
    undelivered,
    groups: facts.groups,
    deployed_at: facts.deployedAt,
    log_url: facts.logUrl,
    counted_at: findOldestCountTime(facts),
  };
  return {
    overview,
    memory: buildNextMemory(before, [consumerQueue, publishing, ...subscriberQueues]),
    timerLimit: findTimerLimit(facts, consumerQueue),
  };
}

export const mayHaveMessages = ({ content }: QueueFacts): boolean =>
  content === undefined || content.waiting + content.in_flight > 0;

function countRetrying(queues: readonly QueueFacts[]): c.Count | undefined {
  const lists = queues.flatMap(({ content }) => content?.retries ?? []);
  const isKnown = lists.length === queues.length && !lists.some((retries) => retries.isUnread);
  if (!isKnown) return undefined;
  return {
    count: lists.reduce((sum, { rows }) => sum + rows.length, 0),
    capped: lists.some(({ isCapped }) => isCapped),
  };
}

function findOldestCountTime({ queues, backlogCountedAt }: Facts): string | undefined {
  const retriesCountedAt = findOldestReadTime(
    queues.flatMap(({ content }) => content?.retries ?? []),
  );
  const backlogTime = backlogCountedAt === undefined ? undefined : isoTime(backlogCountedAt);
  // Undefined sorts last.
  return [retriesCountedAt, backlogTime].toSorted()[0];
}
