import { limits } from "@todoke/core/base/limits";
import { isoTime } from "@todoke/core/base/time";
import type { SweepRun } from "@todoke/core/ops/sweeper-runs";
import { type FailedTask, pauseOf } from "@todoke/core/ops/sweeper-state";
import type * as c from "../../contract.ts";
import type { SweeperFacts } from "../facts.ts";

/** A run that timed out keeps the status `running`. */
const wasKilled = (run: SweepRun, now: number): boolean =>
  run.status === "running" &&
  now - Date.parse(run.started_at) > limits.sweeperTimeoutSeconds * 1_000;

/** A short outage or a deploy can make a few runs fail. */
const FAILING_MILLISECONDS = 5 * 60_000;

export const keepsFailing = ({ since, failed_at }: FailedTask): boolean =>
  Date.parse(failed_at) - Date.parse(since) >= FAILING_MILLISECONDS;

export function listFailingTasks(flag: SweeperFacts["flag"]): c.Sweeper["failing_tasks"] {
  const failing = Object.entries(flag?.failed_tasks ?? {})
    .map(([name, task]) => ({ name, ...task }))
    .filter(keepsFailing)
    .toSorted((a, b) => a.name.localeCompare(b.name));
  return failing.length > 0 ? failing : undefined;
}

export const describeFailingTasks = (tasks: c.Sweeper["failing_tasks"] = []): c.Cause[] =>
  tasks.map(({ name, ...failure }) => ({
    code: "task_failing",
    severity: "warning",
    reason: name,
    ...failure,
  }));

export const describeWaitingTimers = ({ timers_waiting }: c.Sweeper): c.Cause[] =>
  timers_waiting ? [{ code: "timers_waiting", severity: "info", ...timers_waiting }] : [];

export const describeBrokenTimers = ({ broken_timers = [] }: c.Sweeper): c.Cause[] =>
  broken_timers.map(({ event_type, first_due_at, found_at, checked_at, ...details }) => ({
    code: "timers_broken",
    severity: details.reason === "ignored_by_name" ? "info" : "warning",
    event_types: [event_type],
    since: found_at,
    failed_at: checked_at,
    deadline: first_due_at,
    ...details,
  }));

/** The sweeper's state, from its last runs and its pause. */
export function judgeSweeper(
  { flag, runs, intervalSeconds }: SweeperFacts,
  now: number,
): c.Sweeper {
  const pause = pauseOf(flag, now);
  const [lastRun, previousRun] = runs;
  const interval = intervalSeconds * 1_000;
  const startedAt = Date.parse(lastRun?.started_at ?? "");
  const missedRuns = Math.max(0, Math.floor((now - startedAt) / interval) - 1) || 0;
  // One run may be skipped, and a run may write its row only at its end.
  const isLate = now - startedAt > 2 * interval + limits.sweeperTimeoutSeconds * 1_000;
  // A run in progress has no result yet.
  const lastEndedRun =
    lastRun?.status === "running" && !wasKilled(lastRun, now) ? previousRun : lastRun;
  const chooseState = (): c.Sweeper["state"] => {
    if (pause) return "paused";
    if (lastRun === undefined) return "never_ran";
    if (isLate) return "late";
    // `topic_fault` is an outage of SNS, not a failure of the sweeper.
    return lastEndedRun && (lastEndedRun.status === "failed" || wasKilled(lastEndedRun, now))
      ? "failing"
      : "on_schedule";
  };
  return {
    state: chooseState(),
    failing_tasks: listFailingTasks(flag),
    timers_waiting: flag?.timers?.waiting,
    broken_timers: flag?.timer_check?.broken.length ? [...flag.timer_check.broken] : undefined,
    pause,
    last_run: lastRun,
    missed_runs: missedRuns,
    next_run_at: lastRun && isoTime(startedAt + interval),
    interval_seconds: intervalSeconds,
    max_attempts: limits.maxAttempts,
  };
}
