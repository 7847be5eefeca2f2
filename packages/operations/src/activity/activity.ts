import { paginateQuery } from "@aws-sdk/client-dynamodb";
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import { toPlain } from "@todoke/core/dynamodb/attribute-value";
import type { AuditColumns } from "@todoke/core/ops/columns";
import { kinds, type OpsKind } from "@todoke/core/ops/kinds";
import { opsQuery, opsTtl, queryOpsRows } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import type { PageRequest } from "../base/cursor.ts";
import { readOpsItemsOfEvent } from "../base/event-index.ts";
import { newId } from "../base/items.ts";
import type * as c from "../contract.ts";

export type AuditAction =
  | "event.republish"
  | "event.unpark"
  | "events.mark_applied"
  | "dead_letters.redrive"
  | "dead_letters.discard"
  | "dead_letters.correct"
  | "dead_letters.restore"
  | "undelivered.resend"
  | "subscriber.replay"
  | "subscriber.rerun"
  | `${"event" | "dead_letters" | "undelivered" | "note" | "remembered" | "refusal"}.erase`
  | "consumer.pause"
  | "consumer.resume"
  | "job.stop"
  | "lost_work.mark_fixed"
  | "sweeper.run"
  | "sweeper.pause"
  | "sweeper.resume";

/**
 * An audit row with its key and TTL. Each manual action has one, which Activity lists. A job's
 * results for single events are audit rows too. The index `by_event` finds both.
 */
export interface AuditRow extends AuditColumns {
  readonly kind: string;
  /** Sorts by time. */
  readonly id: string;
  readonly action: AuditAction;
  readonly ttl: number | undefined;
}

/** The caller and the reason of a manual action. */
export interface Actor {
  readonly name: string;
  readonly reason: string;
  /** The request's idempotency key. */
  readonly key?: string | undefined;
}

export function entryOf(
  action: AuditAction,
  { name, reason }: Actor,
  context: Pick<OperationsContext, "clock" | "random">,
  more: Partial<AuditRow> = {},
): AuditRow {
  const now = context.clock();
  const row = kinds.audit.row(newId(context));
  return {
    kind: row.kind,
    id: row.id,
    at: isoTime(now),
    action,
    actor: printable(name, 200),
    reason: printable(reason, 500),
    ttl: opsTtl(row, now),
    ...more,
  };
}

/** Lists Ops rows of one kind, newest first. The cursor is the id of the last row. */
export const listNewest = <Columns>(
  kind: OpsKind<Columns>,
  { limit, cursor }: PageRequest,
  context: OperationsContext,
) => queryOpsRows(kind, context, { limit, cursor, isDescending: true });

/** Counts the Ops rows of one kind exactly. It reads them all: 128 read units for each megabyte. */
export async function countRows(kind: OpsKind, context: OperationsContext): Promise<number> {
  const query = { ...opsQuery(kind, context), ConsistentRead: false, Select: "COUNT" } as const;
  const pages = paginateQuery({ client: context.dynamodb }, query);
  let total = 0;
  for await (const { Count = 0 } of pages) total += Count;
  return total;
}

/** The latest 50 audit rows of one event, in any order. */
export async function entriesOfEvent(
  eventId: string,
  context: OperationsContext,
): Promise<AuditRow[]> {
  const entries = await readOpsItemsOfEvent(eventId, "audit", context);
  // Only `entryOf` and jobs write these rows.
  return entries.map((item) => toPlain(item) as unknown as AuditRow);
}

/** Lists manual actions, newest first, with the current state of their jobs. */
export async function listActivity(
  page: PageRequest,
  jobsOf: (ids: readonly string[]) => Promise<ReadonlyMap<string, c.Job>>,
  context: OperationsContext,
): Promise<c.ActivityPage> {
  const { rows, next_cursor } = await listNewest(kinds.audit, page, context);
  const jobs = await jobsOf(rows.flatMap(({ job_id }) => job_id ?? []));
  const items = rows.map(
    ({ id, at, action, actor, reason = "", event_id, target, up_to, job_id = "" }) => {
      return { id, at, action, actor, reason, event_id, target, up_to, job: jobs.get(job_id) };
    },
  );
  if (page.cursor !== undefined) return { items, next_cursor };
  const total = next_cursor === undefined ? items.length : await countRows(kinds.audit, context);
  return { items, next_cursor, total };
}
