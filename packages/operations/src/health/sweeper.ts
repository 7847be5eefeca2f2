import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { TimeLeft } from "@todoke/core/base/time";
import type { SweeperColumns } from "@todoke/core/ops/columns";
import { flags } from "@todoke/core/ops/kinds";
import { opsKey } from "@todoke/core/ops/store";
import { NO_END_TIME, type SweepRun } from "@todoke/core/sweeper/runs";
import { sweep } from "@todoke/core/sweeper/sweep";
import { type Actor, entryOf } from "../activity/activity.ts";
import { commit } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { setColumns } from "../base/items.ts";

/**
 * Pauses or resumes the sweeper. A run in progress is not interrupted.
 *
 * @param pause undefined to resume; `until` (ISO 8601) ends the pause automatically
 */
export async function setPause(
  pause: { readonly until?: string | undefined } | undefined,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<void> {
  const entry = entryOf(pause ? "sweeper.pause" : "sweeper.resume", by, context);
  const effect: TransactWriteItem = {
    Update: {
      TableName: context.tables.Ops,
      // Sweeper runs write to this row too, so update only these columns.
      Key: opsKey(flags.sweeper),
      ...setColumns({
        paused: pause !== undefined,
        paused_by: entry.actor,
        paused_at: entry.at,
        paused_reason: entry.reason,
        // Always set, so that the end time of an earlier pause cannot end this one.
        paused_until: pause?.until ?? NO_END_TIME,
      } satisfies SweeperColumns),
    },
  };
  await commit({ entry, effects: [effect], key: by.key }, timeLeft, context);
}

/**
 * Writes the audit row, then runs the sweeper.
 *
 * @param by undefined for a dry run, which only counts and leaves no audit row
 */
export async function sweepNow(
  by: Actor | undefined,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<SweepRun> {
  if (by)
    await commit({ entry: entryOf("sweeper.run", by, context), key: by.key }, timeLeft, context);
  const { run } = await sweep(context, timeLeft, { trigger: "operator", dryRun: by === undefined });
  context.counters.add({ sent_sweeper: run.sent });
  await context.counters.flushIfDue(timeLeft);
  return run;
}
