// The first round of reads for the overview: the facts that it always needs, read in parallel.

import { MINUTE_MILLISECONDS } from "@todoke/core/base/durations";
import { limits } from "@todoke/core/base/limits";
import { sumCounts } from "@todoke/core/base/sum";
import type { OverviewFlags } from "@todoke/core/ops/overview-flags";
import { listRuns } from "@todoke/core/ops/sweeper-runs";
import { readLostWork } from "@todoke/core/telemetry/lost-work-row";
import { findRollbackStreakStart } from "@todoke/core/telemetry/rollbacks";
import { readDeploys } from "../../activity/deploys.ts";
import { type Cache, noCache } from "../../base/cache.ts";
import type { HealthContext, ScheduleContext } from "../../base/context.ts";
import { READ_TIMEOUT_MILLISECONDS, withDeadline, withReadDeadline } from "../../base/deadline.ts";
import type * as c from "../../contract.ts";
import {
  countDeadLetters,
  type Groups,
  readGroups,
  readUrgentGroups,
} from "../../dead-letters/groups.ts";
import { countUnreadMessages, NONE_QUEUED } from "../../dead-letters/unread.ts";
import { type IgnoredReading, readIgnored } from "../../ignored/read.ts";
import { trackIgnored } from "../../ignored/rule.ts";
import { buildLogUrl } from "../../lookup/event-detail.ts";
import type { QueueFacts } from "../../retrying/queue-facts.ts";
import { readConsumerAfter } from "../consumer.ts";
import type { FirstFacts, SweeperFacts } from "../facts.ts";
import { readFigures } from "../metrics.ts";
import { readBacklog } from "./backlog.ts";
import { readPauseRedriveTime } from "./pause-redrive.ts";
import { readQueueContent } from "./queues.ts";
import type { Sources } from "./sources.ts";
import { readTopic } from "./subscribers.ts";
import { countWithoutRows } from "./without-rows.ts";

/** More cards would hide the other causes. The Dead letters page lists all groups. */
const GROUPS = 5;

export async function readFirstRound(
  { counts }: c.OverviewQuery,
  flagsPromise: Promise<OverviewFlags>,
  sources: Sources,
  context: HealthContext,
): Promise<FirstFacts & { readonly ignored: IgnoredReading }> {
  const { cache } = sources;
  const countCache = counts === "cached" ? cache : noCache;
  const unanswered = new Set<c.Overview["unanswered"][number]>();
  const readOptional = <T>(service: "SQS" | "SNS" | "Lambda", read: Promise<T>) =>
    withDeadline(READ_TIMEOUT_MILLISECONDS, service, read).catch((error: unknown) => {
      unanswered.add(service);
      return context.logFallback?.(`${service} not read`, error);
    });

  const sweeperFlag = flagsPromise.then(({ sweeper }) => sweeper);
  const readConsumer = async () =>
    readConsumerAfter((await flagsPromise).consumerPause, cache, context);
  const undelivered = readGroups("undelivered", countCache, context);
  const [
    { report, ignoredItems, ...reports },
    backlog,
    sweeper,
    openRows,
    content,
    inDeadLetterQueue = NONE_QUEUED,
    inUndeliveredQueue = NONE_QUEUED,
    topicAndQueues,
    consumer,
    deploys,
  ] = await Promise.all([
    withReadDeadline(readReports(flagsPromise, context)),
    withReadDeadline(readBacklog(countCache, context)),
    withReadDeadline(readSweeperFacts(sweeperFlag, context)),
    withReadDeadline(readDeadLetters(undelivered, countCache, context)),
    readOptional("SQS", readQueueContent(context.queues.events, "consumer", sources, context)),
    readOptional("SQS", countUnreadMessages("dead_letter", context)),
    readOptional("SQS", countUnreadMessages("undelivered", context)),
    readOptional("SNS", readTopic(undelivered, sources, context)),
    context.consumer && readOptional("Lambda", readConsumer()),
    readOptional("Lambda", readDeploys(context, cache)),
  ]);
  const [ignored, queuedDeadLetters, queuedUndelivered, pauseRedrivenAt] = await Promise.all([
    readIgnored(ignoredItems, cache, context),
    withReadDeadline(
      countWithoutRows("dead_letter", openRows.deadLetters.count, inDeadLetterQueue, context),
    ),
    withReadDeadline(
      countWithoutRows("undelivered", openRows.undelivered, inUndeliveredQueue, context),
    ),
    withReadDeadline(readPauseRedriveTime(openRows.deadLetters, context)),
  ]);
  const eventQueue: QueueFacts = {
    subscriber: undefined,
    isFifo: context.queues.events.endsWith(".fifo"),
    timeoutSeconds: limits.consumerTimeoutSeconds,
    visibilitySeconds: limits.visibilitySeconds,
    report,
    content,
  };
  return {
    ...reports,
    ...backlog,
    unanswered: [...unanswered],
    queues: [eventQueue, ...(topicAndQueues?.queues ?? [])],
    topic: topicAndQueues?.topic,
    consumer,
    deployedAt: deploys?.[0]?.at,
    ignored,
    lastRecorded: ignored.minutes.flatMap(({ lasts }) => lasts),
    ignoredTypes: trackIgnored(ignored.saved, ignored.minutes).types,
    logUrl: buildLogUrl(context),
    sweeper,
    deadLetters: openRows.deadLetters,
    pauseRedrivenAt,
    queuedDeadLetters,
    undelivered: { stored: openRows.undelivered, queued: queuedUndelivered },
    groups: openRows.groups,
  };
}

/** The counters and flags that the functions have written. */
async function readReports(flagsPromise: Promise<OverviewFlags>, context: HealthContext) {
  const now = context.clock();
  const [{ points, finishedAt, items: minuteItems }, flags, lostWork] = await Promise.all([
    readFigures("minute", now - (limits.recentMinutes - 1) * MINUTE_MILLISECONDS, now, context),
    flagsPromise,
    readLostWork(context),
  ]);
  const progress = flags.consumerProgress;
  return {
    report: { ...progress, finished_at: Math.max(finishedAt, progress?.finished_at ?? 0) },
    webhooks: flags.webhooks,
    lostWork,
    definitions: flags.definitions,
    alertError: flags.alerts?.error,
    rolledBackSince: findRollbackStreakStart(flags.rollbacks),
    ignoredItems: { flag: flags.ignoredTypes, minuteItems },
    minutes: points,
    minutesReadAt: now,
  };
}

export async function readSweeperFacts(
  flagPromise: Promise<SweeperFacts["flag"]>,
  context: ScheduleContext,
): Promise<SweeperFacts> {
  const [flag, { rows }] = await Promise.all([flagPromise, listRuns({ limit: 3 }, context)]);
  return { flag, runs: rows, intervalSeconds: context.settings.sweepIntervalSeconds };
}

async function readDeadLetters(
  undeliveredPromise: Promise<Groups>,
  cache: Cache,
  context: HealthContext,
) {
  const [deadLetterGroups, undelivered] = await Promise.all([
    readGroups("dead_letter", cache, context),
    undeliveredPromise,
  ]);
  const [deadLetters, ...groups] = await Promise.all([
    // From the same read as the groups, so that the cards and the tile agree.
    countDeadLetters(context, deadLetterGroups.counters),
    readUrgentGroups(deadLetterGroups, GROUPS),
    readUrgentGroups(undelivered, GROUPS),
  ]);
  return { deadLetters, undelivered: sumCounts(undelivered.all), groups: groups.flat() };
}
