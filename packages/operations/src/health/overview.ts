// Builds the overview, and the parts of it that have a route of their own. The steps are: read the
// facts (read/), judge them (rules/), and save the samples for the next time (memory.ts).

import { readOverviewFlags } from "@todoke/core/ops/overview-flags";
import { readLatestSamples } from "@todoke/core/ops/samples";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import { readDefinitions } from "@todoke/core/telemetry/definitions";
import { readDeploys } from "../activity/deploys.ts";
import { noCache } from "../base/cache.ts";
import type { HealthContext, ScheduleContext } from "../base/context.ts";
import { withReadDeadline } from "../base/deadline.ts";
import type * as c from "../contract.ts";
import { readGroups } from "../dead-letters/groups.ts";
import type { IgnoredReading } from "../ignored/read.ts";
import type { QueueFacts, SubscriptionFacts } from "../retrying/queue-facts.ts";
import type { Facts } from "./facts.ts";
import { readFirstRound, readSweeperFacts } from "./read/first-round.ts";
import { completeQueue } from "./read/queues.ts";
import { readSecondRound } from "./read/second-round.ts";
import type { Sources } from "./read/sources.ts";
import { readTopic } from "./read/subscribers.ts";
import { judgeSubscriberQueue } from "./rules/give-ups.ts";
import { compareSubscribers } from "./rules/handlers.ts";
import { judgeOverview } from "./rules/judge.ts";
import { buildNextMemory } from "./rules/parts.ts";
import { judgeSubscriber } from "./rules/subscribers.ts";
import { judgeSweeper } from "./rules/sweeper.ts";
import type { TimerLimit } from "./rules/timers.ts";

/**
 * Finds the current causes on the whole path of an event, from the queue to the subscribers.
 * If SQS, SNS or Lambda does not answer, the overview says so and has everything else.
 *
 * @returns also what the sweeper's other tasks need
 * @throws ApiProblem `unavailable`, or the SDK's error, if DynamoDB does not answer
 */
export async function readOverview(
  query: c.OverviewQuery,
  sources: Sources,
  context: HealthContext,
): Promise<{
  readonly overview: c.Overview;
  readonly ignored: IgnoredReading;
  readonly facts: Facts;
  readonly timerLimit: TimerLimit;
}> {
  const flagsPromise = readOverviewFlags(context);
  const [store, firstFacts] = await Promise.all([
    withReadDeadline(flagsPromise).then(({ watch }) => sources.openMemory(watch)),
    readFirstRound(query, flagsPromise, sources, context),
  ]);
  const facts = await readSecondRound(firstFacts, store.memory, sources, context);
  const { overview, memory, timerLimit } = judgeOverview(facts, store.memory);
  const { pipeline, subscribers = [] } = overview;
  const parts = [
    pipeline.consumer,
    pipeline.publishing,
    ...subscribers.map((subscriber) => subscriber.progress),
  ];
  await store.save(memory, parts.some(hasUnfinishedWork));
  return { overview, ignored: firstFacts.ignored, facts, timerLimit };
}

const hasUnfinishedWork = (progress: c.Progress | undefined): boolean => Boolean(progress?.waiting);

/** Every subscriber of the topic, with the facts from which it is judged. */
export async function readSubscribers(
  sources: Sources,
  context: HealthContext,
): Promise<{
  subscribers: { shown: c.Subscriber; facts: SubscriptionFacts }[];
  queues: QueueFacts[];
}> {
  const [{ memory, save }, { topic, queues }, definitions, deploys] = await Promise.all([
    readLatestSamples(context).then(sources.openMemory),
    readTopic(readGroups("undelivered", noCache, context), sources, context),
    readDefinitions(context, { isConsistent: false }),
    readDeploys(context, sources.cache).catch(() => []),
  ]);
  const completeQueues = await Promise.all(
    queues.map((queue) => completeQueue(queue, memory, sources, context)),
  );
  const judgedQueues = completeQueues.map((queue) => judgeSubscriberQueue(queue, memory, topic));
  await save(
    buildNextMemory(memory, judgedQueues),
    judgedQueues.map((queue) => queue.progress).some(hasUnfinishedWork),
  );
  const handlerMismatches = compareSubscribers({
    topic,
    queues,
    definitions,
    deployedAt: deploys[0]?.at,
  });
  const subscribers = topic.subscriptions.map((facts) => ({
    shown: judgeSubscriber(facts, judgedQueues, handlerMismatches),
    facts,
  }));
  return { subscribers, queues };
}

export const readSweeper = async (context: ScheduleContext): Promise<c.Sweeper> =>
  judgeSweeper(await readSweeperFacts(readSweeperState(context), context), context.clock());
