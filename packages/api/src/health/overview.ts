import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import { flags, kinds } from "@todoke/core/ops/kinds";
import { getOpsRow } from "@todoke/core/ops/store";
import { pauseOf, type SweepRun } from "@todoke/core/sweeper/runs";
import { listNewest } from "../activity/activity.ts";
import { recordDeploy } from "../activity/deploys.ts";
import { type Cache, noCache } from "../base/cache.ts";
import type { HealthContext, ScheduleContext } from "../base/context.ts";
import { within } from "../base/deadline.ts";
import type * as c from "../contract.ts";
import { countDeadLetters, urgentGroups } from "../dead-letters/groups.ts";
import { logUrl } from "../lookup/event-detail.ts";
import { readBacklog } from "./backlog.ts";
import { causesOf } from "./causes.ts";
import { readConsumer } from "./consumer.ts";
import { readOutages, recurringOf } from "./outages.ts";
import { CONSUMER_LIMITS, judgeConsumer, judgePublishing, readWork } from "./pipeline.ts";
import type { Prober } from "./prober.ts";
import { failuresOf } from "./retries.ts";
import { readQueueState } from "./samples.ts";
import { countNewUndelivered, readSubscribers } from "./subscribers.ts";
import { readIgnoresSince, readLastEventAt } from "./traffic.ts";
import type { Watcher } from "./watch.ts";

const READ_TIMEOUT_MILLISECONDS = 8_000;
/** More cards would hide the other problems. The Dead letters page lists all groups. */
const GROUPS = 5;

/** What one process keeps from one overview to the next. */
export interface Kept {
  readonly probe: Prober;
  readonly cache: Cache;
  readonly watcher: Watcher;
}

/**
 * Finds the current problems on the whole path of an event, from the queue to the subscribers. It
 * takes about fifty small requests, whatever the size of the tables.
 *
 * If SQS, SNS or Lambda does not answer, the answer says so and has everything else.
 *
 * @throws ApiProblem `unavailable`, or the SDK's error, if DynamoDB does not answer
 */
export async function readOverview(
  { counts }: c.OverviewQuery,
  { probe, cache, watcher }: Kept,
  context: HealthContext,
): Promise<c.Overview> {
  const unanswered = new Set<c.Overview["unanswered"][number]>();
  const required = <T>(read: Promise<T>) => within(READ_TIMEOUT_MILLISECONDS, "DynamoDB", read);
  const optional = <T>(service: "SQS" | "SNS" | "Lambda", read: Promise<T>) =>
    within(READ_TIMEOUT_MILLISECONDS, service, read).catch(() => void unanswered.add(service));

  const opening = watcher();
  const [
    watch,
    { runs, ...stored },
    work,
    queue,
    newUndelivered = 0,
    subscribers,
    consumer,
    deploys,
  ] = await Promise.all([
    required(opening),
    required(readTables(counts === "cached" ? cache : noCache, context)),
    required(readWork(context)),
    optional("SQS", readQueueState(context.queues.events, "consumer", cache, context)),
    optional("SQS", countNewUndelivered(context)),
    optional("SNS", readSubscribers(opening, cache, context)),
    context.consumer && optional("Lambda", readConsumer(context, cache)),
    optional("Lambda", recordDeploy(context, cache)),
  ]);
  // Before the probe, which can take longer than a timeout.
  const consuming = judgeConsumer(queue, work, watch, context);
  const { backlog } = stored;
  const deployedAt = deploys?.[0]?.at;
  const hasMessages = !queue || queue.waiting + queue.in_flight > 0;
  const rows = queue?.retries.rows ?? [];
  const isHeldUp = consuming.state === "stalled" || rows.length > 0;
  const probed = await probe({ hasMessages, deployedAt, isHeldUp });
  if (!probed.isKnown) unanswered.add("Lambda");
  const [outages, lastEventAt, ignoresSince] = await required(
    Promise.all([
      readOutages({ probed, failures: failuresOf(rows), backlog, runs }, context),
      readLastEventAt(work.minutes, context),
      readIgnoresSince({ minutes: work.minutes, rows, deployedAt }, cache, context),
    ]),
  );
  const publishing = judgePublishing(backlog, outages, work, watch, context);
  await watch.save();

  const state = {
    ...stored,
    // Not their sum: during an import a notification is in both.
    undelivered: Math.max(stored.undelivered, newUndelivered),
    pipeline: {
      consumer: consuming,
      publishing,
      recorded_per_minute: Math.ceil(work.perMinute.recorded),
      ignored_per_minute: Math.ceil(work.perMinute.ignored),
      last_event_at: lastEventAt,
    },
    event_queue: queue && {
      waiting: queue.waiting,
      in_flight: queue.in_flight,
      oldest_at: consuming.oldest_at,
      recorded: work.recorded,
      refused: work.refused,
    },
    subscribers: subscribers?.items,
    consumer,
  };
  const isFifo = context.queues.events.endsWith(".fifo");
  const causes = causesOf({
    ...state,
    ...outages,
    runs,
    probed,
    missing: subscribers?.missing ?? [],
    consumerReader: {
      progress: consuming,
      rows,
      inFlight: queue?.in_flight ?? 0,
      behindSeconds: CONSUMER_LIMITS.behindSeconds,
      isFifo,
    },
    subscriberReaders: subscribers?.readers ?? new Map(),
    recurring: recurringOf(work.minutes),
    ignoresSince,
    rolledBackSince: work.rolledBackSince,
    alertError: work.alertError,
    now: context.clock(),
  });
  return {
    causes,
    unanswered: [...unanswered].toSorted(),
    fifo: isFifo || undefined,
    is_new: lastEventAt === undefined && !hasMessages && backlog.pending.count === 0,
    ...state,
    deployed_at: deployedAt,
    log_url: logUrl(context),
  };
}

