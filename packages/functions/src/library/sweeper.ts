import { saveTaskResults } from "@todoke/api/scheduled/failed-tasks";
import { errorText } from "@todoke/core/base/errors";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { sweep } from "@todoke/core/sweeper/sweep";
import { readProbe } from "@todoke/core/telemetry/probe";
import { runChecks } from "@todoke/operations/health/checks";
import { keepsFailing } from "@todoke/operations/health/rules/sweeper";
import type { Handler } from "aws-lambda";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { reachAsOperator } from "./reach-component.ts";
import { reportSweep, reportTasks } from "./report.ts";
import { sweeperTasks } from "./sweeper-tasks.ts";
import { runTasks } from "./tasks.ts";

/**
 * Runs every minute and publishes pending notifications. The other periodic tasks run in parallel,
 * so that a backlog in one does not delay the others, and also while the sweep is paused.
 *
 * @throws if DynamoDB does not answer the sweep, so that the alarm fires
 */
export const handler: Handler<unknown> = async (event, context) => {
  if (readProbe(event)) return answerProbe();
  const timeLeft = () => context.getRemainingTimeInMillis();
  const { counters } = operations;
  const sweepEnd = Promise.withResolvers<void>();
  const tasks = runAndSaveTasks(timeLeft, sweepEnd.promise);
  try {
    const report = await sweep(operations, timeLeft, { trigger: "schedule" });
    counters.add({ sent_sweeper: report.run.sent });
    await counters.flushIfDue(timeLeft);
    reportSweep(report);
  } finally {
    sweepEnd.resolve();
    await tasks;
  }
};

/** The tasks end this long before the function does, so that a timeout can still be saved. */
const RESERVE_MILLISECONDS = 2_000;

/** It never throws. */
async function runAndSaveTasks(timeLeft: TimeLeft, sweepEnded: Promise<void>): Promise<void> {
  const forTasks = () => timeLeft() - RESERVE_MILLISECONDS;
  const results = await runTasks(sweeperTasks(forTasks, sweepEnded), forTasks);
  try {
    const abortSignal = AbortSignal.timeout(RESERVE_MILLISECONDS - 500);
    reportTasks((await saveTaskResults(results, abortSignal, operations)).some(keepsFailing));
  } catch (error) {
    log("sweeper", "WARN", "task results not saved", { error: errorText(error) });
  }
}

/** For `todoke check`. It runs the checks of the System page here, because a stage may have no API. */
async function answerProbe() {
  const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
  const [reach, checks] = await Promise.all([
    reachAsOperator(),
    runChecks({ ...operations, settings }),
  ]);
  return { reach, checks };
}
