import type { TimeLeft } from "@todoke/core/base/time";
import { type AuditAction, createAuditEntry } from "../activity/activity.ts";
import { commitAction } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import type { Caller } from "../contract/caller.ts";
import type * as c from "../contract.ts";
import { planDeadLetterErasure } from "./dead-letters.ts";
import { planEventErasure } from "./events.ts";
import { createValueFinder } from "./find.ts";
import { planNoteErasure } from "./notes.ts";
import type { PlanErasure } from "./place.ts";
import { planRefusalErasure, planRememberedErasure } from "./subscriber-items.ts";
import { planTimerErasure } from "./timers.ts";

const KINDS: Record<c.EraseItem["kind"], readonly [AuditAction, PlanErasure]> = {
  event: ["event.erase", planEventErasure],
  dead_letter: ["dead_letters.erase", planDeadLetterErasure],
  undelivered: ["undelivered.erase", planDeadLetterErasure],
  note: ["note.erase", planNoteErasure],
  remembered: ["remembered.erase", planRememberedErasure],
  refusal: ["refusal.erase", planRefusalErasure],
  timer: ["timer.erase", planTimerErasure],
};

const MAX_ATTEMPTS = 3;

/**
 * Erases the content of items, each in one transaction with its audit row. After a crash, an item
 * is erased or unchanged, and the same request finishes the rest.
 *
 * This is not a job: a job stores its request, and the request holds the value that must be erased.
 *
 * @throws ApiProblem `invalid_request` if the reason holds the value, or `unavailable`
 */
export async function eraseItems(
  { items, reason, value }: c.EraseBody,
  { name }: Caller,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.Erased> {
  const find = createValueFinder(value);
  if (find(reason) !== undefined) {
    const message = "must not hold the value, because Activity keeps it";
    throw new ApiProblem("invalid_request", { issues: [{ path: "reason", message }] });
  }

  async function eraseOne(item: c.EraseItem): Promise<c.EraseOutcome> {
    const [action, planErasure] = KINDS[item.kind];
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      const entry = createAuditEntry(action, { name, reason }, context);
      const plan = await planErasure({ item, find, entry, timeLeft }, context);
      if (typeof plan === "string") return plan;
      try {
        await commitAction(plan, timeLeft, context);
        return "erased";
      } catch (error) {
        // Another process has changed a row. The next plan decides from the new state.
        if (!(error instanceof ApiProblem && error.code === "conflict")) throw error;
      }
    }
    return "conflict";
  }

  const results: c.Erased["items"] = [];
  // One at a time: dead letters of one group share a counter.
  for (const item of items) {
    results.push({ kind: item.kind, id: item.id, outcome: await eraseOne(item) });
  }
  return { items: results };
}
