import type { TransactWriteItem } from "@aws-sdk/client-dynamodb";
import type { Item } from "@todoke/core/dynamodb/attribute-value";
import type { JobColumns, JobResultColumns } from "@todoke/core/ops/columns";
import { flags, kinds } from "@todoke/core/ops/kinds";
import { opsKey, opsQuery, queryOpsRows, readOpsItem } from "@todoke/core/ops/store";
import type { OperationsContext } from "../base/context.ts";
import type * as c from "../contract.ts";
import { queryAll, sumOf } from "../dead-letters/query.ts";

// A job has four kinds of row in Ops: `job`, `jobRequest`, `jobResult` and `jobOutcome`.

/** The stored columns, with the API's unions in place of texts. */
export interface JobRow extends Omit<c.Job, "kind">, Omit<JobColumns, keyof c.Job> {}

export interface ResultRow extends JobResultColumns {
  readonly id: string;
  readonly outcome: c.JobOutcome;
}

/** The `action` of the request that has started it. */
export function kindOf({ action, replay, is_rerun }: JobRow): c.Job["kind"] {
  if (replay === undefined) return action;
  return is_rerun ? "subscriber.rerun" : "subscriber.replay";
}

export const jobKey = (id: string): Item => opsKey(kinds.job.row(id));
export const IS_OPEN = "attribute_not_exists(ended_at)";

export const changeOpenJobs = (
  verb: "ADD" | "DELETE",
  id: string,
  { tables }: OperationsContext,
): TransactWriteItem => ({
  Update: {
    TableName: tables.Ops,
    Key: opsKey(flags.openJobs),
    UpdateExpression: `${verb} #open :job`,
    ExpressionAttributeNames: { "#open": "open" },
    ExpressionAttributeValues: { ":job": { SS: [id] } },
  },
});

// Only `newJobWrites` and the worker write these items.
export const toJobRow = (item: Item): JobRow => readOpsItem(kinds.job, item) as JobRow;

/** A job's results in order. Without a limit: as many as one query returns. */
export async function readResults(
  id: string,
  { limit, cursor }: { readonly limit?: number; readonly cursor?: string | undefined },
  context: OperationsContext,
): Promise<{ rows: ResultRow[]; next_cursor: string | undefined }> {
  const page = await queryOpsRows(kinds.jobResult(id), context, {
    // One more shows whether there is a next page.
    limit: limit && limit + 1,
    cursor: cursor || undefined,
  });
  // Only jobs write results, and only with the API's outcomes.
  const rows = page.rows.slice(0, limit) as ResultRow[];
  const hasMore = page.next_cursor !== undefined || rows.length < page.rows.length;
  return { rows, next_cursor: hasMore ? rows.at(-1)?.id : undefined };
}

type Outcomes = c.Job["outcomes"];

/** Adds up equal outcomes, the largest count first. */
export function mergeOutcomes(outcomes: Outcomes): Outcomes {
  return [...Map.groupBy(outcomes, ({ outcome, detail }) => `${outcome} ${detail}`).values()]
    .flatMap((some) =>
      some.slice(0, 1).map(({ outcome, detail }) => ({ outcome, detail, count: sumOf(some) })),
    )
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count);
}

/** A job's current outcomes. Those of a redrive change even after its end: the consumer writes them. */
export async function readOutcomes(job: JobRow, context: OperationsContext): Promise<Outcomes> {
  if (job.action === "event.republish") return job.outcomes;
  const kind = kinds.jobOutcome(job.id);
  const { items } = await queryAll(opsQuery(kind, context), context);
  // Only `jobWrites` writes these items.
  const counted = items.map((item) => readOpsItem(kind, item) as Outcomes[number]);
  // Version 0.1 counted on the job's row.
  return mergeOutcomes([...job.outcomes, ...counted]);
}

export const hasQueued = (outcomes: Outcomes): boolean =>
  outcomes.some(({ outcome }) => outcome === "moved");
