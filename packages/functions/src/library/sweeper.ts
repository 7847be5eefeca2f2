import { runChecks } from "@todoke/api/health/checks";
import { watchConsumer } from "@todoke/api/scheduled/consumer";
import { recheckDroppedEvents } from "@todoke/api/scheduled/dropped-events";
import { createRetryCleaner } from "@todoke/api/scheduled/expired-retries";
import { importQueues } from "@todoke/api/scheduled/import";
import { runJobs } from "@todoke/api/scheduled/jobs";
import { createTypeSummary } from "@todoke/api/scheduled/known-types";
import { limits } from "@todoke/core/base/limits";
import { sweep } from "@todoke/core/sweeper/sweep";
import { readProbe } from "@todoke/core/telemetry/probe";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import type { Handler } from "aws-lambda";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { reachAsOperator } from "./reach-component.ts";
import { reportDeadLetters, reportJobs, reportSweep } from "./report.ts";
import { watchPipeline } from "./watching.ts";

const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
const cleanRetries = createRetryCleaner({ ...operations, settings });
const summariseTypes = createTypeSummary(operations);

/**
 * Runs every minute and publishes pending notifications. The other periodic tasks run in parallel,
 * so that a backlog in one does not delay the others, and also while the sweep is paused.
 *
 * @throws if DynamoDB does not answer the sweep, so that the alarm fires
 */
export const handler: Handler<unknown> = async (event, context) => {
  if (readProbe(event)) return answerProbe();
  const timeLeft = () => context.getRemainingTimeInMillis();
  const { tables, counters } = operations;
  const migration = { ...operations, inbox: tables.ProcessedEvents, ops: tables.Ops };
  // None of these throws.
  const tasks = Promise.all([
    runJobs(operations, timeLeft).then(reportJobs),
    importQueues(operations, timeLeft).then(async (report) => {
      reportDeadLetters(report);
      // After the import, which reads the errors of undelivered notifications from these rows.
      const error = await cleanRetries(timeLeft);
      if (error) log("sweeper", "WARN", "retry rows not removed", { error });
      // After the report: for a moment these dead letters are open, and must not raise the alarm.
      reportJobs(await recheckDroppedEvents(operations, timeLeft));
    }),
    watchConsumer(operations, timeLeft).then(reportJobs),
    watchPipeline(timeLeft),
    summariseTypes().then((error) => {
      if (error) log("sweeper", "WARN", "types not summarised", { error });
    }),
    migrateReceipts(migration, timeLeft).then(({ written, error }) => {
      if (written > 0 || error)
        log("sweeper", error ? "WARN" : "INFO", "receipts", { written, error });
    }),
  ]);
  try {
    const report = await sweep(operations, timeLeft, { trigger: "schedule" });
    counters.add({ sent_sweeper: report.run.sent });
    await counters.flushIfDue(timeLeft);
    reportSweep(report);
  } finally {
    await tasks;
  }
};

/** For `todoke check`. It runs the checks of the System page here, because a stage may have no API. */
async function answerProbe() {
  const [reach, checks] = await Promise.all([
    reachAsOperator(),
    runChecks({ ...operations, settings }),
  ]);
  return { reach, checks };
}
