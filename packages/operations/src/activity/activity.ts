// The audit log of manual actions, which the dashboard shows as Activity.
import { limits } from "@todoke/core/base/limits";
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import {
  type AuditEntry,
  countAuditEntries,
  isIdempotencyKeyUsed,
  listAuditEntries,
} from "@todoke/core/ops/audit";
import pMap from "p-map";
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

const toStoredName = (name: string): string => printable(name, 200);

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
    actor: toStoredName(name),
    reason: printable(reason, 500),
    ...fields,
  };
}

/** Whether the action that this caller has requested with this idempotency key is in the log. */
export const wasAccepted = (
  name: string,
  key: string,
  context: OperationsContext,
): Promise<boolean> => isIdempotencyKeyUsed(toStoredName(name), key, context);

/** What the log needs from jobs, which depend on it. */
interface JobReaders {
  readJobs(ids: readonly string[]): Promise<ReadonlyMap<string, c.Job>>;
  readCorrection(jobId: string): Promise<Pick<c.AuditEntry, "target" | "event_id">>;
}

/** Lists manual actions, newest first, with the current state of their jobs. */
export async function listActivity(
  page: PageRequest,
  { readJobs, readCorrection }: JobReaders,
  context: OperationsContext,
): Promise<c.ActivityPage> {
  const { rows, next_cursor } = await listAuditEntries(page, context);
  const jobs = await readJobs(rows.flatMap(({ job_id }) => job_id ?? []));
  async function toEntry(row: AuditEntry): Promise<c.AuditEntry> {
    const {
      id,
      at,
      action,
      actor,
      reason = "",
      up_to,
      until,
      publishing_failed,
      job_id = "",
    } = row;
    const { event_id, target = row.target } =
      action === "dead_letters.correct" ? await readCorrection(job_id) : row;
    return {
      id,
      at,
      action,
      actor,
      reason,
      event_id,
      target,
      up_to,
      until,
      publishing_failed,
      job: jobs.get(job_id),
    };
  }
  const items = await pMap(rows, toEntry, { concurrency: limits.concurrency });
  if (page.cursor !== undefined) return { items, next_cursor };
  const total = next_cursor === undefined ? items.length : await countAuditEntries(context);
  return { items, next_cursor, total };
}
