// What the sweeper gets from its Lambda function. It reads no variable, and creates no client.

import type { SweepReport } from "@todoke/core/sweeper/sweep";
import type { HealthContext, OperationsContext } from "@todoke/operations/base/context";
import type { Overview } from "@todoke/operations/contract";
import type { Deliver } from "./alerts/alerter.ts";
import type { AlertSettings } from "./alerts/settings.ts";
import type { Log } from "./runner/run-tasks.ts";
import type { importQueues } from "./tasks/dead-letters/import.ts";
import type { OverviewReading } from "./tasks/overview.ts";
import type { WebhookCounts } from "./tasks/webhooks.ts";

export interface SweeperOptions {
  /** The clients, the names of tables and queues, and the clock. */
  readonly operations: OperationsContext;
  readonly log: Log;
  readonly report: Reporter;
  /** Reads the age of a queue from CloudWatch. */
  readonly oldestMessage: HealthContext["oldestMessage"];
  /** Reads the requests of webhooks from CloudWatch. */
  readonly webhookCounts: WebhookCounts;
  /** Undefined if the app has no `alerts`. */
  readonly alerts: { readonly settings: AlertSettings; readonly deliver: Deliver } | undefined;
}

/** Writes the metrics that the CloudWatch alarms watch. */
export interface Reporter {
  sweep(report: SweepReport): void;
  deadLetters(report: Awaited<ReturnType<typeof importQueues>>): void;
  subscribers(overview: Overview): void;
  problems(reading: OverviewReading): void;
  /** @param isFailing whether any task keeps failing */
  tasks(isFailing: boolean): void;
}
