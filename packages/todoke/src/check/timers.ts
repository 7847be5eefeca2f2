import type { BrokenTimers } from "@todoke/core/ops/timer-check";
import type { TimerCheckResult } from "@todoke/operations/health/timer-check";
import type { Checked, Finding } from "./finding.ts";
import { failure, note, ok, toSentence, unknown, warning } from "./finding.ts";
import { WRAPPER_REMEDY } from "./probes.ts";

/** Turns the sweeper's check of the waiting timers into lines of `todoke check`. */
export function describeTimers(result: Partial<TimerCheckResult>): Checked[] {
  const broken = (result.check?.broken ?? []).map((timers) => ({
    id: "timers",
    subject: timers.event_type,
    ...describeBroken(timers),
  }));
  const rest = describeUnchecked(result);
  if (rest === undefined && broken.length > 0) return broken;
  return [...broken, { id: "timers", ...(rest ?? ok("The consumer accepts all waiting timers.")) }];
}

function describeBroken({ reason, count, first_due_at, error = "" }: BrokenTimers): Finding {
  const timers = `${count} waiting ${count === 1 ? "timer" : "timers"}`;
  const first = `The first is due at ${first_due_at}.`;
  if (reason === "ignored_by_name")
    return note(`${timers} will be deleted, because ignore lists this type. ${first}`);
  if (reason === "ignored") {
    return failure(
      `The consumer would ignore and delete ${timers}. ${first}`,
      "Deploy a consumer that handles them. To give them up, list the whole type in ignore.",
    );
  }
  return failure(
    `The consumer would refuse ${timers} as ${reason}. ${first} ${toSentence(error)}`,
    "Deploy a definition that accepts them, or roll back.",
  );
}

function describeUnchecked({ check, error }: Partial<TimerCheckResult>): Finding | undefined {
  if (error !== undefined)
    return unknown(`They could not be checked. ${toSentence(error)}`, "Fix that, and check again.");
  if (check?.unanswered)
    return warning("They were not checked, because the consumer gave no result.", WRAPPER_REMEDY);
  if (check?.pass === undefined) return undefined;
  return note(
    `The first ${check.pass.checked} are checked. The sweeper checks the others in the next minutes.`,
  );
}
