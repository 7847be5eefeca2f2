import { setTimeout as wait } from "node:timers/promises";
import { limits } from "@todoke/core/base/limits";
import { findMissedNotifications } from "@todoke/operations/missed/check";
import type { Run } from "@todoke/operations/missed/report";
import { NOT_RUN } from "../runner/run-tasks.ts";
import type { OverviewReading } from "./overview.ts";

/** A sweep of a backlog uses all its time. The check then waits for a later run, and has not failed. */
const LEAST_MILLISECONDS = 6_000;

/**
 * Checks for missed notifications in the time that the sweep has left.
 *
 * @param getReading is called after the wait, because an overview that has timed out can still
 * arrive
 * @returns `NOT_RUN` without an overview, without SNS's list of subscriptions, or without enough
 * time
 */
export async function findMissedAfterSweep(
  sweepEnded: Promise<void>,
  getReading: () => OverviewReading | undefined,
  run: Run,
): Promise<string | undefined | typeof NOT_RUN> {
  const waitMilliseconds = Math.max(0, run.timeLeft() - limits.stopStartingMilliseconds);
  await Promise.race([sweepEnded, wait(waitMilliseconds, undefined, { ref: false })]);
  const reading = getReading();
  if (!reading?.facts.topic || run.timeLeft() <= LEAST_MILLISECONDS) return NOT_RUN;
  return findMissedNotifications(reading, run);
}
