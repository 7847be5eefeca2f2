import type { TimeLeft } from "@todoke/core/base/time";
import { findLostWork, markLostWorkFixed } from "@todoke/core/telemetry/lost-work-row";
import { type Actor, createAuditEntry } from "../activity/activity.ts";
import { commitAction } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { ApiProblem } from "../base/problem.ts";
import type * as c from "../contract.ts";

/**
 * Marks the warnings about lost work as fixed, for an operator. The mark stores the time of the
 * last warning that the operator saw, and not the current time. A warning from between those two
 * times can be saved later, and must then show on the overview.
 *
 * @throws ApiProblem `not_found` without such a warning, `invalid_request` if `up_to` is after the last
 *   one, and `conflict` if the warnings are already marked
 */
export async function markWarningsFixed(
  { warning_code, subscriber, event_type = "", up_to }: c.MarkFixedBody,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.MarkedFixed> {
  const stored = await findLostWork({ subscriber, code: warning_code, event_type }, context);
  if (stored === undefined) throw new ApiProblem("not_found");
  if (up_to > stored.last_at) {
    const issues = [{ path: "up_to", message: "is after the last warning" }];
    throw new ApiProblem("invalid_request", { issues });
  }
  const effects = [markLostWorkFixed(context.tables, stored, up_to)];
  const target = [subscriber, event_type, warning_code].filter(Boolean).join(" ");
  const entry = createAuditEntry("lost_work.mark_fixed", by, context, { target, up_to });
  await commitAction({ entry, effects, key: by.key }, timeLeft, context);
  return { still_open: stored.last_at > up_to };
}
