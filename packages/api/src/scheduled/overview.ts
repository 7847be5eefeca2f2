import { createCache } from "../base/cache.ts";
import type { HealthContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { readOverview } from "../health/overview.ts";
import { createProber, NOT_PROBED, type Prober } from "../health/prober.ts";
import { saveWaiting } from "../health/waiting.ts";
import { createWatcher } from "../health/watch.ts";

/** Alerts leave the AWS account, so they get what a viewer sees. */
const VIEWER = { name: "sweeper", role: "viewer" } as const;

/**
 * The overview for each run of the sweeper. Its samples let the rule find a stall while no page is open.
 *
 * @param probes a consumer that has messages and finishes none is probed, so that an alert can name the error
 * @returns a function that throws if DynamoDB does not answer
 */
export function createScheduledOverview(
  context: HealthContext,
  { probes }: { readonly probes: boolean },
): () => Promise<c.Overview> {
  const prober = createProber(context);
  // Under `sst dev`, a probe waits long for a machine that may be off.
  const mayProbe = probes && !context.consumer?.live;
  const probe: Prober = async (now) => {
    // Events that wait on purpose write no rows. If there are no others, only a probe finds an outage.
    const finishesNone = now.state === "stalled" || (now.state === "idle" && now.hasMessages);
    return mayProbe && finishesNone ? prober(now) : NOT_PROBED;
  };
  const watcher = createWatcher(context, { savesIdle: true });
  const kept = { probe, watcher, cache: createCache(context.clock) };
  return async () => {
    const overview = await readOverview({ counts: "cached" }, VIEWER, kept, context);
    await saveWaiting(overview, context).catch(() => {});
    return overview;
  };
}
