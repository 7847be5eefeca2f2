// Decides which causes of the overview fire the CloudWatch alarm `ActionNeeded`. A team that has
// set only `onCall` gets no alerts, so each problem that needs action must fire some alarm.
import type { Cause } from "@todoke/operations/contract";

/**
 * The causes that fire another alarm, under the names of those alarms. Any other cause fires
 * `ActionNeeded`, so a new one cannot be forgotten.
 */
const HAVE_OWN_ALARM: ReadonlySet<Cause["code"]> = new Set([
  // QueueAge, KeepsFailing and ConsumerErrors
  "not_recording",
  "consumer_paused",
  "consumer_behind",
  "dev_not_running",
  "load_failing",
  // OldestPending, Parked and SweeperMissed
  "not_announcing",
  "parked",
  "sweeper_late",
  "sweeper_failing",
  // SubscriberStalled and SubscriberBehind
  "subscriber_stalled",
  "subscriber_behind",
  "subscriber_failing",
  // An alarm with nearly the same name
  "dead_letters",
  "undelivered",
  "webhook_refused",
  "lost_work",
  "task_failing",
]);

export function firesActionNeeded(cause: Cause): boolean {
  const { code, severity, failed_minutes, paused_until } = cause;
  // The alarm KeepsFailing counts receives, so it can miss two cases that cause few: a fault that
  // comes and goes (`failed_minutes`), and a `load()` that asks for long pauses with `RetryAfter`
  // (`paused_until`).
  const hasFewReceives =
    failed_minutes !== undefined || (code === "load_failing" && paused_until !== undefined);
  return severity !== "info" && (!HAVE_OWN_ALARM.has(code) || hasFewReceives);
}
