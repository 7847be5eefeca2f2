import { createCache } from "../base/cache.ts";
import type { HealthContext } from "../base/context.ts";
import { Overview } from "../contract/status.ts";
import { forRole } from "../contract/visibility.ts";
import type * as c from "../contract.ts";
import { readOverview } from "../health/overview.ts";
import { createProber, NOT_PROBED, type Prober } from "../health/prober.ts";
import { saveWaiting } from "../health/waiting.ts";
import { createWatcher } from "../health/watch.ts";

/**
 * The overview for each run of the sweeper. Its samples let the rule find a stall while no page is open.
 *
 * @param probes a consumer that is stalled or has retrying events is probed. An alert can then name
 *   the error. And if most events only wait, nothing else shows an outage.
 * @returns a function that throws if DynamoDB does not answer
 */
export function createScheduledOverview(
  context: HealthContext,
  { probes }: { readonly probes: boolean },
): () => Promise<c.Overview> {
  const prober = createProber(context);
  // Under `sst dev`, a probe waits long for a machine that may be off.
  const mayProbe = probes && !context.consumer?.live;
  const probe: Prober = async (now) => (mayProbe && now.isHeldUp ? prober(now) : NOT_PROBED);
  const watcher = createWatcher(context, { savesIdle: true });
  const kept = { probe, watcher, cache: createCache(context.clock) };
  return async () => {
    const overview = await readOverview({ counts: "cached" }, kept, context);
    await saveWaiting(overview, context).catch(() => {});
    // Alerts leave the AWS account, so they get what a viewer sees.
    return forRole(Overview, overview, "viewer");
  };
}
