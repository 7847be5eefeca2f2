import type { QueueReader } from "@todoke/core/ops/kinds";
import { createCache, noCache } from "@todoke/operations/base/cache";
import type { HealthContext } from "@todoke/operations/base/context";
import { Overview } from "@todoke/operations/contract/status";
import { filterForRole } from "@todoke/operations/contract/visibility";
import { type Facts, NOT_PROBED } from "@todoke/operations/health/facts";
import { createOverviewMemory } from "@todoke/operations/health/memory";
import { readOverview } from "@todoke/operations/health/overview";
import { createProber, type Prober } from "@todoke/operations/health/read/prober";
import { saveWaitingSample } from "@todoke/operations/health/waiting";
import { readAllRetries } from "@todoke/operations/retrying/rows";
import { saveRetrySnapshot } from "@todoke/operations/retrying/snapshot";

/** The overview, with the facts that later tasks of the same run use. */
export type OverviewReading = Awaited<ReturnType<typeof readOverview>>;

/**
 * Reads the overview in each run of the sweeper. Each reading saves a sample, so that a stall is
 * found even while no page is open. It reads all retrying events, and stores a snapshot of each
 * long list for the API.
 *
 * It probes a consumer that is stalled or has retrying events. An alert can then name the error,
 * and timers can tell an outage from one bad event. And if most events only wait, nothing else shows
 * an outage.
 *
 * @returns a function that throws if DynamoDB does not answer
 */
export function createScheduledOverview(context: HealthContext): () => Promise<OverviewReading> {
  const prober = createProber(context);
  // Under `sst dev`, a probe waits long for a machine that may be off.
  const mayProbe = !context.consumer?.live;
  let probed = NOT_PROBED;
  const probe: Prober = async (consumerState) => {
    // A consumer whose failed messages are deleted is not held up for long, and an alert needs two runs.
    const isNeeded = consumerState.isHeldUp || probed.dropsResult;
    probed = mayProbe && isNeeded ? await prober(consumerState) : NOT_PROBED;
    return probed;
  };
  const openMemory = createOverviewMemory(context, { savesIdle: true });
  const cache = createCache(context.clock);
  return async () => {
    const saves: Promise<void>[] = [];
    const readRetries = async (reader: QueueReader) => {
      const retries = await readAllRetries(reader, noCache, context);
      // Without a snapshot, the API reads all rows itself.
      const save = saveRetrySnapshot(reader, retries, context);
      saves.push(save.catch((error) => context.logFallback?.("retry snapshot not saved", error)));
      return retries;
    };
    const sources = { probe, openMemory, cache, readRetries };
    const { overview, ...forTasks } = await readOverview({ counts: "cached" }, sources, context);
    await Promise.all([...saves, saveWaitingSample(overview, context).catch(() => {})]);
    // Alerts leave the AWS account, so they get what a viewer sees.
    return { overview: filterForRole(Overview, overview, "viewer"), ...forTasks };
  };
}

/**
 * Returns an error text if some reads failed. The overview goes on without those reads, and would
 * then miss a stall. A failed read of Lambda is reported by the task "deploys".
 */
export function describeUnread({ unanswered, queues }: Facts): string | undefined {
  const unread = [
    unanswered.includes("SQS") && "the component's queues",
    unanswered.includes("SNS") && "the subscriptions and their queues' tags",
    ...queues.map(
      ({ subscriber, content }) => subscriber && !content && `the queue of ${subscriber.name}`,
    ),
  ].filter(Boolean);
  return unread.length > 0
    ? `It cannot read ${unread.join(", ")}. Its log has the error`
    : undefined;
}
