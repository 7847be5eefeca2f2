// Which dead letters or undelivered notifications a job works on.
import { findDeadLetters } from "@todoke/core/dead-letters/copy-ids";
import {
  byPosition,
  type DeadLetterFilter,
  isListed,
  queryRows,
} from "@todoke/core/dead-letters/queries";
import { type DeadLetterRow, type JobResult, listingAt } from "@todoke/core/dead-letters/row";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { chooseEarlierTime, PAGE_SIZE, type Page, type Selection } from "./selection.ts";

export type DeadLetterRequest = Extract<c.JobBody, { letters: unknown }>;
export type DeadLetterAction = DeadLetterRequest["action"];
export type SelectedRow = DeadLetterRow & Pick<JobResult, "copy_id">;

/** The kind and the status that each action applies to. */
export const SCOPES: Record<
  DeadLetterAction,
  Pick<DeadLetterFilter, "status"> & Partial<Pick<DeadLetterFilter, "kind">>
> = {
  "dead_letters.redrive": { status: "open", kind: "dead_letter" },
  "undelivered.resend": { status: "open", kind: "undelivered" },
  "dead_letters.discard": { status: "open" },
  "dead_letters.restore": { status: "discarded" },
};

export const buildActionFilter = (
  action: DeadLetterAction,
  filter: c.DeadLetterFilter,
): DeadLetterFilter => ({
  ...filter,
  kind: filter.kind ?? "dead_letter",
  ...SCOPES[action],
});

export const wasTakenBy = (jobId: string, row: DeadLetterRow): boolean =>
  row.job?.id === jobId || row.history.some(({ job_id }) => job_id === jobId);

/**
 * @param at the time as of which the conditions apply
 * @returns the filter for the query, and `wasSeen`, which says whether a row already matched then
 */
export function buildFilterAsSeen(
  action: DeadLetterAction,
  conditions: c.DeadLetterFilter,
  at: string,
) {
  const to = chooseEarlierTime(at, conditions.to);
  const filter = buildActionFilter(action, { ...conditions, to });
  return { filter, wasSeen: (row: DeadLetterRow) => isListed(listingAt(row, at), filter) };
}

/** Oldest first. The position of any row can be the cursor. */
export async function selectDeadLetters(
  { action, letters }: Pick<DeadLetterRequest, "action" | "letters">,
  at: string,
  context: OperationsContext,
): Promise<Selection<Page<SelectedRow>>> {
  if ("message_ids" in letters) return selectByIds(letters.message_ids, action, context);
  const { filter, wasSeen } = buildFilterAsSeen(action, letters, at);
  return async (cursor) => {
    const page = await queryRows(filter, { limit: PAGE_SIZE, cursor, oldestFirst: true }, context);
    return { rows: page.rows.filter(wasSeen), missing: 0, next: page.next_cursor };
  };
}

/** All rows are read first, because only they have the order. */
async function selectByIds(
  ids: readonly string[],
  action: DeadLetterAction,
  context: OperationsContext,
): Promise<Selection<Page<SelectedRow>>> {
  const { status, kind } = SCOPES[action];
  const found = [...(await findDeadLetters(ids, context))]
    .map(([id, row]) => ({ ...row, copy_id: id === row.message_id ? undefined : id }))
    .filter((row) => row.status === status && row.kind === (kind ?? row.kind));
  // A row that is named by its own id and by a copy's id is selected once.
  const ordered = [...new Map(found.map((row) => [row.message_id, row])).values()].sort(byPosition);
  return async (cursor) => {
    const rest = ordered.filter(({ position }) => position > (cursor ?? ""));
    return {
      rows: rest.slice(0, PAGE_SIZE),
      missing: cursor === undefined ? new Set(ids).size - found.length : 0,
      next: rest.length > PAGE_SIZE ? rest[PAGE_SIZE - 1]?.position : undefined,
    };
  };
}
