import type { Check } from "@todoke/operations/contract";
import { type Finding, failure, note, ok, unknown, warning } from "./finding.ts";

/**
 * The sweeper's first run can be a minute after the deploy, and the scheduler may add another
 * minute.
 */
const FIRST_RUN_MILLISECONDS = 5 * 60_000;

/**
 * Turns the result of a check of the dashboard's System page into a finding of `todoke check`. The
 * sweeper function has run that check.
 *
 * @param deployedAt when the sweeper was last changed, in epoch milliseconds. NaN if unknown.
 */
export function describeCheck({ id, result, facts }: Check, deployedAt: number): Finding {
  if (result === "unknown") {
    return unknown("The sweeper could not read it.", "Fix the other problems, and check again.");
  }
  switch (id) {
    case "subscriptions":
      if (result === "note") return note("The topic has no subscribers yet.");
      return result === "ok"
        ? ok(`All subscriptions are confirmed: ${facts.confirmed}.`)
        : failure(
            `Unconfirmed subscriptions get no notifications: ${facts.awaiting_confirmation}.`,
            "Open the confirmation link that SNS sent to each.",
          );
    case "schedule":
      if (facts.state === "on_schedule" && facts.failing_tasks) {
        return warning(
          `Tasks of the sweeper keep failing: ${facts.failing_tasks}.`,
          "The dashboard's page Sweeper and the sweeper's log have the errors.",
        );
      }
      return describeSchedule(facts.state, Date.now() - deployedAt > FIRST_RUN_MILLISECONDS);
    case "pending_ttl":
      return result === "ok"
        ? ok("No pending row has a TTL.")
        : failure(
            `DynamoDB would delete pending rows before they are published: ${facts.with_ttl}.`,
            "Remove their ttl attribute, and find out who set it.",
          );
    case "clock":
      return result === "ok"
        ? ok("The sweeper's clock agrees with DynamoDB's.")
        : warning(
            `The sweeper's clock is ${facts.ahead_seconds} seconds ahead of DynamoDB's.`,
            "AWS sets both clocks. Check again, and contact AWS Support if it stays wrong.",
          );
  }
}

function describeSchedule(state: unknown, isFirstRunOverdue: boolean): Finding {
  if (state === "on_schedule") return ok("The sweeper runs on schedule.");
  if (state === "paused") {
    return warning("An operator has paused the sweeper.", "Resume it in the dashboard.");
  }
  if (state === "never_ran" && !isFirstRunOverdue) return note("The sweeper has not run yet.");
  return state === "failing"
    ? failure("The sweeper's last run failed.", "Read its log.")
    : failure("The sweeper does not run.", "Enable its schedule in EventBridge Scheduler.");
}
