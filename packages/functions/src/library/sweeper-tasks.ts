// Everything that the sweeper function does beside the sweep.
import { recordDeploy } from "@todoke/api/activity/deploys";
import { within } from "@todoke/api/base/deadline";
import { applyWaitingRequest } from "@todoke/api/health/consumer";
import { findMissed } from "@todoke/api/missed/check";
import { recheckDroppedEvents } from "@todoke/api/scheduled/dropped-events";
import { createRetryCleaner } from "@todoke/api/scheduled/expired-retries";
import { trackIgnoredTypes } from "@todoke/api/scheduled/ignored-types";
import { importQueues } from "@todoke/api/scheduled/import";
import { runJobs } from "@todoke/api/scheduled/jobs";
import { createTypeSummary } from "@todoke/api/scheduled/known-types";
import { watchWebhooks } from "@todoke/api/scheduled/webhooks";
import { limits } from "@todoke/core/base/limits";
import type { TimeLeft } from "@todoke/core/base/time";
import { migrateReceipts } from "@todoke/core/upgrades/receipt-migration";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { reportDeadLetters, reportSubscribers } from "./report.ts";
import { defineTasks, type Task } from "./tasks.ts";
import { alert, readOverview, webhookCounts } from "./watching.ts";

const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
const cleanRetries = createRetryCleaner({ ...operations, settings });
const summariseTypes = createTypeSummary(operations);

/** The tasks of one run. Call it before the sweep starts. */
export function sweeperTasks(timeLeft: TimeLeft, sweepEnded: Promise<void>): Task[] {
  const startedAt = operations.clock();
  // For tasks that do not watch the time. A service that hangs must not make the function time out.
  const inTime = <T>(work: Promise<T>) => within(timeLeft() - 1_000, "AWS", work);
  /** It stays undefined if the overview could not be read. */
  let read: Awaited<ReturnType<typeof readOverview>> | undefined;
  return defineTasks([
    { name: "jobs", run: () => runJobs(operations, timeLeft) },
    {
      name: "consumer pause",
      run: async () => operations.consumer && applyWaitingRequest(timeLeft, operations),
    },
    { name: "deploys", run: async () => operations.consumer && recordDeploy(operations) },
    { name: "known types", logsAs: "types not summarised", run: summariseTypes },
    {
      name: "receipts",
      async run() {
        const { ProcessedEvents: inbox, Ops: ops } = operations.tables;
        const { written, error } = await migrateReceipts({ ...operations, inbox, ops }, timeLeft);
        if (written > 0 || error)
          log("sweeper", error ? "WARN" : "INFO", "receipts", { task: "receipts", written, error });
      },
    },
    {
      name: "dead letters",
      async run() {
        const report = await importQueues(operations, timeLeft);
        reportDeadLetters(report);
        return report.error;
      },
    },
    {
      name: "retry rows",
      // The import reads the errors of undelivered notifications from these rows.
      after: "dead letters",
      logsAs: "retry rows not removed",
      run: () => cleanRetries(timeLeft),
    },
    {
      name: "dropped events",
      // For a moment these dead letters are open. The import must not count them for the alarm.
      after: "dead letters",
      run: () => recheckDroppedEvents(operations, timeLeft),
    },
    {
      name: "webhooks",
      logsAs: "webhooks not read",
      run: () => inTime(watchWebhooks(webhookCounts, operations)),
    },
    {
      name: "overview",
      after: "webhooks",
      logsAs: "overview not read",
      async run() {
        read = await inTime(readOverview());
        reportSubscribers(read.overview);
      },
    },
    {
      name: "alerts",
      after: "overview",
      logsAs: "alert not sent",
      run: async () => read && alert && inTime(alert(read.overview, timeLeft)),
    },
    {
      name: "ignored types",
      // It counts how often the alerts have seen each loss, so they run first.
      after: "alerts",
      run: async () =>
        read && inTime(trackIgnoredTypes(read.ignored, read.overview.deployed_at, operations)),
    },
    {
      name: "missed notifications",
      // It can use all the CPU, so the sweep and the alerts go first.
      after: ["dead letters", "alerts"],
      logsAs: "receipts not checked",
      async run() {
        await sweepEnded;
        if (read && timeLeft() > limits.stopStartingMilliseconds)
          await inTime(findMissed(read, { ...operations, startedAt, timeLeft }));
      },
    },
  ]);
}
