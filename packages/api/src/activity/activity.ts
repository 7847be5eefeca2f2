import { paginateQuery, QueryCommand } from "@aws-sdk/client-dynamodb";
import { daysToSeconds, limits } from "@todoke/core/base/limits";
import { printable } from "@todoke/core/base/text";
import { isoTime } from "@todoke/core/base/time";
import { type Item, toItem, toPlain } from "@todoke/core/dynamodb/attribute-value";
import type { InboxRow } from "@todoke/core/inbox/row";
import type { OperationsContext } from "../base/context.ts";
import type { PageRequest } from "../base/cursor.ts";
import { newId, readItems } from "../base/items.ts";
import type * as c from "../contract.ts";

export type AuditAction =
  | "event.republish"
  | "event.unpark"
  | "dead_letters.redrive"
  | "dead_letters.discard"
  | "dead_letters.correct"
  | "dead_letters.restore"
  | "undelivered.resend"
  | `${"event" | "dead_letters" | "undelivered" | "note" | "remembered"}.erase`
  | "consumer.pause"
  | "consumer.resume"
  | "job.stop"
  | "sweeper.run"
  | "sweeper.pause"
  | "sweeper.resume";

/**
 * An audit row in Ops. Each manual action has one of kind `audit`, which Activity lists. A job's
 * rows for single events have the kind `job <id>`. The index `by_event` finds both.
 */
export interface Entry {
  readonly kind: string;
  /** Sorts by time. */
  readonly id: string;
  readonly at: string;
  readonly action: AuditAction;
  readonly actor: string;
  readonly reason?: string | undefined;
  readonly event_id?: string | undefined;
  readonly job_id?: string | undefined;
  /** The id of what was erased. An event has only `event_id`. */
  readonly target?: string | undefined;
  /** Columns of the event's row that the action has overwritten. Never a payload. */
  readonly before?: Partial<InboxRow> | undefined;
  readonly ttl: number;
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
  more: Partial<Entry> = {},
): Entry {
  const now = context.clock();
  return {
    kind: "audit",
    id: newId(context),
    at: isoTime(now),
    action,
    actor: printable(name, 200),
    reason: printable(reason, 500),
    ttl: Math.floor(now / 1_000) + daysToSeconds(limits.auditTtlDays),
    ...more,
  };
}

export const kindQuery = (kind: string, { tables }: OperationsContext) => ({
  TableName: tables.Ops,
  KeyConditionExpression: "kind = :kind",
  ExpressionAttributeValues: { ":kind": { S: kind } },
  ConsistentRead: true,
});

/** Lists Ops rows of one kind, newest first. The cursor is the id of the last row. */
export async function listNewest<Row>(
  kind: string,
  { limit, cursor }: PageRequest,
  context: OperationsContext,
): Promise<{ readonly rows: readonly Row[]; readonly next_cursor: string | undefined }> {
  const { Items = [], LastEvaluatedKey } = await context.dynamodb.send(
    new QueryCommand({
      ...kindQuery(kind, context),
      ScanIndexForward: false,
      Limit: limit,
      ExclusiveStartKey:
        cursor === undefined ? undefined : { kind: { S: kind }, id: { S: cursor } },
    }),
  );
  const rows = Items.map((item) => {
    const { kind: _, ttl, ...row } = toPlain(item);
    return row as Row; // All rows of one kind have the same shape.
  });
  return { rows, next_cursor: LastEvaluatedKey?.id?.S };
}

/** Counts the Ops rows of one kind exactly. It reads them all: 128 read units for each megabyte. */
export async function countRows(kind: string, context: OperationsContext): Promise<number> {
  const query = { ...kindQuery(kind, context), ConsistentRead: false, Select: "COUNT" } as const;
  const pages = paginateQuery({ client: context.dynamodb }, query);
  let total = 0;
  for await (const { Count = 0 } of pages) total += Count;
  return total;
}

/** The latest 50 audit rows of one event, in any order. */
export async function entriesOfEvent(
  eventId: string,
  context: OperationsContext,
): Promise<Entry[]> {
  const { Items = [] } = await context.dynamodb.send(
    new QueryCommand({
      TableName: context.tables.Ops,
      IndexName: "by_event",
      KeyConditionExpression: "event_id = :event",
      ExpressionAttributeValues: toItem({ ":event": eventId }, "query"),
      ScanIndexForward: false,
      Limit: 50,
    }),
  );
  const keys = Items.flatMap(({ kind, id }): Item[] => (kind && id ? [{ kind, id }] : []));
  const entries = await readItems(context, context.tables.Ops, keys);
  // In Ops, only audit rows have an `event_id`.
  return entries.map((item) => toPlain(item) as unknown as Entry);
}

/** Lists manual actions, newest first, with the current state of their jobs. */
export async function listActivity(
  page: PageRequest,
  jobsOf: (ids: readonly string[]) => Promise<ReadonlyMap<string, c.Job>>,
  context: OperationsContext,
): Promise<c.ActivityPage> {
  const { rows, next_cursor } = await listNewest<Entry>("audit", page, context);
  const jobs = await jobsOf(rows.flatMap(({ job_id }) => job_id ?? []));
  const items = rows.map(
    ({ id, at, action, actor, reason = "", event_id, target, job_id = "" }) => {
      return { id, at, action, actor, reason, event_id, target, job: jobs.get(job_id) };
    },
  );
  if (page.cursor !== undefined) return { items, next_cursor };
  const total = next_cursor === undefined ? items.length : await countRows("audit", context);
  return { items, next_cursor, total };
}
