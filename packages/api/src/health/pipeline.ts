// The progress of the consumer and of the publishing. subscribers.ts has that of the subscribers.

import { limits } from "@todoke/core/base/limits";
import { flags, type OpsRow } from "@todoke/core/ops/kinds";
import { opsKey, readOpsItem } from "@todoke/core/ops/store";
import { allRolledBackSince } from "@todoke/core/telemetry/rollbacks";
import type { HealthContext } from "../base/context.ts";
import { readItems } from "../base/items.ts";
import type * as c from "../contract.ts";
import { readFigures } from "./metrics.ts";
import type { Outages } from "./outages.ts";
import { perMinuteOf } from "./rates.ts";
import { type QueueState, queueLimits, queueSample } from "./samples.ts";
import type { Watch } from "./watch.ts";

type Work = Awaited<ReturnType<typeof readWork>>;

/** What the consumer and the sweeper have done lately. Counts are of this minute and the one before. */
export async function readWork(context: HealthContext) {
  const now = context.clock();
  const [{ points, finishedAt }, items] = await Promise.all([
    readFigures("minute", now - (limits.recentMinutes - 1) * 60_000, now, context),
    readItems(
      context,
      context.tables.Ops,
      [flags.consumerProgress, flags.alerts, flags.rollbacks].map(opsKey),
    ),
  ]);
  const read = <Columns>(flag: OpsRow<Columns>) => {
    const item = items.find(({ id }) => id?.S === flag.id);
    return item && readOpsItem(flag, item);
  };
  const retries = read(flags.consumerProgress);
  const sum = (...names: readonly Exclude<keyof c.Figures, `p${number}_ms`>[]) =>
    points
      .slice(-2)
      .reduce((all, point) => all + names.reduce((some, name) => some + point[name], 0), 0);
  const recorded = sum("recorded", "duplicates", "superseded");
  return {
    report: { ...retries, finished_at: Math.max(finishedAt, retries?.finished_at ?? 0) },
    alertError: read(flags.alerts)?.error,
    rolledBackSince: allRolledBackSince(read(flags.rollbacks)),
    /** The counters of the last minutes, oldest first. */
    minutes: points,
    recorded,
    refused: sum("given_back"),
    perMinute: {
      finished: perMinuteOf(recorded + sum("ignored", "dead_lettered"), now),
      recorded: perMinuteOf(sum("recorded"), now),
      ignored: perMinuteOf(sum("ignored"), now),
      sent: perMinuteOf(
        sum("sent_consumer", "sent_redelivery", "sent_sweeper", "sent_operator"),
        now,
      ),
    },
  };
}

export const CONSUMER_LIMITS = queueLimits(limits.consumerTimeoutSeconds, limits.visibilitySeconds);

/** @param queue undefined if SQS did not answer */
export function judgeConsumer(
  queue: QueueState | undefined,
  { report, perMinute }: Work,
  watch: Watch,
  { clock }: HealthContext,
): c.Progress {
  if (queue === undefined) return { state: "unknown" };
  const sample = queueSample(queue, report, CONSUMER_LIMITS, clock());
  return watch.judge("consumer", sample, CONSUMER_LIMITS, perMinute.finished);
}

/** Pending events are its work. One that is not due yet is being published, or waits for a retry. */
export function judgePublishing(
  { pending, stale, oldest_at, last_error }: c.Overview["backlog"],
  { outages, lastSentAt }: Outages,
  { perMinute }: Work,
  watch: Watch,
  { clock, settings }: HealthContext,
): c.Progress {
  const isRefused = outages.some(({ source }) => source === "sns");
  const oldestAt = Date.parse(oldest_at ?? "");
  const sample = {
    waiting: pending.count,
    taken: pending.count - stale.count,
    finishedAt: lastSentAt === undefined ? undefined : Date.parse(lastSentAt),
    isFailing: isRefused || last_error !== undefined,
    oldest: oldestAt ? { at: oldestAt, ageSeconds: (clock() - oldestAt) / 1_000 } : undefined,
  };
  // What a consumer has not even tried, the next run of the sweeper publishes.
  const nextSweepSeconds =
    limits.sweepGraceSeconds + settings.sweepIntervalSeconds + limits.sweeperTimeoutSeconds;
  const partLimits = {
    timeoutSeconds: isRefused ? limits.consumerTimeoutSeconds : nextSweepSeconds,
    behindSeconds: limits.pendingBehindSeconds,
    batchSize: limits.batchSize,
    lateSeconds: 0,
  };
  return watch.judge("publishing", sample, partLimits, perMinute.sent);
}
