// The audit log of manual actions, which the dashboard shows as Activity.
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import { type AuditEntry, countAuditEntries, listAuditEntries } from "@todoke/core/ops/audit";
import type { OperationsContext } from "../base/context.ts";
import type { PageRequest } from "../base/cursor.ts";
import { createSortableId } from "../base/items.ts";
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
  | `${"event" | "dead_letters" | "undelivered" | "note" | "remembered" | "refusal" | "timer"}.erase`
  | "consumer.pause"
  | "consumer.resume"
  | "job.stop"
  | "lost_work.mark_fixed"
  | "sweeper.run"
  | "sweeper.pause"
  | "sweeper.resume";

/** The caller and the reason of a manual action. */
export interface Actor {
  readonly name: string;
  readonly reason: string;
  /** The request's idempotency key. */
  readonly key?: string | undefined;
}

export function createAuditEntry(
  action: AuditAction,
  { name, reason }: Actor,
  context: Pick<OperationsContext, "clock" | "random">,
  fields: Partial<AuditEntry> = {},
): AuditEntry {
  const now = context.clock();
  return {
    id: createSortableId(context),
    at: isoTime(now),
    action,
    actor: printable(name, 200),
    reason: printable(reason, 500),
    ...fields,
  };
}

/** Lists manual actions, newest first, with the current state of their jobs. */
export async function listActivity(
  page: PageRequest,
  readJobs: (ids: readonly string[]) => Promise<ReadonlyMap<string, c.Job>>,
  context: OperationsContext,
): Promise<c.ActivityPage> {
  const { rows, next_cursor } = await listAuditEntries(page, context);
  const jobs = await readJobs(rows.flatMap(({ job_id }) => job_id ?? []));
  const items = rows.map(
    ({ id, at, action, actor, reason = "", event_id, target, up_to, job_id = "" }) => {
      return { id, at, action, actor, reason, event_id, target, up_to, job: jobs.get(job_id) };
    },
  );
  if (page.cursor !== undefined) return { items, next_cursor };
  const total = next_cursor === undefined ? items.length : await countAuditEntries(context);
  return { items, next_cursor, total };
}
