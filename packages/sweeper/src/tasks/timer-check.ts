// Checks the waiting timers after each deploy of the consumer, and stores the result for the overview.
import { limits } from "@todoke/core/base/limits";
import { abortBefore, isoTime, type TimeLeft } from "@todoke/core/base/time";
import { saveTimerCheck } from "@todoke/core/ops/sweeper-state";
import { ROLLOUT_MILLISECONDS } from "@todoke/operations/activity/deploys";
import type { OperationsContext } from "@todoke/operations/base/context";
import { checkTimers } from "@todoke/operations/health/timer-check";
import { NOT_RUN } from "../runner/run-tasks.ts";
import type { OverviewReading } from "./overview.ts";

/** For this long after a deploy, the old code could answer, or set a timer that the pass would miss. */
const OLD_CODE_MILLISECONDS = ROLLOUT_MILLISECONDS + limits.consumerTimeoutSeconds * 1_000;

/**
 * Makes no call between two deploys, unless timers are broken.
 *
 * @param reading undefined if the overview could not be read
 * @returns the result of the task
 */
export async function runTimerCheck(
  reading: OverviewReading | undefined,
  timeLeft: TimeLeft,
  operations: OperationsContext,
): Promise<string | typeof NOT_RUN | undefined> {
  const { consumer, clock } = operations;
  // Under `sst dev`, the code changes without a deploy, on a machine that may be off.
  if (consumer === undefined || consumer.live) return undefined;
  const deployedAt = reading?.overview.deployed_at;
  if (deployedAt === undefined || clock() - Date.parse(deployedAt) < OLD_CODE_MILLISECONDS)
    return NOT_RUN;
  const before = reading?.facts.sweeper.flag?.timer_check;
  const isOutdated = before?.again_at !== undefined && before.again_at <= isoTime(clock());
  if (before?.deployed_at === deployedAt && !before.pass && !isOutdated)
    return before.unanswered ? NOT_RUN : undefined;

  const context = { ...operations, consumer };
  const { check, error } = await checkTimers(before, deployedAt, timeLeft, context);
  await saveTimerCheck(check, operations, { abortSignal: abortBefore(timeLeft, 500) });
  if (!check.unanswered || check.broken.length === 0) return error;
  return "The consumer's wrapper returns no result, so it is unknown whether the broken timers are fixed";
}
