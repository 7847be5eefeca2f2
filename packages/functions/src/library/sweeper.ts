import { watchConsumer } from "@todoke/api/health/consumer";
import { runJobs } from "@todoke/api/jobs/jobs";
import { importQueues } from "@todoke/api/scheduled/import";
import { createSweepRuns } from "@todoke/core/sweeper/runs";
import { type Sweeper, sweep } from "@todoke/core/sweeper/sweep";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import type { ScheduledHandler } from "aws-lambda";
import { Resource } from "sst";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { reportDeadLetters, reportJobs, reportSweep } from "./report.ts";
import { backlog, counters, dynamodb, inbox, publisher } from "./wiring.ts";

export const sweeper: Sweeper = {
  backlog,
  publisher,
  runs: createSweepRuns(dynamodb, Resource.Ops.name),
  clock: Date.now,
  random: Math.random,
  fifo: Resource.Notifications.arn.endsWith(".fifo"),
};

/**
 * Runs every minute and publishes pending notifications. The other periodic tasks run in parallel,
 * so that a backlog in one does not delay the others, and also while the sweep is paused.
 *
 * @throws if DynamoDB does not answer the sweep, so that the alarm fires
 */
export const handler: ScheduledHandler = async (_, context) => {
  const timeLeft = () => context.getRemainingTimeInMillis();
  const migration = { ...inbox, inbox: inbox.tableName, ops: Resource.Ops.name };
  // None of these throws.
  const tasks = Promise.all([
    runJobs(operations, timeLeft).then(reportJobs),
    importQueues(operations, timeLeft).then(reportDeadLetters),
    watchConsumer(operations, timeLeft).then(reportJobs),
    migrateReceipts(migration, timeLeft).then(({ written, error }) => {
      if (written > 0 || error)
        log("sweeper", error ? "WARN" : "INFO", "receipts", { written, error });
    }),
  ]);
  try {
    const report = await sweep(sweeper, timeLeft, { trigger: "schedule" });
    counters.add({ sent_sweeper: report.run.sent });
    await counters.flushIfDue(timeLeft);
    reportSweep(report);
  } finally {
    await tasks;
  }
};
