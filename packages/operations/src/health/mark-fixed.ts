import type { TimeLeft } from "@todoke/core/base/time";
import { kinds } from "@todoke/core/ops/kinds";
import { getOpsRow, opsKey } from "@todoke/core/ops/store";
import { type Actor, entryOf } from "../activity/activity.ts";
import { commit } from "../activity/commit.ts";
import type { OperationsContext } from "../base/context.ts";
import { setColumns } from "../base/items.ts";
import { ApiProblem } from "../base/problem.ts";
import type * as c from "../contract.ts";

/**
 * Marks lost work as fixed. The mark has the time of the last warning that the operator saw, and not
 * its own: a warning from in between can be saved later, and must then show.
 *
 * @throws ApiProblem `not_found` without such a warning, `invalid_request` if `up_to` is after the last
 *   one, and `conflict` if they are already marked
 */
export async function markFixed(
  { warning_code, subscriber, event_type = "", up_to }: c.MarkFixedBody,
  by: Actor,
  timeLeft: TimeLeft,
  context: OperationsContext,
): Promise<c.MarkedFixed> {
  const row = kinds.lostWork.row(subscriber, warning_code, event_type);
  // DynamoDB refuses a longer key.
  const stored = Buffer.byteLength(row.id) > 1_024 ? undefined : await getOpsRow(row, context);
  if (stored === undefined) throw new ApiProblem("not_found");
  if (up_to > stored.last_at) {
    const issues = [{ path: "up_to", message: "is after the last warning" }];
    throw new ApiProblem("invalid_request", { issues });
  }
  const Update = {
    TableName: context.tables.Ops,
    Key: opsKey(row),
    ...setColumns({ fixed_up_to: up_to }),
    ConditionExpression:
      "attribute_exists(id) AND (attribute_not_exists(#fixed_up_to) OR #fixed_up_to < :fixed_up_to)",
  };
  const target = [subscriber, event_type, warning_code].filter(Boolean).join(" ");
  const entry = entryOf("lost_work.mark_fixed", by, context, { target, up_to });
  await commit({ entry, effects: [{ Update }], key: by.key }, timeLeft, context);
  return { still_open: stored.last_at > up_to };
}
