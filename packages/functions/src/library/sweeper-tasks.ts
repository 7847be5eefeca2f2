// Everything that the sweeper function does beside the sweep.
import { setTimeout as wait } from "node:timers/promises";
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
import { recordDeploy } from "@todoke/operations/activity/deploys";
import type { TaskName } from "@todoke/operations/contract";
import { applyWaitingRequest } from "@todoke/operations/health/consumer";
import type { Facts } from "@todoke/operations/health/facts";
import { findMissed } from "@todoke/operations/missed/check";
import { log } from "./log.ts";
import { operations } from "./operations.ts";
import { reportDeadLetters, reportProblems, reportSubscribers } from "./report.ts";
import { NOT_RUN, type Task } from "./tasks.ts";
import { alert, readOverview, webhookCounts } from "./watching.ts";

/** A sweep of a backlog uses all its time. The check then waits for a later run, and has not failed. */
const LEAST_MILLISECONDS = 6_000;

const settings = { sweepIntervalSeconds: limits.sweepIntervalSeconds };
const cleanRetries = createRetryCleaner({ ...operations, settings });
const summariseTypes = createTypeSummary(operations);

/** The tasks of one run. Call it before the sweep starts. */
export function sweeperTasks(timeLeft: TimeLeft, sweepEnded: Promise<void>): Task<TaskName>[] {
  const startedAt = operations.clock();
  /** It stays undefined if the overview could not be read. */
  let read: Awaited<ReturnType<typeof readOverview>> | undefined;
  return [
    { name: "jobs", run: () => runJobs(operations, timeLeft) },
    {
      name: "consumer pause",
      hasOwnCause: true,
      run: async () => operations.consumer && applyWaitingRequest(timeLeft, operations),
    },
    { name: "deploys", run: async () => operations.consumer && recordDeploy(operations) },
    { name: "known types", logsAs: "types not summarised", limitSeconds: 10, run: summariseTypes },
    {
      name: "receipts",
      async run() {
        const { ProcessedEvents: inbox, Ops: ops } = operations.tables;
        const { written, error } = await migrateReceipts({ ...operations, inbox, ops }, timeLeft);
        if (written > 0) log("sweeper", "INFO", "receipts", { task: "receipts", written });
        return error;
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
      run: async () => (await cleanRetries(timeLeft)) || NOT_RUN,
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
      limitSeconds: 15,
      hasOwnCause: true,
      run: () => watchWebhooks(webhookCounts, operations),
    },
    {
      name: "overview",
      after: "webhooks",
      logsAs: "overview not read",
      limitSeconds: 35,
      async run() {
        read = await readOverview();
        reportSubscribers(read.overview);
        reportProblems(read);
        return describeUnread(read.facts);
      },
    },
    {
      name: "alerts",
      after: "overview",
      logsAs: "alert not sent",
      hasOwnCause: true,
      run: async () => alert?.(read, timeLeft),
    },
    {
      name: "ignored types",
      // It counts how often the alerts have seen each loss, so they run first.
      after: "alerts",
      run: async () =>
        read ? trackIgnoredTypes(read.ignored, read.overview.deployed_at, operations) : NOT_RUN,
    },
    {
      name: "missed notifications",
      // It can use all the CPU, so the sweep and the alerts go first.
      after: ["dead letters", "alerts"],
      logsAs: "receipts not checked",
      async run() {
        const timeIsOver = wait(
          Math.max(0, timeLeft() - limits.stopStartingMilliseconds),
          undefined,
          { ref: false },
        );
        await Promise.race([sweepEnded, timeIsOver]);
        if (!read?.facts.topic || timeLeft() <= LEAST_MILLISECONDS) return NOT_RUN;
        return findMissed(read, { ...operations, startedAt, timeLeft });
      },
    },
  ];
}

/** The overview goes on without these reads, and would then miss a stall. The task "deploys" reports Lambda. */
function describeUnread({ unanswered, queues }: Facts): string | undefined {
  const unread = [
    unanswered.includes("SQS") && "the component's queues",
    unanswered.includes("SNS") && "the subscriptions and their queues' tags",
    ...queues.map(
      ({ subscriber, content }) => subscriber && !content && `the queue of ${subscriber.name}`,
    ),
  ].filter(Boolean);
  return unread.length > 0
    ? `It cannot read ${unread.join(", ")}. Its log has the error`
    : undefined;
}
