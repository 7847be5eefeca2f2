import type { OperationsContext } from "@todoke/operations/base/context";
import { extendKnownTypes } from "@todoke/operations/stats/known-types";

/** The counters get a new hour less often than this. */
const PAUSE_MILLISECONDS = 15 * 60_000;

/**
 * Keeps the summary of event types up to date. After each update the task pauses, unless older
 * counters are still unread.
 *
 * @returns a step for each run of the sweeper
 */
export function createTypeSummary(context: OperationsContext) {
  let pausedAt = Number.NEGATIVE_INFINITY;
  return async (): Promise<void> => {
    // `Math.abs` is needed because a reset of the local system moves the clock back.
    if (Math.abs(context.clock() - pausedAt) < PAUSE_MILLISECONDS) return;
    const hasMore = await extendKnownTypes(context);
    if (!hasMore) pausedAt = context.clock();
  };
}
