import { isoTime, type TimeLeft } from "@todoke/core/base/time";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import { pauseSweeper, resumeSweeper } from "@todoke/core/ops/sweeper-state";
import { sweep } from "@todoke/core/sweeper/sweep";
import { type Actor, createAuditEntry } from "../activity/activity.ts";
import { commitAction } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";

/**
 * Pauses or resumes the sweeper. A run in progress is not interrupted.
 *
 * @param pause undefined to resume; `until` (ISO 8601) ends the pause automatically
 * @throws ApiProblem `invalid_request` if `until` has passed
 */
export async function setSweeperPause(
  pause: { readonly until?: string | undefined } | undefined,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const until = pause?.until;
  if (until !== undefined && until <= isoTime(context.clock())) {
    const issues = [{ path: "until", message: "must be in the future" }];
    throw new ApiProblem("invalid_request", { issues });
  }
  const action = pause ? "sweeper.pause" : "sweeper.resume";
  const entry = createAuditEntry(action, by, context, { until });
  const { tables } = context;
  const effect = pause ? pauseSweeper(tables, entry, until) : resumeSweeper(tables, entry);
  await commitAction({ entry, effects: [effect], key: by.key }, timeLeft, context);
}

/**
 * Writes the audit row, then runs the sweeper. A paused sweeper does not run, and gets no audit row.
 *
 * @param by undefined for a dry run, which only counts and leaves no audit row
 */
export async function sweepNow(
  by: Actor | undefined,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<SweepRun> {
  async function addToActivity(): Promise<void> {
    if (by === undefined) return;
    const entry = createAuditEntry("sweeper.run", by, context);
    await commitAction({ entry, key: by.key }, timeLeft, context);
  }
  const { run } = await sweep(context, timeLeft, {
    trigger: "operator",
    dryRun: by === undefined,
    beforeStart: addToActivity,
  });
  context.counters.add({ sent_sweeper: run.sent });
  await context.counters.save(timeLeft);
  return run;
}
