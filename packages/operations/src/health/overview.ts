// The overview and its parts that have a route of their own: read, judge, remember.
import { readOverviewFlags } from "@todoke/core/ops/overview-flags";
import { readLatestSamples } from "@todoke/core/ops/samples";
import { readSweeperState } from "@todoke/core/ops/sweeper-state";
import { readDefinitions } from "@todoke/core/telemetry/definitions";
import { readDeploys } from "../activity/deploys.ts";
import { noCache } from "../base/cache.ts";
import type { HealthContext, ScheduleContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readGroups } from "../dead-letters/groups.ts";
import type { QueueFacts, SubscriptionFacts } from "../retrying/queue-facts.ts";
import type { Facts } from "./facts.ts";
import { readFirstRound, readSweeperFacts } from "./read/first-round.ts";
import type { IgnoredReading } from "./read/ignored.ts";
import { completeQueue } from "./read/queues.ts";
import { readSecondRound } from "./read/second-round.ts";
import { required, type Sources } from "./read/sources.ts";
import { readTopic } from "./read/subscribers.ts";
import { judgeSubscriberQueue } from "./rules/give-ups.ts";
import { compareSubscribers } from "./rules/handlers.ts";
import { judge } from "./rules/judge.ts";
import { nextMemory } from "./rules/parts.ts";
import { judgeSubscriber } from "./rules/subscribers.ts";
import { judgeSweeper } from "./rules/sweeper.ts";

/**
 * Finds the current causes on the whole path of an event, from the queue to the subscribers.
 * If SQS, SNS or Lambda does not answer, the answer says so and has everything else.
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
}> {
  const flagged = readOverviewFlags(context);
  const [store, first] = await Promise.all([
    required(flagged).then(({ watch }) => sources.openMemory(watch)),
    readFirstRound(query, flagged, sources, context),
  ]);
  const facts = await readSecondRound(first, store.memory, sources, context);
  const { overview, memory } = judge(facts, store.memory);
  const { pipeline, subscribers = [] } = overview;
  const parts = [pipeline.consumer, pipeline.publishing, ...subscribers.map((one) => one.progress)];
  await store.save(memory, parts.some(hasWork));
  return { overview, ignored: first.ignored, facts };
}

const hasWork = (progress: c.Progress | undefined): boolean => Boolean(progress?.waiting);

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
  const complete = await Promise.all(
    queues.map((one) => completeQueue(one, memory, sources, context)),
  );
  const judged = complete.map((queue) => judgeSubscriberQueue(queue, memory, topic));
  await save(nextMemory(memory, judged), judged.map((one) => one.progress).some(hasWork));
  const compared = compareSubscribers({ topic, queues, definitions, deployedAt: deploys[0]?.at });
  const subscribers = topic.subscriptions.map((facts) => ({
    shown: judgeSubscriber(facts, judged, compared),
    facts,
  }));
  return { subscribers, queues };
}

export const readSweeper = async (context: ScheduleContext): Promise<c.Sweeper> =>
  judgeSweeper(await readSweeperFacts(readSweeperState(context), context), context.clock());