async function readTables(cache: Cache, context: HealthContext) {
  const [backlog, sweeper, runs, dead_letters, failed, undelivered] = await Promise.all([
    readBacklog(cache, context),
    readSweeper(context),
    listNewest(kinds.run, { limit: 3 }, context),
    countDeadLetters(context),
    urgentGroups({ kind: "dead_letter", limit: GROUPS }, cache, context),
    urgentGroups({ kind: "undelivered", limit: GROUPS }, cache, context),
  ]);
  return {
    backlog,
    sweeper,
    runs: runs.rows,
    // From the same read as the groups, so that the cards and the tile agree.
    dead_letters: { ...dead_letters, count: failed.count },
    undelivered: undelivered.count,
    groups: [...failed.items, ...undelivered.items],
  };
}

/** A run that timed out keeps the status `running`. */
const wasKilled = (run: SweepRun, now: number): boolean =>
  run.status === "running" &&
  now - Date.parse(run.started_at) > limits.sweeperTimeoutSeconds * 1_000;

/** The sweeper's state, from its last runs and its pause. */
export async function readSweeper(context: ScheduleContext): Promise<c.Sweeper> {
  const { clock, settings } = context;
  const [stored, { rows }] = await Promise.all([
    getOpsRow(flags.sweeper, context),
    listNewest(kinds.run, { limit: 2 }, context),
  ]);
  const now = clock();
  const pause = pauseOf(stored, now);
  const [last, before] = rows;
  const interval = settings.sweepIntervalSeconds * 1_000;
  const startedAt = Date.parse(last?.started_at ?? "");
  const missed = Math.max(0, Math.floor((now - startedAt) / interval) - 1) || 0;
  // One run may be skipped, and a run may write its row only at its end.
  const isLate = now - startedAt > 2 * interval + limits.sweeperTimeoutSeconds * 1_000;
  // A run in progress has no result yet.
  const ended = last?.status === "running" && !wasKilled(last, now) ? before : last;
  const state = (): c.Sweeper["state"] => {
    if (pause) return "paused";
    if (last === undefined) return "never_ran";
    if (isLate) return "late";
    // `topic_fault` is an outage of SNS, not a failure of the sweeper.
    return ended && (ended.status === "failed" || wasKilled(ended, now))
      ? "failing"
      : "on_schedule";
  };
  return {
    state: state(),
    pause,
    last_run: last,
    missed_runs: missed,
    next_run_at: last && isoTime(startedAt + interval),
    interval_seconds: settings.sweepIntervalSeconds,
    max_attempts: limits.maxAttempts,
  };
}
