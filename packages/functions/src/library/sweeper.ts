import { runChecks } from "@todoke/api/health/checks";
import { limits } from "@todoke/core/base/limits";
import { sweep } from "@todoke/core/sweeper/sweep";
import { readProbe } from "@todoke/core/telemetry/probe";
import type { Handler } from "aws-lambda";
import { operations } from "./operations.ts";
import { reachAsOperator } from "./reach-component.ts";
import { reportSweep } from "./report.ts";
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
  const tasks = runTasks(sweeperTasks(timeLeft, sweepEnd.promise));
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

/** For `todoke check`. It runs the checks of the System page here, because a stage may have no API. */
async function answerProbe() {
  const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
  const [reach, checks] = await Promise.all([
    reachAsOperator(),
    runChecks({ ...operations, settings }),
  ]);
  return { reach, checks };
}
